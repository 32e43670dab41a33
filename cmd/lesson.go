package cmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/lazyregexp"
	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/internal/run"
	"github.com/fallacy-dev/fallacy/internal/serve"
	"github.com/fallacy-dev/fallacy/internal/words"
	"github.com/fallacy-dev/fallacy/learn"
	"github.com/fallacy-dev/fallacy/results"
)

// teach runs an experiment for the pages of fallacy serve.
func teach(ctx context.Context, e *learn.Experiment, mended bool, page io.Writer) (serve.Lesson, error) {
	l := lesson{mended: mended}
	t, err := l.recording(ctx, e)
	if err != nil {
		return serve.Lesson{}, err
	}
	r := run.JudgeHistory(ctx, recordOf(e, t, mended), t.History, t.Workload.Checkers)
	if page != nil {
		err = reportTo(ctx, page, r, t.Workload, t.History)
	}
	return shown(e, t, r, evidenceMost), err
}

// shown says what a recording has shown, with at most so many lines of evidence.
func shown(e *learn.Experiment, t learn.Recording, r results.Run, most int) serve.Lesson {
	l := serve.Lesson{Verdict: r.Verdict, Run: fmt.Sprintf("seed %d, %s (%d ok) on %s", t.Seed, words.Some(r.Ops.Invoked, "operation"), r.Ops.OK, words.Some(len(t.Nodes), "node"))}
	if len(e.Faults) > 0 {
		l.Run += " under " + strings.Join(e.Faults, ", ")
	}
	what, ops := clearest(r, t.History)
	switch {
	case what != "":
		l.Happened, l.Proof = what, proof(t.History, ops)
		if text := meanwhile(t.History, ops); text != "" {
			l.Proof = append(l.Proof[max(0, len(l.Proof)-most+1):], text)
		}
		l.Proof = l.Proof[max(0, len(l.Proof)-most):]
	case r.Verdict == fallacy.Valid:
		l.Happened = "the checkers found nothing"
	default:
		l.Happened = r.Reason
	}
	return l
}

// tell prints at most ten lines: what one expects, what happened, what mends it, and where it happened.
func (l lesson) tell(w io.Writer, e *learn.Experiment, t learn.Recording, r results.Run) {
	s := shown(e, t, r, evidenceMost)
	fmt.Fprintln(w, e.Question)
	fmt.Fprintln(w, "expected: "+e.Expected)
	if l.mended {
		fmt.Fprintln(w, "mended:   "+e.Mends)
	}
	fmt.Fprintln(w, "happened: "+s.Happened)
	for _, line := range s.Proof {
		fmt.Fprintln(w, "  "+line)
	}
	if !l.mended {
		fmt.Fprintln(w, "mend it:  "+e.Mends)
	}
	fmt.Fprintln(w, "cost:     "+e.Costs)
	if e.Seen.What != "" && len(s.Proof) < evidenceMost {
		fmt.Fprintf(w, "seen:     %s: %s\n", e.Seen.What, e.Seen.Address)
	}
	last := fmt.Sprintf("%s: %s", s.Verdict, s.Run)
	switch {
	case l.report != "":
		last += "; " + l.report
	case !l.mended:
		last += "; now try fallacy learn " + e.Name + " --mended"
	}
	fmt.Fprintln(w, last)
}

// wordsMost is how long the reason of an anomaly may be. Otherwise its meaning says it better.
const wordsMost = 170

// clearest says what the last anomaly is of those that are proved by the fewest operations, and by
// which; "" if there is none. Of late answers it takes the latest.
func clearest(r results.Run, h fallacy.History) (what string, ops []int) {
	took := func(a fallacy.Anomaly) time.Duration {
		if len(a.Ops) == 0 {
			return 0
		}
		return h[slices.Max(a.Ops)].Time - h[slices.Min(a.Ops)].Time
	}
	var best fallacy.Anomaly
	for _, f := range r.Findings {
		for _, a := range f.Anomalies {
			if what != "" && (len(a.Ops) > len(best.Ops) || a.Name == "deadline missed" && took(a) < took(best)) {
				continue
			}
			best, what = a, a.Name+": "+rounded(report.Brief(a.Why))
			if meaning := report.MeaningOf(f.Finding, a); len(what) > wordsMost && meaning != "" {
				what = a.Name + ": " + meaning
			}
		}
	}
	return what, best.Ops
}

const (
	evidenceMost = 4   // lines with operations and faults: the last ones, as the answer that cannot be right comes last
	valueMost    = 60  // characters of a value
	faultsMost   = 140 // characters about faults
	around       = 5   // elements of a long list on either side of the one that matters
)

// proof returns a line for each call that ops belong to.
func proof(h fallacy.History, ops []int) (lines []string) {
	var calls []fallacy.Call
	var subject *int // the last number that one of them wrote
	for c := range h.Calls() {
		if !slices.ContainsFunc(c.Ops(), func(op int) bool { return slices.Contains(ops, op) }) {
			continue
		}
		calls = append(calls, c)
		if n, ok := c.Invoke.Value.Int(); ok {
			subject = &n
		}
	}
	for _, c := range calls {
		asked := c.Invoke.F
		if !c.Invoke.Value.IsNil() {
			asked += " " + excerpt(c.Invoke.Value, nil)
		}
		number := "op " + strconv.Itoa(c.Invoke.Index)
		if c.Complete != nil {
			number = fmt.Sprintf("ops %d and %d", c.Invoke.Index, c.Complete.Index)
		}
		lines = append(lines, fmt.Sprintf("%v, %s: process %d on %s: %s → %s", inShort(c.Invoke.Time), number, c.Invoke.Process, c.Invoke.Node, asked, answered(c, subject)))
	}
	return lines
}

// answered returns the answer to a call.
func answered(c fallacy.Call, subject *int) string {
	switch {
	case c.Complete == nil:
		return "no answer"
	case c.Type() != fallacy.OK && c.Complete.Error != "":
		return c.Type().String() + ", " + report.Shorten(c.Complete.Error, valueMost)
	case c.Type() != fallacy.OK || c.Value().Equal(c.Invoke.Value) && c.Invoke.F != "read":
		return c.Type().String()
	case c.Value().IsNil():
		return "nothing"
	}
	return excerpt(c.Value(), subject)
}

// excerpt returns a value, or of a long one the part where subject is, or would be. What matters of others is
// mostly at their end.
func excerpt(v fallacy.Value, subject *int) string {
	text := []rune(v.String())
	if len(text) <= valueMost {
		return string(text)
	}
	list, _ := v.List()
	at := slices.IndexFunc(list, func(v fallacy.Value) bool { n, ok := v.Int(); return ok && subject != nil && n >= *subject })
	if at < 0 {
		return string(text[:valueMost/4]) + "…" + string(text[len(text)-valueMost*3/4:])
	}
	from, to := max(0, at-around), min(len(list), at+around)
	part := strings.Trim(fallacy.List(list[from:to]...).String(), "[]")
	if from > 0 {
		part = "…," + part
	}
	if to < len(list) {
		part += ",…"
	}
	return "[" + part + "]"
}

// meanwhile says which faults were in force between the first and the last of ops, or else which was
// the last before, and how little succeeded since; "" if there was none.
func meanwhile(h fallacy.History, ops []int) string {
	if len(ops) == 0 {
		return ""
	}
	from, to := h[slices.Min(ops)].Time, h[slices.Max(ops)].Time
	var during []string
	before := ""
	for _, e := range report.EpisodesOf(h, h[len(h)-1].Time) {
		switch {
		case e.To <= from:
			before = fmt.Sprintf("before, from %v to %v: %s%s", inShort(e.From), inShort(e.To), e.What, since(h, e.To))
		case e.From < to:
			parts := e.Damage.Clauses()
			if len(parts) == 0 {
				parts = []string{e.What}
			}
			for _, part := range parts {
				if !slices.Contains(during, part) {
					during = append(during, part)
				}
			}
		}
	}
	if len(during) == 0 {
		return before
	}
	text := "meanwhile: " + during[0]
	for i, part := range during[1:] {
		if len(text)+len(part) > faultsMost {
			return fmt.Sprintf("%s; and %d more", text, len(during)-1-i)
		}
		text += "; " + part
	}
	return text
}

// since says how few operations succeeded from a time on; "" if at least half of them did.
func since(h fallacy.History, from time.Duration) string {
	all, ok := 0, 0
	for c := range h.Calls() {
		if c.Invoke.Time >= from {
			all++
			if c.Type() == fallacy.OK {
				ok++
			}
		}
	}
	if 2*ok >= all {
		return ""
	}
	return fmt.Sprintf("; since then %d of %d operations succeeded", ok, all)
}

func inShort(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

// exact matches times with more digits than are useful.
var exact = lazyregexp.New(`\b\d+\.\d{3,}m?s\b`)

// rounded returns a text with its times in milliseconds.
func rounded(text string) string {
	return exact().ReplaceAllStringFunc(text, func(t string) string {
		d, err := time.ParseDuration(t)
		if err != nil {
			return t
		}
		return inShort(d).String()
	})
}
