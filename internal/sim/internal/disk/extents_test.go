//go:build linux && amd64

package disk

import (
	"slices"
	"testing"
)

func TestNewExtents(t *testing.T) {
	for name, c := range map[string]struct {
		writes []Write
		want   []extent
	}{
		"appends are one":          {[]Write{{Off: 100, N: 5000, blank: 100}, {Off: 5100, N: 5000}}, []extent{{Block, 3 * Block}}},
		"an old block is none":     {[]Write{{Off: 100, N: 100, blank: 100}}, nil},
		"a hole parts them":        {[]Write{{Off: 3 * Block, N: 1}, {Off: 0, N: Block}}, []extent{{0, Block}, {3 * Block, 4 * Block}}},
		"a filled hole joins them": {[]Write{{Off: 2 * Block, N: 1}, {Off: 0, N: 1}, {Off: Block, N: 1}}, []extent{{0, 3 * Block}}},
		"one has a limit":          {[]Write{{N: Block}, {Off: Block, N: 2 * extentMost}}, []extent{{0, extentMost}, {extentMost, 2 * extentMost}, {2 * extentMost, 2*extentMost + Block}}},
		"the file was truncated":   {[]Write{{N: 1}, {Off: 9 * Block, Truncated: true}, {Off: 9 * Block, N: 1}}, nil},
	} {
		if got := newExtents(c.writes); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
