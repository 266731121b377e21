package causes

import (
	"slices"
	"strings"
	"testing"
)

func TestExplains(t *testing.T) {
	for _, c := range []struct {
		known, needs, anomaly, has string
		want                       bool
	}{
		{"stale-read", "kill", "G-single", "kill delay", true},
		{"stale-read", "kill", "G-single", "partition", false},
		{"stale-read", "kill", "G-single", "", false},
		{"stale-read", "kill", "lost-write", "kill", false},
		{"G1a", "workload.aborts", "dirty-read", "partition workload.aborts", true},
		{"G-single", "", "stale-read", "partition", false},
		{"G1a", "workload.aborts", "dirty-read", "partition", false},
		{"duplicate-apply", "partition workload.retry", "duplicate-apply", "kill workload.retry", true},
		{"duplicate-apply", "partition workload.retry", "duplicate-apply", "partition", false},
		{"duplicate-apply", "cluster.options.reads workload.retry", "duplicate-apply", "workload.retry", true},
		{"lost-write", "power-loss workload.largest-value", "lost-write", "broken-disk workload.largest-value", false},
		{"stale-read", "partition cluster.options.reads", "stale-read", "kill cluster.options.reads", false},
	} {
		own := []string{c.known}
		f := &Finding{Anomalies: own, Shows: own, Needs: strings.Fields(c.needs), Stage: 1}
		if f.Explains(c.anomaly, nil, strings.Fields(c.has)) != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

// A power loss also shows what a kill shows. That does not make them one cause.
func TestSame(t *testing.T) {
	stale := []string{"stale-read"}
	known := Finding{Anomalies: stale, Shows: stale, Needs: []string{"kill"}, Stage: 1}
	f := Finding{Anomalies: []string{"lost-write"}, Shows: []string{"lost-write", "stale-read"}}
	both := Findings{All: []Finding{known, f}}
	if both.Same(1, Effects("kill")) != 0 {
		t.Error("two anomalies of one kill are two findings")
	}
	if both.Same(1, Effects("power-loss")) >= 0 {
		t.Error("a finding that needs a power loss is part of one that needs a kill")
	}
}

func TestSame_LossStays(t *testing.T) {
	early := []string{"reordered"}
	both := Findings{All: []Finding{{Anomalies: early, Shows: early, Needs: []string{"kill"}, Stage: 1},
		{Anomalies: []string{"lost-write"}, Shows: []string{"lost-write", "stale-read", "reordered"}}}}
	if both.Same(1, Effects("kill")) >= 0 {
		t.Error("a loss is part of a finding that loses no acknowledged write")
	}
}

// Only after a disk error does a process go on writing, behind what has failed.
func TestSame_DiskError(t *testing.T) {
	loss := []string{"lost-write"}
	for _, c := range []struct {
		known, other []string
		same         bool
	}{
		{Effects("broken-disk"), Effects("full-disk"), true},
		{Effects("broken-disk"), Effects("disk-error", "kill"), false},
		{Effects("disk-error", "kill"), Effects("broken-disk"), false},
	} {
		both := Findings{All: []Finding{{Anomalies: loss, Shows: loss, Needs: c.known, Stage: 1},
			{Anomalies: loss, Shows: loss}}}
		if (both.Same(1, c.other) == 0) != c.same {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

// A finding that needs little does not get a run with more, until such a run has shrunk to it.
func TestCause_HarsherFault(t *testing.T) {
	for _, c := range []struct {
		needs, shrunk, run string
		want               bool
	}{
		{"", "", "", true},
		{"", "", "pause", false},
		{"", "kill", "pause", true},
		{"", "kill", "power-loss", false},
		{"", "power-loss", "power-loss", true},
		{"kill", "kill", "kill pause", true},
		{"kill", "kill", "power-loss", false},
		{"kill", "power-loss", "torn-power-loss", true},
	} {
		own, effects := []string{"lost-write"}, func(kinds string) []string { return Effects(strings.Fields(kinds)...) }
		fs := Findings{
			All:  []Finding{{Anomalies: own, Shows: own, Needs: effects(c.needs), Runs: []int{1}, Stage: 1}},
			Seen: func(int) *Sighting { return &Sighting{Has: effects(c.shrunk), Fixed: true} },
		}
		if got := fs.Cause(own[0], &Sighting{Anomalies: own, Has: effects(c.run)}) == 0; got != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

func TestConsequences(t *testing.T) {
	for _, c := range []struct {
		known, fault, other string
		follows             bool
	}{
		{"lost-write", "partition", "stale-read", true},
		{"lost-write", "power-loss", "stuck-follower", true},
		{"lost-write", "kill", "stuck-follower", false},
		{"lost-write", "power-loss", "crashed-node", false},
		{"stale-read", "power-loss", "lost-write", false},
	} {
		if slices.Contains(Consequences([]string{c.known}, Effects(c.fault)), c.other) != c.follows {
			t.Errorf("%+v does not hold", c)
		}
	}
}

// A system that is stuck in silence neither hides one that repeats an error, nor hides behind it.
func TestCause_Stuck(t *testing.T) {
	stuck := func(errors string) *Sighting {
		return &Sighting{Anomalies: []string{"no-recovery"}, Has: []string{"kill"}, Repeats: strings.Fields(errors)}
	}
	for _, c := range []struct {
		first, later string
		same         bool
	}{
		{"", "", true},
		{"corrupt refused", "corrupt", true},
		{"corrupt", "leaderless", false},
		{"", "corrupt", false},
		{"corrupt", "", false},
	} {
		first := stuck(c.first)
		fs := Findings{All: []Finding{{Anomalies: first.Anomalies, Has: first.Has, Runs: []int{1}}},
			Seen: func(int) *Sighting { return first }}
		if got := fs.Cause("no-recovery", stuck(c.later)) == 0; got != c.same {
			t.Errorf("the errors [%s] and [%s] have the same cause: %t, want %t", c.first, c.later, got, c.same)
		}
	}
}

// A system that a kill leaves stuck explains a run with a power loss only by an error of its own.
func TestCause_StuckAfterHarsherFault(t *testing.T) {
	stuck, kill, power := []string{"no-recovery"}, []string{"kill"}, []string{"kill", "power-loss"}
	first := &Sighting{Anomalies: stuck, Has: kill, Repeats: []string{"bad marker", "no leader"}, Fixed: true}
	usual := []string{"refused", "read: no leader"}
	for name, c := range map[string]struct {
		repeats, has, harmless []string
		same                   bool
	}{
		"its error":              {[]string{"bad marker", "rpc: bad marker", "refused"}, power, usual, true},
		"a harmless error":       {[]string{"no leader"}, power, usual, false},
		"a further error":        {[]string{"bad marker", "bad checksum"}, power, usual, false},
		"no valid run yet":       {[]string{"bad marker"}, power, nil, false},
		"its error, but no kill": {[]string{"bad marker"}, []string{"partition"}, usual, false},
	} {
		fs := Findings{All: []Finding{{Anomalies: stuck, Shows: stuck, Needs: kill, Runs: []int{1}, Stage: 2}},
			Seen: func(int) *Sighting { return first }, Harmless: c.harmless}
		if got := fs.Cause(stuck[0], &Sighting{Anomalies: stuck, Has: c.has, Repeats: c.repeats}) == 0; got != c.same {
			t.Errorf("%s: the finding explains the run: %t", name, got)
		}
	}
}

// What shows at full speed mostly shows at any speed, and so under every fault.
func TestFits_OnlyLoad(t *testing.T) {
	for has, want := range map[string]bool{"load": true, "load kill": false, "slow-disk": false} {
		if got := (Finding{Has: strings.Fields(has)}).Fits([]string{"partition"}); got != want {
			t.Errorf("a new finding with %s fits a partition: %t", has, got)
		}
	}
}

// A full window and a stuck election may need the same faults.
func TestCause_LargeValues(t *testing.T) {
	outage, has := []string{"unavailable"}, []string{"kill", "partition"}
	small, large := &Sighting{Anomalies: outage, Has: has}, &Sighting{Anomalies: outage, Has: has, LongOutage: true}
	fs := Findings{All: []Finding{{Anomalies: outage, Has: has, Runs: []int{1}}},
		Seen: func(int) *Sighting { return small }}
	if fs.Cause(outage[0], small) != 0 || fs.Cause(outage[0], large) >= 0 {
		t.Error("a new finding must explain only the outage with its own values")
	}
	fs.All[0].Stage, fs.All[0].Shows, fs.All[0].Needs = 1, outage, has
	if fs.Cause(outage[0], large) != 0 {
		t.Error("a finding that is known to need no large values must explain both")
	}
}

// Both bugs show in each run without a fault, and each needs its own finding.
func TestSame_CrashBesideStaleRead(t *testing.T) {
	both, words := []string{"crashed-node", "stale-read"}, []string{"panic: no peer"}
	for _, needs := range [][]string{nil, {"kill"}} {
		crash := Finding{Anomalies: both, Shows: both, LastWords: words, Needs: needs, Stage: 1}
		stale := crash
		stale.Anomalies = []string{"stale-read", "crashed-node"}
		for i := range 2 {
			if same := (Findings{All: []Finding{crash, stale}}).Same(i, needs) >= 0; same != (needs != nil) {
				t.Errorf("with the faults %v, finding %d has the cause of the other: %v", needs, i, same)
			}
		}
	}
}
