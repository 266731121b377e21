package strictyaml

import (
	"fmt"
	"testing"
)

func TestDidYouMean_ManyNames(t *testing.T) {
	known := []string{"bank", "bank", "stale-read", "stale-read-local", "stale-read-lease", "G2-item", "write-skew"}
	for i := range 30 {
		known = append(known, fmt.Sprint("much-longer-", i))
	}
	for name, want := range map[string]string{
		"stale-raed": "did you mean stale-read?",
		"bnak":       "did you mean bank?",
		"g2-":        "did you mean G2-item?",
		"skew":       "did you mean write-skew?",
		"stale":      "did you mean stale-read, stale-read-local or stale-read-lease?",
		"zzzzzz":     "did you mean bank, G2-item or stale-read?",
	} {
		if got := DidYouMean(name, known); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
