package judge

import (
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

func TestShowCauses(t *testing.T) {
	const s = time.Second
	id := 0
	fault := func(kind string, from, to time.Duration, f history.Fault) history.FaultLife {
		id++
		return history.FaultLife{F: kind, ID: id, Start: from, Active: from, End: to, Healed: to, Events: []history.Fault{f}}
	}
	cut := func(from, to time.Duration) history.FaultLife {
		return fault("partition", from, to, history.Fault{What: "n1 | n2 n3", Groups: [][]string{{"n1"}, {"n2", "n3"}}})
	}
	kill := func(node string, from, to time.Duration) history.FaultLife {
		return fault("kill", from, to, history.Fault{Nodes: []string{node}})
	}
	role := func(at time.Duration, node, role string) history.Event {
		return history.Event{Time: int64(at), Node: node, Value: history.Encode(history.Role{Role: role})}
	}
	start := []history.Event{role(0, "n1", "leader"), role(0, "n2", "follower")}
	for name, c := range map[string]struct {
		faults []history.FaultLife
		roles  []history.Event
		want   string
	}{
		"nothing":       {},
		"a later fault": {faults: []history.FaultLife{cut(30*s, 31*s)}},
		"a cut that is over at the read": {[]history.FaultLife{kill("n3", s, 2*s), cut(8*s, 12*s)},
			[]history.Event{role(9230*time.Millisecond, "n2", "leader"), role(25*s, "n3", "leader")},
			" Earlier: partition n1 | n2 n3 lasted from 8.000 s to 12.000 s; n2 became leader at about 9.2 s."},
		"a leader that was only silent": {[]history.FaultLife{cut(8*s, -1)},
			[]history.Event{role(9*s, "n1", "down"), role(12*s, "n1", "leader")},
			" Earlier: partition n1 | n2 n3 began at 8.000 s; n1 answered as leader again at about 12.0 s."},
		"a cut that goes on": {faults: []history.FaultLife{cut(8*s, -1)},
			want: " Earlier: partition n1 | n2 n3 began at 8.000 s."},
		"a cut during the read": {faults: []history.FaultLife{cut(21*s, -1)},
			want: " Before its answer at 22.000 s: partition n1 | n2 n3 began at 21.000 s."},
		"a node that another fault keeps down": {faults: []history.FaultLife{kill("n1", 11*s, 30*s), kill("n1", 12*s, 13*s)},
			want: " Earlier: n1 was killed at 11.000 s; n1 was killed at 12.000 s."},
		"the node that answered comes first": {
			faults: []history.FaultLife{kill("n2", 11*s, -1), kill("n3", 12*s, -1), kill("n4", 13*s, -1),
				kill("n1", 18*s, 19*s)},
			want: " Earlier: n2 was killed at 11.000 s; n3 was killed at 12.000 s; n1 was killed at 18.000 s and " +
				"restarted at 19.000 s; 1 more fault struck."},
	} {
		h := &history.History{Faults: c.faults, Roles: append(start, c.roles...), Operations: []history.Operation{
			{Call: 0, F: history.Write}, {Call: 2, F: history.Write, CallTime: 10 * s},
			{Call: 4, F: history.Read, Node: "n1", CallTime: 20 * s, ReturnTime: 22 * s},
		}}
		if got := showCauses(h, checker.Anomaly{Ops: []int64{0, 2, 4}, Focus: 4}); got != c.want {
			t.Errorf("%s:\ngot  %q\nwant %q", name, got, c.want)
		}
	}
}

// A hunt repeats the first cause alone, so a wrong one costs it minutes.
func TestCauses_LostWrite(t *testing.T) {
	const s = time.Second
	outage := func(id int, at time.Duration, nodes ...string) history.FaultLife {
		return history.FaultLife{F: "power-loss", ID: id, Start: at, Active: at, End: at + s, Healed: at + s,
			Events: []history.Fault{{Nodes: nodes}}}
	}
	for name, c := range map[string]struct {
		first, second history.FaultLife
		want          int
	}{
		"all nodes after one":            {outage(1, 2*s, "n1"), outage(2, 5*s, "n1", "n2", "n3"), 2},
		"one node right at the write":    {outage(1, s+s/100, "n1"), outage(2, 5*s, "n1", "n2", "n3"), 1},
		"one node that was down already": {outage(1, -s/100, "n3"), outage(2, 5*s, "n1", "n2", "n3"), 2},
		"one node twice":                 {outage(1, 2*s, "n1"), outage(2, 5*s, "n2"), 1},
		"a majority twice":               {outage(1, 2*s, "n1", "n3"), outage(2, 5*s, "n1", "n2", "n3"), 1},
	} {
		h := &history.History{Faults: []history.FaultLife{c.first, c.second}, Operations: []history.Operation{
			{Call: 0, F: history.Write, Node: "n1", ReturnTime: s}, {Call: 2, F: history.Read, Node: "n2", CallTime: 9 * s},
		}}
		h.Header.Nodes = []string{"n1", "n2", "n3"}
		got := Causes(h, checker.Anomaly{Name: checker.LostWrite, Ops: []int64{0, 2}, Focus: 2})
		if got[0].ID != c.want {
			t.Errorf("%s: the likeliest cause is fault %d, want %d", name, got[0].ID, c.want)
		}
	}
}
