package history

import (
	"slices"
	"testing"
)

func TestCauses(t *testing.T) {
	var c Causes
	for _, e := range []struct {
		node, text string
		first      bool
	}{
		{"n2", "n2 exited unexpectedly, exit status 2: panic: write /data/n2/0007.wal: disk full", true},
		{"n1", "n1 exited unexpectedly, exit status 2: panic: write /data/n1/0012.wal: disk full", false},
		{"n2", "n2 exited unexpectedly, exit status 2: panic: write /data/n2/0008.wal: disk full", false},
		{"n1", "n1 exited unexpectedly, exit status 2: panic: no leader", true},
		{"n3", "n3 exited unexpectedly, signal: killed" + LastLine + "role=leader", true},
		{"n4", "n4 exited unexpectedly, signal: killed" + LastLine + "role=follower", false},
		{"", "the run broke off", true},
		{"n1", "n1 still does not serve", true},
		{"n2", "n2 still does not serve", false},
	} {
		if first := c.Add(Event{Node: e.node, Error: e.text}); first != e.first {
			t.Errorf("%s: first is %v", e.text, first)
		}
	}
	want := []string{
		"3 times: n1, n2 exited unexpectedly, exit status 2: panic: write /data/n2/0007.wal: disk full",
		"n1 exited unexpectedly, exit status 2: panic: no leader",
		"2 times: n3, n4 exited unexpectedly, signal: killed; last log line: role=leader",
		"the run broke off",
		"2 times: each of n1, n2 still does not serve",
	}
	if got := c.Strings(); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
