package report

import (
	"slices"
	"strings"

	"github.com/fallacy-dev/fallacy/results"

	"github.com/fallacy-dev/fallacy"
)

// headline says in a sentence what became of the run, behind the verdict's
// word, and in a few more what led to it. They are for a reader who knows
// nothing of the matter.
func headline(run results.Run, stories []*anomalyView, episodes []*Episode) (head string, lead []string) {
	defer func() {
		if early := EndedEarly(run); early != "" {
			lead = append(lead, "The run "+early+".")
		}
	}()
	switch run.Verdict {
	case fallacy.Invalid:
		return Headline(run), invalidLead(run, stories, episodes)
	case fallacy.Valid:
		return Headline(run), []string{validLead(run, episodes)}
	}
	return unknownHeadline(run)
}

// Headline says in a sentence what became of a run: what a reader who knows nothing
// of the matter is told first, wherever that is. The verdict's word goes before it.
func Headline(run results.Run) string {
	switch run.Verdict {
	case fallacy.Invalid:
		return brokenBy(run.Findings)
	case fallacy.Valid:
		return "no anomaly was found."
	}
	head, _ := unknownHeadline(run)
	return head
}

// brokenBy says in a sentence what the most severe anomaly of findings is.
func brokenBy(findings []results.Finding) string {
	f, a, ok := mostSevere(findings)
	if !ok {
		return "the promise was broken."
	}
	return orElse(MeaningOf(f.Finding, a), "the promise was broken: "+a.Name) + "."
}

func invalidLead(run results.Run, stories []*anomalyView, episodes []*Episode) []string {
	if len(stories) == 0 {
		return []string{Sentence(run.Reason)}
	}
	s := stories[0]
	lead := append([]string{s.scene(run.Took), s.atTheTime(episodes)}, s.Rivals...)
	lead = append(lead, further(FoundBy(run.Findings...), s.Name))
	return slices.DeleteFunc(lead, func(s string) bool { return s == "" })
}

// further counts what was found besides the first anomaly of a name.
func further(found []Found, name string) string {
	text, others := "", []string{}
	for _, f := range found {
		switch {
		case f.Name != name:
			others = append(others, f.String())
		case f.Total > 1:
			text = count(f.Total-1) + " more of the same kind"
		}
	}
	if len(others) > 0 && text != "" {
		text += ", and "
	}
	if text += listing(others); text == "" {
		return ""
	}
	return "Also found: " + text + "."
}

// validLead says what a valid run tried. It refers to nothing in the headline, as results.json has it apart.
func validLead(run results.Run, episodes []*Episode) string {
	text := "Clients invoked " + some(run.Ops.Invoked, "operation") + ", of which " + count(run.Ops.OK) + " succeeded. "
	seen := 0
	for _, e := range episodes {
		if e.Verified() {
			seen++
		}
	}
	switch {
	case len(episodes) == 0:
		return text + "No fault was injected."
	case seen == len(episodes):
		return text + "The run injected and verified " + some(seen, "fault") + "."
	}
	return text + "The run injected " + some(len(episodes), "fault") + " and verified " + count(seen) + "."
}

// reasonMax is how much of a long reason stands at the top of the page.
const reasonMax = 320

func unknownHeadline(run results.Run) (string, []string) {
	reason := run.Reason
	var lead []string
	for _, f := range run.Findings {
		if f.Verdict != fallacy.Unknown {
			continue
		}
		if reason == "" || reason == f.CannotTell() {
			reason = f.Reason
			continue
		}
		if !strings.Contains(reason, f.Reason) {
			lead = append(lead, Sentence(f.CannotTell()))
		}
	}
	if reason == "" {
		reason = "nothing was judged"
	}
	if len(reason) > 160 { // a headline is not the place for it
		lead = append([]string{Sentence(clip(reason, reasonMax))}, lead...) // "What is missing" has all of it
		reason = "the run does not support a verdict"
	}
	lead = append(lead, "The run proves nothing either way. Unknown is not a pass.")
	return strings.TrimSuffix(reason, ".") + ".", lead
}
