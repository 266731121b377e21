package hunt

import (
	"os"
	"slices"
	"strings"
	"testing"

	"schism/checker"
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

// Runs in which a node crashes with another error do not count, so the comment must not claim them.
func TestWrite_Crash(t *testing.T) {
	h := &hunt{o: options(t, 1)}
	for words, want := range map[string]string{
		"panic: no log":   "# 7 of 10 runs of this file found crashed-node with this error.\n",
		"became follower": "# 7 of 10 runs of this file found crashed-node.\n",
	} {
		f := &Finding{Name: "crashed-node-1", Anomalies: []string{checker.CrashedNode}, Runs: []int{1}, Failed: 7, Of: 10,
			LastWords: []string{words}}
		if err := h.write(f, new(shrink.Candidate)); err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(h.file(f)); err != nil || !strings.HasSuffix(string(text), want) {
			t.Errorf("the file is %q, want the end %q; error: %v", text, want, err)
		}
	}
}
