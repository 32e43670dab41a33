package external

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

// TestEveryKeyIsOnThePage checks that the manual mentions every key of descriptions.
func TestEveryKeyIsOnThePage(t *testing.T) {
	var page []byte
	for _, name := range []string{"descriptions.md", "protocols.md"} {
		text, err := os.ReadFile("../../../docs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		page = append(page, text...)
	}
	var look func(of reflect.Type, seen map[reflect.Type]bool)
	look = func(of reflect.Type, seen map[reflect.Type]bool) {
		for of.Kind() == reflect.Slice || of.Kind() == reflect.Map {
			of = of.Elem()
		}
		if of.Kind() != reflect.Struct || seen[of] {
			return
		}
		seen[of] = true
		for _, k := range keysOf(of) {
			if !strings.Contains(string(page), "`"+k.name) && !strings.Contains(string(page), "."+k.name+"`") {
				t.Errorf("neither docs/descriptions.md nor docs/protocols.md has the key %s", k.name)
			}
			look(k.is, seen)
		}
	}
	look(reflect.TypeFor[File](), make(map[reflect.Type]bool))
}
