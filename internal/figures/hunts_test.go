package main

import (
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy/internal/hunt"
)

func TestHuntsAddUp(t *testing.T) {
	rows := []string{"| `kv` | 9.0 | 9 | 9 | 0 |", "| `kv --nodes 3` | 1.5 | 10 | 8 | 1 |"}
	for args, want := range map[string]string{"kv --nodes 3": "2.0 | 14 | 10 | 2", "new": "0.5 | 4 | 2 | 1"} {
		h, err := huntedSoFar(rows, args)
		h.add(hunt.Summary{CPU: 30 * time.Second, Seeds: 4, Verdicts: map[string]int{"valid": 2, "invalid": 1, "unknown": 1}})
		if h.String() != want || err != nil {
			t.Errorf("%s: got %s, %v, want %s", args, h, err, want)
		}
	}
}
