package draw

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/run/internal/census"
)

// A call that was under way when the only node died seems to come during that kill.
func TestAtMoments_OneNode(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Set: []string{"cluster.nodes=1"}})
	l := Lessons{Moments: []Moment{{Call: "write db", Causes: []census.Cause{{Fault: "kill: one"}}}}}
	for n := 1; n <= 8; n++ {
		byRecipe(t, s, "at-moments", l, n).Nemesis.Each(func(outer *nemesis.Step) {
			for _, inner := range outer.Meanwhile {
				if inner.Until.Moment() != nil && outer.Fault.Kind() != "load" {
					t.Errorf("run %d waits for a call during %v", n, outer.Fault)
				}
			}
		})
	}
}

// Without the failed call, a run would wait in vain for the line that reports it.
func TestProvokers_DiskError(t *testing.T) {
	causes := []census.Cause{{Fault: "disk-error: {at: one}"}, {Fault: "disk-hang: {at: one}", Lasted: time.Second}}
	if got := Provokers(causes); len(got) > 0 {
		t.Errorf("a run would wait after %v", got)
	}
}

// A wait inside a shutdown begins when the node has exited, so its last lines would never come.
func TestProvokers_ShutdownAndMaintenance(t *testing.T) {
	got := Provokers([]census.Cause{{Fault: "shutdown: one"}, {Fault: "shutdown: one", Lasted: time.Second},
		{Fault: "maintain: {task: compact, at: leader}", Lasted: time.Second, Within: time.Second}})
	want := []census.Cause{{Fault: "kill: one", Lasted: time.Second},
		{Fault: "maintain: {task: compact}", Within: 2 * time.Second}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Each call of a compaction meets a crash, an error and a hang, each in its own recipe.
func TestAtEachCall(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte("{name: e, cluster: {system: etcd}}")})
	var l Lessons
	for _, call := range []string{"rename new", "unlink old"} {
		kind := census.Kind{Call: call, Causes: []census.Cause{{Fault: "maintain: {task: compact}"}}}
		l.Moments = append(l.Moments, Moment{Kind: kind}, Moment{Kind: kind, After: true})
	}
	for recipe, want := range map[string]string{
		"in-maintenance": "kill after rename, kill after unlink",
		"failing-calls":  "disk-error before rename, disk-error before unlink",
		"hanging-calls":  "slow-disk before rename, slow-disk before unlink",
	} {
		var got []string
		byRecipe(t, s, recipe, l, 1).Nemesis.Each(func(task *nemesis.Step) {
			if kindOf(*task).Name != "maintain" || len(task.Meanwhile) == 0 {
				return
			}
			m, effect := task.Meanwhile[0].Until.Moment(), kindOf(task.Meanwhile[1]).Effects()[0]
			if m.After != "" {
				got = append(got, effect+" after "+m.After)
			} else {
				got = append(got, effect+" before "+m.Before)
			}
		})
		if slices.Sort(got); strings.Join(got, ", ") != want {
			t.Errorf("%s strikes with %q, want %s", recipe, got, want)
		}
	}
}

// Each node makes snapshots with the same files, so the wait must be for the one that was away.
func TestHangingCalls_SlowReceiver(t *testing.T) {
	var l Lessons
	for _, call := range []string{"create snap/.touch", "rename snap/tmp*", "rename wal/*"} {
		kind := census.Kind{Call: call, Causes: []census.Cause{{Fault: "maintain: {task: compact}"}}}
		l.Moments = append(l.Moments, Moment{Kind: kind, After: true})
	}
	s := surveyOf(t, Base{Text: []byte("{name: e, cluster: {system: etcd, nodes: 3}}")})
	away := byRecipe(t, s, "hanging-calls", l, 1).Nemesis[0].Steps[1]
	i := slices.IndexFunc(away.Meanwhile, func(s step) bool { return s.End == away.Name })
	m, next := away.Meanwhile[i].Until.Moment(), kindOf(away.Meanwhile[i+1]).Name
	if m.Before != "rename" || m.Files != "snap/tmp*" || m.At[0] != nodesOf(away) || next != "disk-hang" {
		t.Errorf("after %v come %v", away, away.Meanwhile[i:])
	}
}
