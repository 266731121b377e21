package executable

import (
	"slices"
	"testing"
)

// An image gets no library of this machine, and neither does a program that starts others.
func TestLineByLine(t *testing.T) {
	for _, binary := range []string{"", "/bin/sh", "/usr/bin/nice", "/usr/bin/timeout"} {
		if got := LineByLine(binary, []string{"A=b"}); !slices.Equal(got, []string{"PYTHONUNBUFFERED=1", "A=b"}) {
			t.Errorf("the binary %q gets %q", binary, got)
		}
	}
	own := []string{"LD_PRELOAD=own.so", "PYTHONUNBUFFERED=", "_STDBUF_O=0"}
	if got := LineByLine("/bin/cat", own); !slices.Equal(got, own) {
		t.Errorf("the variables %q have become %q", own, got)
	}
}
