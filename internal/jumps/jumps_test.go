package jumps

import (
	"math/rand/v2"
	"testing"
	"time"
)

const end = time.Second

var plain = NewAxis(end, nil)

// search tries moments as the share of failures has it, until all is known.
func search(x Axis, chance *rand.Rand, share func(at time.Duration) float64) (samples []Sample) {
	try := func(all []time.Duration) {
		for _, at := range all {
			samples = append(samples, Sample{at, chance.Float64() < share(at)})
		}
	}
	for i := range 12 {
		at := end * time.Duration(i) / 12
		try([]time.Duration{at, at, at, at})
	}
	for len(samples) < 400 {
		next := x.Next(samples, 2, 2*time.Microsecond)
		if next == nil {
			break
		}
		try(next)
	}
	return samples
}

// One jump is found: the clearer it is, the more exactly.
func TestOneJump(t *testing.T) {
	for _, c := range []struct {
		before, after float64
		within        time.Duration
		least         int // of 20
	}{{0, 1, 5 * time.Microsecond, 19}, {0.05, 0.98, 100 * time.Microsecond, 15}, {0.1, 0.8, 20 * time.Millisecond, 12}} {
		found := 0
		for seed := range uint64(20) {
			chance := rand.New(rand.NewPCG(seed, 1))
			jump := time.Duration(chance.Int64N(int64(end * 9 / 10)))
			samples := search(plain, chance, func(at time.Duration) float64 {
				if at < jump {
					return c.before
				}
				return c.after
			})
			parts := plain.Parts(samples)
			for k := range len(parts) - 1 {
				if from, to := parts[k].To-c.within, parts[k+1].From+c.within; from <= jump && jump <= to && to-from <= 4*c.within {
					found++
					break
				}
			}
		}
		if found < c.least {
			t.Errorf("from %g to %g: %d of 20 jumps were found", c.before, c.after, found)
		}
	}
}

// Where the share stays the same, no jump is claimed, and few samples are made.
func TestNoJump(t *testing.T) {
	for _, share := range []float64{1, 0.97} {
		claimed := 0
		for seed := range uint64(20) {
			samples := search(plain, rand.New(rand.NewPCG(seed, 2)), func(time.Duration) float64 { return share })
			if parts := plain.Parts(samples); len(parts) > 1 {
				claimed++
			}
			if len(samples) > 150 {
				t.Errorf("share %g, seed %d: %d samples", share, seed, len(samples))
			}
		}
		if claimed > 2 {
			t.Errorf("share %g: a jump was claimed in %d of 20 searches", share, claimed)
		}
	}
}

// Two jumps are both found.
func TestTwoJumps(t *testing.T) {
	both := 0
	for seed := range uint64(20) {
		samples := search(plain, rand.New(rand.NewPCG(seed, 3)), func(at time.Duration) float64 {
			switch {
			case at < 300*time.Millisecond:
				return 0.03
			case at < 700*time.Millisecond:
				return 0.5
			}
			return 0.97
		})
		if parts := plain.Parts(samples); len(parts) == 3 && near(parts[1].From, 300*time.Millisecond) && near(parts[1].To, 700*time.Millisecond) {
			both++
		}
	}
	if both < 12 {
		t.Errorf("both jumps were found in %d of 20 searches", both)
	}
}

func near(a, b time.Duration) bool { return (a - b).Abs() < 30*time.Millisecond }

// A jump at one of many suspects is placed exactly there, with fewer samples than one elsewhere, and with some on either side.
func TestJumpAtSuspect(t *testing.T) {
	var suspects []Suspect
	for i := range 100 {
		suspects = append(suspects, Suspect{end * time.Duration(i) / 101, 1})
	}
	x, exact, with, without := NewAxis(end, suspects), 0, 0, 0
	for seed := range uint64(20) {
		jump := suspects[10+4*seed].At
		share := func(at time.Duration) float64 {
			if at <= jump {
				return 0.1
			}
			return 1
		}
		samples := search(x, rand.New(rand.NewPCG(seed, 4)), share)
		with, without = with+len(samples), without+len(search(plain, rand.New(rand.NewPCG(seed, 4)), share))
		parts := x.Parts(samples)
		if len(parts) != 2 || parts[0].To != jump || parts[1].From != jump+1 || x.Sure(samples, parts[0], parts[1], 0) < 0.9 {
			continue
		}
		exact++
		if at := edges(pointsOf(samples, end), parts[0], parts[1], 1, 2*time.Microsecond); at != nil {
			t.Errorf("seed %d: too few samples at %v", seed, at)
		}
	}
	if exact < 16 || with >= without {
		t.Errorf("%d of 20 jumps were placed exactly, with %d samples; without suspects it took %d", exact, with, without)
	}
}

// Where few samples leave the place of a jump open, that is known.
func TestUnsure(t *testing.T) {
	var samples []Sample
	for i := range 60 {
		samples = append(samples, Sample{end * time.Duration(i) / 60, i >= 30 || i%2 == 0})
	}
	parts := plain.Parts(samples)
	if len(parts) != 2 {
		t.Fatalf("got the parts %+v", parts)
	}
	if sure := plain.Sure(samples, parts[0], parts[1], 0); sure < 0.2 || sure > 0.7 {
		t.Errorf("the jump is between two samples with the probability %g", sure)
	}
}
