package draw

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
)

// Only the leader serves, and no node reports its role. A write that needs the deposed leader still
// shows whether that follows. A system without a failover owes no such write.
func TestRely(t *testing.T) {
	for _, c := range []struct {
		defect   string
		failover time.Duration
		slowest  string
		want     checker.Verdict
	}{
		{"deposed-astray", time.Second, "1s", checker.Invalid},
		{"deposed-late", time.Second, "100s", checker.Valid},
		{"deposed-astray", 0, "1s", checker.Valid},
	} {
		in := surveyed(t, `
name: store
cluster: {system: plain-memory, nodes: 3, options: {defects: [leader-only, `+c.defect+`]}}
workload: {mix: {read: 1, write: 1}, name: register, clients: 3, rate: 10/s, timeout: 1s, watchers: false}
timeouts: {slowest: `+c.slowest+`}
`)
		d, err := in.newDraft(Lessons{Leader: Leadership{Leads: true, Failover: c.failover}}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		e := &episode{writer: d.writer(), recipe: "test", victims: "n1"}
		s, err := e.accept(join(lasting(e.strike("partition: [n1, rest]"), 2*time.Second), wait(2*time.Second), e.rely()))
		if err != nil {
			t.Fatal(err)
		}
		if r, _ := runInMemory(t, s); r.Verdict != c.want ||
			slices.Contains(r.Found(), checker.Unavailable) != (c.want == checker.Invalid) {
			t.Errorf("%+v is %v with %v: %q\n%v", c, r.Verdict, r.Found(), r.Why, s.Nemesis)
		}
	}
}

// After an episode, a write needs a node that it has struck alone.
func TestRelyOnVictimOf(t *testing.T) {
	for fault, want := range map[string]string{
		"partition: [leader, rest]":  "partition: [[nodes of test-1, rest], one-follower]",
		"kill: all":                  "",
		"cut: leader<->one-follower": "",
	} {
		in := surveyed(t, `
name: store
cluster: {system: plain-memory, nodes: 3}
workload: {name: register}
`)
		d, err := in.newDraft(Lessons{Leader: Leadership{Leads: true, Failover: time.Second}}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		e, got := &episode{writer: d.writer(), recipe: "test"}, ""
		if rely := e.relyOnVictimOf(lasting(e.strike("%s", fault), time.Second), &Recipe{Name: "test"}); rely != nil {
			got = rely[0].Fault.String()
		}
		if got != want {
			t.Errorf("after %s comes %q, want %q", fault, got, want)
		}
	}
}
