package hunt

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/fallacy-dev/fallacy"
)

// Hunt is a search through seeds. Its functions may be called from several goroutines,
// but for Note and Found.
type Hunt struct {
	Space   Space
	Try     Try
	Control Try           // runs the same setup with other settings; nil: there is no comparison
	Drop    func(Outcome) // gets every outcome that is no longer needed

	Note  func(Tried) error         // gets every seed, in order
	Found func(n int, f Find) error // keeps a find as the nth, from 1 on, in place of what was there
	Say   func(text string)

	// Aside moves the run of a failure that is no find to where it is kept, and returns that place; nil: such runs are dropped.
	Aside func(seed uint64, run string) (string, error)

	Cores  int    // runs at the same time
	First  uint64 // seed
	Step   uint64 // from one seed to the next; 0: 1
	Last   uint64 // seed; 0: there is none
	Enough int    // finds after which no seed is begun; 0: never
	Shrink int    // runs that making a find smaller may take; 0: it stays as it is

	Finds []Find   // those that there are already
	Left  []string // failures that were not run again, as the hunt was interrupted; a sentence each

	slots   chan struct{}
	trouble int // seeds in a row that could not be run
}

// Tried is what is kept of a seed.
type Tried struct {
	Setup   Setup    `json:"setup"`
	Outcome Outcome  `json:"outcome"`
	Control *Outcome `json:"control,omitempty"`
	Trouble string   `json:"trouble,omitempty"` // why it could not be run
	// Unrepeated says why a failure was not counted as one.
	Unrepeated string `json:"unrepeated,omitempty"`
}

// troubleMost is after how many seeds in a row that could not be run the hunt is given up.
const troubleMost = 3

// pending is a seed that is being run.
type pending struct {
	Tried
	err  error
	done chan struct{}
}

// Run tries seeds until there are no more, enough is found, or search is done; what has
// begun is then finished. When ctx is done, everything ends at once.
func (h *Hunt) Run(ctx, search context.Context) error {
	h.slots = make(chan struct{}, h.Cores)
	search, enough := context.WithCancel(search)
	defer enough()
	ahead := make(chan *pending, 2*h.Cores) // in the order of the seeds
	go h.begin(ctx, search, ahead)
	var err error
	left := false // a seed that is tried again when the hunt continues, and so are all behind it
	for p := range ahead {
		<-p.done
		if ctx.Err() != nil || err != nil {
			left = left || err != nil || !h.passed(p)
			switch {
			case !left:
				err = h.take(ctx, p)
			case p.err == nil && p.Outcome.Failed():
				h.leave(p)
			default:
				h.drop(p.Outcome)
			}
			continue
		}
		if err = h.take(ctx, p); err != nil || h.Enough > 0 && len(h.Finds) >= h.Enough {
			enough()
		}
	}
	return err
}

// passed reports whether all that was to be run of a seed was, and was valid.
func (h *Hunt) passed(p *pending) bool {
	return p.err == nil && p.Outcome.Verdict == fallacy.Valid && (h.Control == nil || p.Tried.Control != nil)
}

// begin starts seeds, as many at a time as there are cores, and a few before they are asked for.
func (h *Hunt) begin(ctx, search context.Context, ahead chan<- *pending) {
	defer close(ahead)
	for seed := h.First; h.Last == 0 || seed <= h.Last; seed += max(1, h.Step) {
		select {
		case h.slots <- struct{}{}:
		case <-search.Done():
			return
		}
		if search.Err() != nil { // both may have been so
			<-h.slots
			return
		}
		p := &pending{Tried: Tried{Setup: h.Space.Draw(seed)}, done: make(chan struct{})}
		go func() {
			defer close(p.done)
			p.Setup, p.Outcome, p.err = h.learn(ctx, p.Setup)
			if h.Control != nil && p.err == nil && ctx.Err() == nil {
				var o Outcome
				o, p.err = h.Control(ctx, p.Setup)
				h.drop(o)
				p.Tried.Control = &o
			}
			<-h.slots
		}()
		ahead <- p
	}
}

// learn runs the setup of a seed. If nothing can be learned from it, as faults left the system no time to
// serve, it runs another one of the same length, which suffices for most seeds, and then one at a slower pace.
// A system that did not serve again after its faults gets more time with the same ones: others would hide
// what is wrong. It returns the setup that was run last.
func (h *Hunt) learn(ctx context.Context, s Setup) (Setup, Outcome, error) {
	var spent time.Duration
	again, slower := h.Space.again(s), false
	for {
		o, err := h.Try(ctx, s)
		o.CPU += spent
		if err != nil || ctx.Err() != nil || o.Verdict != fallacy.Unknown || o.Failed() || slower {
			return s, o, err
		}
		h.drop(o)
		spent = o.CPU
		if slower = o.Ceased || reflect.DeepEqual(s, again); slower {
			s = h.Space.slower(s)
		} else {
			s = again
		}
	}
}

// run runs a setup when a core is free.
func (h *Hunt) run(ctx context.Context, s Setup) (Outcome, error) {
	h.slots <- struct{}{}
	defer func() { <-h.slots }()
	if err := ctx.Err(); err != nil {
		return Outcome{}, err
	}
	return h.Try(ctx, s)
}

// take records the result of a seed, and investigates it if it shows something new.
func (h *Hunt) take(ctx context.Context, p *pending) error {
	if p.err != nil {
		h.drop(p.Outcome)
		p.Trouble = p.err.Error()
		if h.trouble++; h.trouble >= troubleMost {
			return fmt.Errorf("%d seeds in a row could not be run: %w", h.trouble, p.err)
		}
		return h.Note(p.Tried)
	}
	h.trouble = 0
	if !p.Outcome.Failed() {
		h.drop(p.Outcome)
		return h.Note(p.Tried)
	}
	n := h.known(p.Setup, p.Outcome)
	if n < len(h.Finds) && !h.simpler(len(p.Setup.resolve(p.Outcome.Plan).Faults), p.Outcome, h.Finds[n]) {
		h.drop(p.Outcome)
		return h.Note(p.Tried)
	}
	found, why := h.find(ctx, p.Setup, p.Outcome)
	if ctx.Err() != nil && found == nil {
		h.leave(p)
		return nil
	}
	p.Unrepeated = why
	if why != "" {
		h.say("seed %d: %s%s", p.Setup.Seed, why, h.setAside(p))
	}
	return errors.Join(h.keep(n, found), h.Note(p.Tried)) // a seed that was not noted is tried again
}

// setAside keeps the run of a failure that is no find, and returns a clause that says where: it is all that shows what happened.
func (h *Hunt) setAside(p *pending) (clause string) {
	if h.Aside != nil && p.Outcome.Dir != "" {
		if to, err := h.Aside(p.Setup.Seed, p.Outcome.Dir); err == nil {
			return "; the run is in " + to
		}
	}
	h.drop(p.Outcome)
	return ""
}

// leave notes that a seed failed when there was no time to run it again. It is tried again when
// the hunt continues.
func (h *Hunt) leave(p *pending) {
	h.Left = append(h.Left, fmt.Sprintf("seed %d: %s was seen, and the hunt ended before it was run again", p.Setup.Seed, p.Outcome.Kinds[0]))
	h.drop(p.Outcome)
}

// known returns which find shows a kind of anomaly that this outcome shows under the same workload;
// the number of finds if none does.
func (h *Hunt) known(s Setup, o Outcome) int {
	for i, f := range h.Finds {
		if f.same(s.Workload, o.Kinds) {
			return i
		}
	}
	return len(h.Finds)
}

// simpler reports whether a failing run is worth to be followed up though the same was
// found: it has fewer faults than what shrinking has left, or is cheaper where nothing is shrunk.
func (h *Hunt) simpler(faults int, o Outcome, than Find) bool {
	return faults < than.Left || h.Shrink == 0 && faults == than.Left && o.Cost < than.Outcome.Cost
}

// keep makes f the nth find, if it is simpler than what is there.
func (h *Hunt) keep(n int, f *Find) error {
	switch {
	case f == nil:
		return nil
	case n == len(h.Finds):
		h.Finds = append(h.Finds, *f)
	case !h.simpler(f.Left, f.Outcome, h.Finds[n]):
		h.drop(f.Outcome)
		return nil
	default:
		h.Finds[n] = *f
	}
	return h.Found(n+1, *f)
}

func (h *Hunt) drop(o Outcome) {
	if o.Dir != "" {
		h.Drop(o)
	}
}

func (h *Hunt) say(format string, args ...any) { h.Say(fmt.Sprintf(format, args...)) }

// Verdict judges a hunt: a find is invalid; a failure that did not repeat leaves it
// unknown, and so do runs most of which were not valid, if only under one of several workloads.
func Verdict(all []Tried, finds []Find) fallacy.Verdict {
	if len(finds) > 0 {
		return fallacy.Invalid
	}
	surplus := make(map[string]int) // by workload: by how many valid runs outnumber the others
	for _, t := range all {
		if t.Unrepeated != "" {
			return fallacy.Unknown
		}
		if t.Trouble == "" && t.Outcome.Verdict == fallacy.Valid {
			surplus[t.Setup.Workload]++
		} else {
			surplus[t.Setup.Workload]--
		}
	}
	for _, n := range surplus {
		if n <= 0 {
			return fallacy.Unknown
		}
	}
	if len(all) == 0 {
		return fallacy.Unknown
	}
	return fallacy.Valid
}
