// Package jumps finds the moments at which a probability changes. A run that failed is continued from many of its
// moments, each time with other random choices; the share of continuations that fail is flat, with few jumps, and may
// fall as well as rise. So a binary search would be misled.
//
// The samples are split into parts with one share each: those that are most likely in view of all samples, where each
// jump has to pay for being one, and for lying just where it does: see [Axis]. Further samples go where a jump is not known exactly.
package jumps

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Sample is a continuation.
type Sample struct {
	At     time.Duration
	Failed bool
}

// Part is a time during which the share of failures is the same, as far as known.
type Part struct {
	From, To   time.Duration // the first and the last sample
	Failed, Of int

	first, last int // points
}

// Share estimates the probability of a failure.
func (p Part) Share() float64 { return (float64(p.Failed) + 0.5) / float64(p.Of+1) }

// point has all samples of one moment.
type point struct {
	at         time.Duration
	failed, of int
}

// certain is how many samples the end stands for: there the failure has happened.
const certain = 100

func pointsOf(samples []Sample, end time.Duration) (all []point) {
	samples = slices.Clone(samples)
	slices.SortStableFunc(samples, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
	for _, t := range samples {
		if len(all) == 0 || all[len(all)-1].at != t.At {
			all = append(all, point{at: t.At})
		}
		p := &all[len(all)-1]
		if p.of++; t.Failed {
			p.failed++
		}
	}
	return append(all, point{end, certain, certain})
}

// evidence is the logarithm of the probability of so many failures in one order, where any share is possible.
func evidence(failed, of int) float64 {
	return halves(failed) + halves(of-failed) - wholes(of) - 2*halves(0) + wholes(0)
}

// halves and wholes are the logarithms of the gamma function at n + 1/2 and at n + 1, most of them from a table.
func halves(n int) float64 { return gammas(n)[0] }
func wholes(n int) float64 { return gammas(n)[1] }

var table = func() (all [1024][2]float64) {
	for n := range all {
		all[n] = gammasOf(n)
	}
	return all
}()

func gammas(n int) [2]float64 {
	if n < len(table) {
		return table[n]
	}
	return gammasOf(n)
}

func gammasOf(n int) (g [2]float64) {
	g[0], _ = math.Lgamma(float64(n) + 0.5)
	g[1], _ = math.Lgamma(float64(n) + 1)
	return g
}

// reluctance is the logarithm of the odds for one more jump.
const reluctance = -2.5

// Parts splits samples into the parts that are most likely. The last of them ends where the axis does, and counts no
// sample there.
func (x Axis) Parts(samples []Sample) []Part {
	if len(samples) == 0 {
		return nil
	}
	parts := x.split(pointsOf(samples, x.end))
	last := &parts[len(parts)-1]
	last.Failed, last.Of = last.Failed-certain, last.Of-certain
	return parts
}

func (x Axis) split(points []point) (parts []Part) {
	n, gaps := len(points), x.gaps(points)
	failed, of := make([]int, n+1), make([]int, n+1)
	for i, p := range points {
		failed[i+1], of[i+1] = failed[i]+p.failed, of[i]+p.of
	}
	best, from := make([]float64, n+1), make([]int, n+1)
	for to := 1; to <= n; to++ {
		best[to] = math.Inf(-1)
		for i := range to {
			odds := best[i] + evidence(failed[to]-failed[i], of[to]-of[i])
			if i > 0 {
				odds += reluctance + gaps[i-1]
			}
			if odds > best[to] {
				best[to], from[to] = odds, i
			}
		}
	}
	for to := n; to > 0; to = from[to] {
		i := from[to]
		parts = append(parts, Part{points[i].at, points[to-1].at, failed[to] - failed[i], of[to] - of[i], i, to - 1})
	}
	slices.Reverse(parts)
	return parts
}

const (
	steep  = 0.2 // by how much the share has to change for a jump to be worth a search
	mixed  = 0.15
	doubt  = 0.01 // the probability that a jump is before the place that was found for it, and that it is behind
	atEdge = 8    // samples on either side of a jump
	enough = 80   // samples that show whether a part hides a jump
)

// Next returns moments for up to n further samples; none if all jumps are known to within fine.
func (x Axis) Next(samples []Sample, n int, fine time.Duration) []time.Duration {
	points := pointsOf(samples, x.end)
	parts := x.split(points)
	if at := x.aroundJump(points, parts, n, fine); at != nil {
		return at
	}
	for _, p := range parts { // where some fail and some do not, there may be a jump
		if share := p.Share(); share < mixed || share > 1-mixed || p.Of >= enough || p.To-p.From <= fine {
			continue
		}
		var at []time.Duration
		for i := range n {
			_, place := math.Modf(float64(len(samples)+i) * math.Phi)
			at = append(at, p.From+time.Duration(place*float64(p.To-p.From)))
		}
		return at
	}
	return nil
}

// aroundJump returns moments around the highest jump whose place is not known well enough.
func (x Axis) aroundJump(points []point, parts []Part, n int, fine time.Duration) (at []time.Duration) {
	highest := steep
	for k := range len(parts) - 1 {
		rise := math.Abs(parts[k+1].Share() - parts[k].Share())
		if rise < highest {
			continue
		}
		p := x.place(points[parts[k].first : parts[k+1].last+1])
		if p.quantile(1-doubt)-p.quantile(doubt) <= fine {
			if edges := edges(points, parts[k], parts[k+1], n, fine); edges != nil {
				highest, at = rise, edges
			}
			continue
		}
		highest, at = rise, nil
		for i := range n {
			at = append(at, p.quantile(float64(i+1)/float64(n+1)))
		}
	}
	return at
}

// edges returns up to n moments just before and just after a jump, as long as it has few samples there. Those from farther
// away do not show that the share changes by this jump, and not by another one beside it.
func edges(points []point, before, after Part, n int, fine time.Duration) (at []time.Duration) {
	for _, edge := range []struct{ at, from, to time.Duration }{{before.To, before.To - fine, before.To}, {after.From, after.From, after.From + fine}} {
		lacking := atEdge
		for _, p := range points {
			if p.at >= edge.from && p.at <= edge.to {
				lacking -= p.of
			}
		}
		for ; lacking > 0 && len(at) < n; lacking-- {
			at = append(at, edge.at)
		}
	}
	return at
}

// Sure returns the probability that the jump between two neighbouring parts of the samples lies between them, give or take fine.
func (x Axis) Sure(samples []Sample, before, after Part, fine time.Duration) (sum float64) {
	p := x.place(pointsOf(samples, x.end)[before.first : after.last+1])
	for i, odds := range p.odds {
		if p.points[i].at >= before.To-fine && p.points[i+1].at <= after.From+fine {
			sum += odds
		}
	}
	return sum
}

// place says where the one jump among some points is.
type place struct {
	Axis
	points []point
	odds   []float64 // the probability that it is between a point and the next
}

func (x Axis) place(points []point) place {
	var all, before point
	for _, p := range points {
		all.failed, all.of = all.failed+p.failed, all.of+p.of
	}
	odds := x.gaps(points)
	for i := range odds {
		before.failed, before.of = before.failed+points[i].failed, before.of+points[i].of
		odds[i] += evidence(before.failed, before.of) + evidence(all.failed-before.failed, all.of-before.of)
	}
	top, sum := slices.Max(odds), 0.0
	for i := range odds {
		odds[i] = math.Exp(odds[i] - top)
		sum += odds[i]
	}
	for i := range odds {
		odds[i] /= sum
	}
	return place{x, points, odds}
}

// quantile returns the moment before which the jump lies with the probability q.
func (p place) quantile(q float64) time.Duration {
	for i, odds := range p.odds {
		if q <= odds {
			return p.within(p.points[i].at, p.points[i+1].at, q/odds)
		}
		q -= odds
	}
	return p.points[len(p.points)-1].at
}
