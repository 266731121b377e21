package register

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/history"
)

func TestComeback(t *testing.T) {
	// The write of 1 is open until the end. n2 shows it, and then a write replaces it.
	const replaced = "1 c1 n1 write x 1\n2 c2 n2 read x\n2.1 c2 ok 1\n3 c3 n3 write x 2\n3.1 c3 ok\n"
	read := func(at int, node string, v int) string {
		return fmt.Sprintf("%d c2 %s read x\n%d.1 c2 ok %d\n", at, node, at, v)
	}
	const acked = "20 c1 ok"
	const possible = "client 1's write x = 1 at n1, which was still open and may have taken effect twice."
	oneNode := replaced + read(4, "n2", 2) + read(5, "n2", 1)
	for name, c := range map[string]struct {
		history   string
		fault     history.Effect
		want, end string
	}{
		"on one node":  {history: oneNode + acked, want: "duplicate-apply", end: "read x = 1 from n2 at 5.000 s."},
		"on two nodes": {history: replaced + read(5, "n3", 1) + acked, want: "non-linearizable", end: possible},
		"never answered, and replaced again": {history: oneNode + "6 c3 n3 cas x 1 3\n6.1 c3 ok\n" + read(7, "n1", 3),
			want: "duplicate-apply"},
		"the node was restarted": {history: oneNode + acked, fault: history.Down, want: "non-linearizable", end: possible},
		"its disk failed":        {history: oneNode + acked, fault: history.DiskFailed, want: "non-linearizable"},
		"a cas builds on it": {history: replaced + "6 c3 n3 cas x 1 3\n6.1 c3 ok\n" + acked,
			want: "lost-write", end: possible},
		"two writes come back": {history: "0.5 c4 n1 write x 4\n0.6 c2 n1 read x\n0.7 c2 ok 4\n" + replaced +
			read(5, "n3", 1) + read(6, "n3", 4) + acked, want: "non-linearizable"},

		"the newer value is still there": {history: oneNode + read(6, "n3", 2) + acked, want: "stale-read",
			end: "and the only write of 1 had taken effect before that one. At about that time n2 was a follower."},
		"it outlives another write": {history: oneNode + "6 c3 n3 write x 3\n6.1 c3 ok\n" + read(7, "n2", 1) + acked,
			want: "stale-read"},
		"its write had ended": {history: strings.Replace(oneNode, "3 c3", "2.5 c1 ok\n3 c3", 1), want: "stale-read"},
	} {
		h := script(t, c.history)
		h.Roles = []history.Event{role(0, "n2", "follower", 0), role(0, "n3", "follower", 0)}
		if c.fault != "" {
			h.Faults = []history.FaultLife{{F: "kill", Start: 4500 * time.Millisecond, Active: 4500 * time.Millisecond,
				End: -1, Healed: -1, Events: []history.Fault{{Effects: history.On([]string{"n2"}, c.fault)}}}}
		}
		found := Checker{}.Check(t.Context(), h).Anomalies
		if len(found) != 1 || found[0].Name != c.want || !strings.HasSuffix(found[0].Message, c.end) ||
			strings.Contains(found[0].Message, "twice") == (c.want == "stale-read") {
			t.Errorf("%s: got %+v, want %s that ends with %q", name, found, c.want, c.end)
		}
	}
}

// No second effect of a write explains that a key is empty again.
func TestComeback_FirstValue(t *testing.T) {
	h := script(t, "1 c1 n1 write x 1\n2 c2 n2 read x\n2.1 c2 ok 1\n3 c2 n2 read x\n3.1 c2 ok null\n"+
		"4 c2 n2 read x\n4.1 c2 ok 1\n20 c1 ok")
	if found := (Checker{}).Check(t.Context(), h).Anomalies; len(found) != 1 || found[0].Name != "reordered" ||
		!strings.Contains(found[0].Message, "read x = nil from n2 at 3.000 s, although client 2 had seen the newer") {
		t.Errorf("got %+v", found)
	}
}
