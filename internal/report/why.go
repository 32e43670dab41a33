package report

import (
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/results"
)

// inevitable is when the failure became so, for the page: see [results.Why].
type inevitable struct {
	Says  string
	Path  string // of the curve, in a picture of 1000 by 100
	Calm  bool   // it shows runs without further faults
	Shown time.Duration
}

func inevitableOf(w *results.Why) *inevitable {
	if w == nil || w.Says == "" || w.Shown <= 0 {
		return nil
	}
	curve := w.Curve
	if len(w.Calm) > 0 {
		curve = w.Calm
	}
	var path strings.Builder
	for i, p := range curve {
		if p.Of == 0 {
			continue
		}
		to := w.Shown
		if i+1 < len(curve) {
			to = curve[i+1].From
		}
		height := 100 - 100*float64(p.Failed)/float64(p.Of)
		command := 'L'
		if path.Len() == 0 {
			command = 'M'
		}
		fmt.Fprintf(&path, "%c%.1f %.1fH%.1f", command, 1000*p.From.Seconds()/w.Shown.Seconds(), height, 1000*min(1, to.Seconds()/w.Shown.Seconds()))
	}
	return &inevitable{w.Says, path.String(), len(w.Calm) > 0, w.Shown}
}

// NextLeader returns the first node that began to lead between two times of a run, as its log says; "" if none did.
func NextLeader(run results.Run, h fallacy.History, logFiles fs.FS, from, to time.Duration) (node string) {
	for _, l := range leadsOf(logsUntil(run, h, logFiles, to)) {
		if l.from >= from && l.from < to {
			node, to = l.node, l.from
		}
	}
	return node
}

// FirstLogged returns the first line that a node logged between two times of a run, without its time; "" if there is none.
func FirstLogged(run results.Run, h fallacy.History, logFiles fs.FS, from, to time.Duration) (node, text string) {
	files := logsUntil(run, h, logFiles, to)
	for _, p := range inOrder(files) {
		if p.line.at >= from && p.line.at < to {
			return files[p.file].Node, clip(ownTime().ReplaceAllString(p.line.text, ""), quotedText)
		}
	}
	return "", ""
}

func logsUntil(run results.Run, h fallacy.History, logFiles fs.FS, end time.Duration) []*logFile {
	return (&logs{epoch: run.Epoch, episodes: EpisodesOf(h, end), end: end, leaders: leaderLinesOf(run.Leaders)}).read(logFiles)
}
