package lazy

import (
	"os"
	"testing"
)

func panics(f func()) (did bool) {
	defer func() { did = recover() != nil }()
	f()
	return false
}

func TestRegexp_AtOnceInTests(t *testing.T) {
	if !panics(func() { Regexp(`(`) }) {
		t.Errorf("a wrong pattern goes unnoticed with the arguments %q", os.Args)
	}
}

func TestRegexp_AtFirstUse(t *testing.T) {
	defer func(args []string) { os.Args = args }(os.Args)
	os.Args = []string{"schism", "version"}
	if panics(func() { Regexp(`(`) }) {
		t.Error("it compiled a pattern that is not used")
	}
	digits := Regexp(`\d+`)
	first := digits()
	if got := first.FindString("n12"); got != "12" {
		t.Errorf("found %q, want 12", got)
	}
	if digits() != first {
		t.Error("it compiled the pattern again")
	}
}
