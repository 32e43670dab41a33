package histories

import (
	"fmt"
	"slices"

	"github.com/fallacy-dev/fallacy"
)

// NameProcesses gives each call a process of its own if the history names none of the
// clients'. If it cannot be told which answer is to which call all are left without.
// It returns what to tell of it, or why the history cannot be judged.
func NameProcesses(h fallacy.History) (note string, err error) {
	first, named := -1, false
	for i := range h {
		if h[i].Process != fallacy.UnknownProcess {
			named = named || h[i].IsClient()
		} else if first < 0 {
			first = i
		}
	}
	if first < 0 {
		return "", nil
	}
	if named {
		return "", fmt.Errorf(`op %d does not tell its process, and others do; that of a nemesis is "nemesis"`, h[first].Index)
	}
	calls, untold := callsOf(h)
	if untold >= 0 {
		return "", nil
	}
	for i, call := range calls {
		if h[i].IsClient() {
			h[i].Process = call
		}
	}
	return "no op names its process: each call is treated as a separate process", nil
}

// callsOf numbers the clients' calls, and returns to which each op belongs, by what was
// asked and what was answered. Untold is the place of the first answer that may be to
// several, or to none; -1 if there is none.
func callsOf(h fallacy.History) (calls []int, untold int) {
	calls = make([]int, len(h))
	var open []int // places of the calls that wait
	n := 0
	for i := range h {
		switch {
		case !h[i].IsClient():
			continue
		case h[i].Type == fallacy.Invoke:
			open = append(open, i)
		case len(open) > 0:
			at := slices.IndexFunc(open, func(call int) bool { return len(open) == 1 || answers(&h[i], &h[call]) })
			if at < 0 || slices.ContainsFunc(open[at+1:], func(call int) bool { return answers(&h[i], &h[call]) }) {
				return nil, i
			}
			calls[i] = calls[open[at]]
			open = slices.Delete(open, at, at+1)
			continue
		}
		calls[i] = n
		n++
	}
	return calls, -1
}

// answers reports whether an op can be the answer to a call: it has what was asked for,
// but for what was to be read.
func answers(op, call *fallacy.Op) bool {
	if op.F != call.F {
		return false
	}
	asked, isTxn := call.Value.Txn()
	told, _ := op.Value.Txn()
	if isTxn && len(told) > 0 {
		return slices.EqualFunc(asked, told, func(a, b fallacy.MicroOp) bool {
			return a.F == b.F && a.Key.Equal(b.Key) && (a.F == "r" || a.Value.Equal(b.Value))
		})
	}
	key, value, keyed := call.Value.Tuple()
	theirs, _, _ := op.Value.Tuple()
	return call.Value.IsNil() || op.Value.IsNil() || call.Value.Equal(op.Value) || keyed && value.IsNil() && key.Equal(theirs)
}
