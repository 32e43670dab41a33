package cmd

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/controller"
	"golang.org/x/term"
)

// progress reports the progress of a run: on a terminal as a line that is updated,
// otherwise as plain lines. A nil progress reports nothing.
type progress struct {
	w    io.Writer
	live bool

	mu     sync.Mutex
	counts [4]int // by fallacy.Type
	before int    // completions at the last tick
	forces []string
	length time.Duration
	now    time.Duration // time of the last op
	width  int           // of the present status line
	ticker *time.Ticker
	ended  chan struct{}
}

// Intervals between reports.
const (
	liveEvery  = 200 * time.Millisecond
	plainEvery = 5 * time.Second
)

func newProgress(w io.Writer) *progress {
	f, isFile := w.(*os.File)
	return &progress{w: w, live: isFile && term.IsTerminal(int(f.Fd()))}
}

// say prints a line.
func (p *progress) say(format string, args ...any) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	fmt.Fprintf(p.w, format+"\n", args...)
}

// erase removes the status line.
func (p *progress) erase() {
	if p.width > 0 {
		fmt.Fprintf(p.w, "\r%s\r", strings.Repeat(" ", p.width))
		p.width = 0
	}
}

// start starts reporting on a run of the given length.
func (p *progress) start(length time.Duration) {
	if p == nil {
		return
	}
	every := plainEvery
	if p.live {
		every = liveEvery
	}
	ticker, ended := time.NewTicker(every), make(chan struct{})
	p.mu.Lock()
	p.length = length
	p.mu.Unlock()
	p.ticker, p.ended = ticker, ended
	go func() {
		for {
			select {
			case <-ticker.C:
				p.tick(every)
			case <-ended:
				return
			}
		}
	}()
}

// prolong notes that the run lasts longer.
func (p *progress) prolong(length time.Duration) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.length = length
}

// cut notes that the run ends now, whatever its length was to be.
func (p *progress) cut() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.length = 0
}

func (p *progress) stop() {
	if p == nil || p.ended == nil {
		return
	}
	p.ticker.Stop()
	close(p.ended)
	p.ended = nil
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
}

// note counts ops as they are recorded.
func (p *progress) note(ops []fallacy.Op) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, op := range ops {
		p.now = op.Time
		if op.IsClient() {
			p.counts[op.Type]++
		} else if op.Type == fallacy.Info {
			p.fault(op)
		}
	}
}

// fault records that a fault was injected or healed.
func (p *progress) fault(op fallacy.Op) {
	p.forces = slices.DeleteFunc(p.forces, func(n string) bool { return n == op.Nemesis })
	if op.F == "inject" && op.Error == "" {
		p.forces = append(p.forces, op.Nemesis)
	}
	if op.Error != "" {
		p.erase()
		fmt.Fprintf(p.w, "%s: %s\n", op.Nemesis, op.Error)
	}
}

func (p *progress) tick(every time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	done := p.counts[fallacy.OK] + p.counts[fallacy.Fail] + p.counts[fallacy.Info]
	left := "after the faults"
	if p.length == controller.OpenEnd {
		left = fmt.Sprintf("after %v", p.now.Round(time.Second))
	} else if p.now < p.length {
		left = fmt.Sprintf("%v left", (p.length - p.now).Round(time.Second))
	}
	forces := "no faults in force"
	if len(p.forces) > 0 {
		forces = strings.Join(p.forces, ", ")
	}
	line := fmt.Sprintf("%s · %.0f ops/s · %d ok, %d fail, %d info · %s", left,
		float64(done-p.before)/every.Seconds(), p.counts[fallacy.OK], p.counts[fallacy.Fail], p.counts[fallacy.Info], forces)
	p.before = done
	p.show(line)
}

// show puts a line in the place of the live one.
func (p *progress) show(line string) {
	if !p.live {
		fmt.Fprintln(p.w, line)
		return
	}
	p.erase()
	if f, ok := p.w.(*os.File); ok { // a wrapped line could not be erased
		if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 1 && len([]rune(line)) >= width {
			line = string([]rune(line)[:width-1])
		}
	}
	fmt.Fprint(p.w, line)
	p.width = len([]rune(line))
}
