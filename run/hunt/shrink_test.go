package hunt

import (
	"slices"
	"testing"

	"schism/run/hunt/internal/shrink"
)

func TestNarrow(t *testing.T) {
	f := &Finding{Rejected: []Attempt{{What: shrink.AtOnce + "a; b; c"}, {What: shrink.AtOnce + "a; d"}}}
	f.narrow(Attempt{What: "a"})
	for what, want := range map[string]bool{shrink.AtOnce + "b; c": true, "b": false, "d": true, shrink.AtOnce + "d; e": true} {
		if slices.ContainsFunc(f.Rejected, Attempt{What: what}.includes) != want {
			t.Errorf("%q is known to fail: %t", what, !want)
		}
	}
}
