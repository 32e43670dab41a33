package cmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/jumps"
	"github.com/fallacy-dev/fallacy/internal/report"
)

const (
	whyAlways = 0.85                 // share of failures from which on the faults alone decide
	whyJump   = 0.4                  // by how much the share has to rise for a moment to be named
	whyNarrow = 2 * time.Millisecond // in a longer time too much happens to name any of it
	whySure   = 0.8                  // the probability that a jump is where it seems to be, without which no cause is named
)

// A lower rise is named too if few runs failed before it: a delay has opened a window, which an operation still has to hit.
const (
	whyOpens = 0.2 // by how much the share has to rise then
	whyTimes = 5   // and by what factor
	whyKnown = 20  // runs that the share before it has to be known from
)

// rise is a jump of the share of failures that is high enough to be named.
type rise struct{ before, after jumps.Part }

func risesOf(parts []jumps.Part) (all []rise) {
	for i := 1; i < len(parts); i++ {
		before, after := parts[i-1].Share(), parts[i].Share()
		if parts[i].Of == 0 { // the end, where it has failed
			after = 1
		}
		if after-before > whyJump || after-before > whyOpens && after > whyTimes*before && parts[i-1].Of >= whyKnown {
			all = append(all, rise{parts[i-1], parts[i]})
		}
	}
	return all
}

// causes returns the rises that are more than the operation which shows the failure.
func (w *why) causes(parts []jumps.Part) []rise { return slices.DeleteFunc(risesOf(parts), w.shows) }

// shows reports whether a rise is the operation that shows the failure: its call, or its course if nothing held it up.
func (w *why) shows(r rise) bool {
	if w.shown-r.before.To < whyNarrow {
		return true
	}
	call := w.showing()
	return call != nil && r.before.To >= call.Time-whyFine && (r.after.From <= call.Time+whyFine ||
		w.shown-r.before.To < whyGrace && !slices.ContainsFunc(w.decided(r.before.To, r.after.From), choice.slow))
}

// showing returns the invocation of the call with which the history began to fail; nil: it was none.
func (w *why) showing() *fallacy.Op {
	for c := range w.history.Calls() {
		if c.Complete != nil && c.Complete.Time == w.shown {
			return c.Invoke
		}
	}
	return nil
}

// says puts the curve into words, with what happened where it jumps.
func (w *why) says(parts []jumps.Part) string {
	rises, causes := risesOf(parts), w.causes(parts)
	switch {
	case len(causes) > 0:
	case len(rises) > 0:
		return fmt.Sprintf("Nothing led up to it: it shows with the operation that meets it. %s.", capital(share(rises[0].before, "did so at other moments")))
	case parts[0].Share() > whyAlways:
		return fmt.Sprintf("%s from the first operation on: no single moment decided it.", capital(share(parts[0], "failed")))
	default:
		return fmt.Sprintf("No single moment was found that decided it: until %s %s, and no jump after that is high.",
			instant(parts[0].To), share(parts[0], "failed"))
	}
	var all []string
	for _, r := range causes {
		all = append(all, w.tells(r)...)
	}
	if node := report.NextLeader(w.run, w.history, w.dir.Collected(), causes[0].before.To, w.shown); node != "" {
		all = append(all, "Then "+node+" became the leader.")
	}
	if last := causes[len(causes)-1].after; last.Of > 0 {
		all = append(all, fmt.Sprintf("It showed %s later.", lasting(w.shown-last.From)))
	}
	return strings.Join(all, " ")
}

// tells returns the sentences about a rise. They name as its cause only what runs from before it decide anew, and those
// from after it keep.
func (w *why) tells(r rise) []string {
	from, to := r.before.To, r.after.From
	counts := fmt.Sprintf("Until %s %s, from %s on %d of %d.", instant(from), share(r.before, "failed"), instant(to), r.after.Failed, r.after.Of)
	if r.after.Of == 0 {
		counts = fmt.Sprintf("Until %s %s, and it showed at %s.", instant(from), share(r.before, "failed"), instant(to))
	}
	if to-from > whyNarrow || w.axis.Sure(w.samples, r.before, r.after, whyFine) < whySure {
		return []string{counts, fmt.Sprintf("What decided it takes longer to find out: --for %v.", 2*w.budget)}
	}
	all := []string{counts}
	decided := w.decided(from, to)
	if len(decided) > 0 {
		all = append(all, "In between "+w.choicesInWords(decided)+".")
	} else {
		all = append(all, "In between nothing was slow, and no operation began.")
	}
	if slices.ContainsFunc(decided, choice.slow) {
		return all
	}
	if c, ok := w.underWay(from); ok {
		all = append(all, fmt.Sprintf("That was while %v, from %s on.", c, instant(c.At)))
	}
	if node, text := report.FirstLogged(w.run, w.history, w.dir.Collected(), from-whyNarrow/10, to+whyNarrow); text != "" {
		all = append(all, fmt.Sprintf("At that time %s logged %q.", node, text))
	}
	return all
}

// choicesInWords names the first two of some choices, and for an operation the failing one that it overlaps with.
func (w *why) choicesInWords(all []choice) string {
	var words []string
	for _, c := range all {
		text := c.String()
		if open := w.showing(); c.op != nil && open != nil && open.Index < c.op.Index && open.Time < c.op.Time {
			text += fmt.Sprintf(" during process %d's %s", open.Process, callInWords(open))
		}
		if len(words) < 2 && !slices.Contains(words, text) {
			words = append(words, text)
		}
	}
	return strings.Join(words, ", and ")
}

func share(p jumps.Part, did string) string {
	switch {
	case p.Failed == 0:
		return "none of " + fmt.Sprint(p.Of) + " runs " + did
	case p.Failed == p.Of:
		return "all of " + fmt.Sprint(p.Of) + " runs " + did
	}
	return fmt.Sprintf("%d of %d runs %s", p.Failed, p.Of, did)
}

func capital(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

func instant(t time.Duration) string { return fmt.Sprintf("%.4f s", t.Seconds()) }

func lasting(t time.Duration) string {
	if t < time.Second {
		return fmt.Sprintf("%.3g ms", float64(t)/float64(time.Millisecond))
	}
	return fmt.Sprintf("%.2g s", t.Seconds())
}
