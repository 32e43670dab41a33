package main

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

const someClaims = "| claim | `fallacy run …` | result | in |\n|---|---|---|---|\n" +
	"| [a (b)](https://example.com) | `kv --faults kill` | held | 10 of 10 |\n" +
	"| [c](https://example.com) | `kv --bug x` | lost, stale | not counted |\n" +
	"| [d](https://example.com) | `other` | not tried here | not counted |\n"

func TestClaimsOf(t *testing.T) {
	held, lost := claim{command: "kv --faults kill"}, claim{"kv --bug x", []string{"lost", "stale"}}
	if got := claimsOf(someClaims, nil); !reflect.DeepEqual(got, []claim{held, lost}) {
		t.Errorf("all: got %v", got)
	}
	if got := claimsOf(someClaims, []string{"kv --bug"}); !reflect.DeepEqual(got, []claim{lost}) {
		t.Errorf("by a prefix: got %v", got)
	}
	for printed, want := range map[string][2]string{
		`{"verdict": "valid"}`:   {"expected", "valid"},
		`{"verdict": "unknown"}`: {"unknown", "unknown"},
		`{"verdict": "invalid", "anomalies": [{"name": "stale"}]}`: {"invalid", "expected"},
		`{"verdict": "invalid", "anomalies": [{"name": "crash"}]}`: {"invalid", "invalid"},
		`{"verdict": "unknown", "error": "no node started"}`:       {"trouble", "trouble"},
		``: {"trouble", "trouble"},
	} {
		if got := [2]string{held.outcome([]byte(printed)), lost.outcome([]byte(printed))}; got != want {
			t.Errorf("%s: got %v, want %v", printed, got, want)
		}
	}
}

func TestOutcomesAreKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "claims.txt")
	if err := os.WriteFile(path, []byte("valid\tz\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := saveOutcomes(path, "kv --bug x", []string{"expected", "unknown"}); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); string(got) != "expected unknown\tkv --bug x\nvalid\tz\n" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}
