package causes

import (
	"strings"
	"testing"

	"schism/checker"
)

// The last words of a node decide whether a finding explains its crash. Without them, the faults
// do.
func TestExplains_Crash(t *testing.T) {
	crash := func(words string) []string { return strings.Split(words, "\n") }
	const nilMap = "panic: runtime error: assignment to entry in nil map"
	for _, c := range []struct {
		known, now, has string
		want            bool
	}{
		{`panic: no entry 12 of "abc" in /tmp/one/log`, `panic: no entry 7 of "def" in /tmp/two/log`, "partition", true},
		{"panic: no entry 12", "panic: the snapshot is empty", "kill", false},
		{`{"level":"fatal","ts":1.5,"msg":"no log"}`, `{"level":"fatal","ts":2.5,"msg":"no log"}`, "partition", true},
		{`{"level":"fatal","ts":1.5,"msg":"no log"}`, `{"level":"fatal","ts":2.5,"msg":"no lock"}`, "kill", false},
		{"became follower", "sent a heartbeat", "kill", true},
		{"became follower", "became follower", "partition", false},
		{"panic: index out of range [4]", "panic: slice bounds out of range [4:2]", "kill", true},
		{"panic: index out of range [4]", nilMap, "kill", false},
		{"panic: no log\npanic: no lock", "panic: no lock", "partition", true},
		{nilMap, nilMap, "kill", true},
		{nilMap, nilMap, "partition", false},
	} {
		own := []string{checker.CrashedNode}
		f := &Finding{Anomalies: own, LastWords: crash(c.known), Shows: own, Needs: []string{"kill"}, Stage: 1}
		if f.Explains(checker.CrashedNode, crash(c.now), []string{c.has}) != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}
