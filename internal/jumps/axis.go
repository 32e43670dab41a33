package jumps

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"
)

// Suspect is a moment at which something was decided that may well matter. A sample from that moment is before its jump,
// and one from any later moment is after it.
type Suspect struct {
	At     time.Duration
	Weight float64 // in proportion to those of the others
}

// Axis is the time of a run until its failure was seen. It says where jumps are expected before there are samples: at
// suspects, or else at any moment alike. A jump at a suspect takes about half as many samples to find.
type Axis struct {
	end      time.Duration
	suspects []Suspect // in order; each has the sum of the weights so far
}

// suspected is the share of all jumps that is expected at suspects.
const suspected = 0.7

// NewAxis returns the axis of a run whose failure was seen at end.
func NewAxis(end time.Duration, suspects []Suspect) Axis {
	suspects = slices.DeleteFunc(slices.Clone(suspects), func(s Suspect) bool { return s.At < 0 || s.At >= end || s.Weight <= 0 })
	slices.SortStableFunc(suspects, func(a, b Suspect) int { return cmp.Compare(a.At, b.At) })
	for i := 1; i < len(suspects); i++ {
		suspects[i].Weight += suspects[i-1].Weight
	}
	return Axis{max(1, end), suspects}
}

// before returns the probability that a jump lies before a moment.
func (x Axis) before(at time.Duration) float64 {
	evenly := float64(at) / float64(x.end)
	if len(x.suspects) == 0 {
		return evenly
	}
	p := (1 - suspected) * evenly
	if n := sort.Search(len(x.suspects), func(i int) bool { return x.suspects[i].At >= at }); n > 0 {
		p += suspected * x.suspects[n-1].Weight / x.suspects[len(x.suspects)-1].Weight
	}
	return p
}

// gaps returns, for each point but the last, the logarithm of the probability that a jump lies between it and the next.
func (x Axis) gaps(points []point) []float64 {
	all := make([]float64, len(points)-1)
	for i := range all {
		all[i] = math.Log(max(1/float64(x.end), x.before(points[i+1].at)-x.before(points[i].at)))
	}
	return all
}

// within returns the moment between two others that comes nearest to having a share of their probability before it.
func (x Axis) within(from, to time.Duration, share float64) time.Duration {
	want := x.before(from) + share*(x.before(to)-x.before(from))
	at := from + time.Duration(sort.Search(int(to-from), func(i int) bool { return x.before(from+time.Duration(i)) >= want }))
	if at > from && want-x.before(at-1) < x.before(at)-want {
		at--
	}
	return at
}
