package draw

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
)

// A correct store passes each theme, even if it does not say who leads and only the leader serves.
func TestThemes_Valid(t *testing.T) {
	testenv.Need(t, "slow", nil)
	s := inMemory(t, "plain-memory", "leader-only")
	themes := []string{"large-values", "restart-under-partition", "each-leads", "paused-leader", "long-outage"}
	for _, theme := range themes {
		one := byRecipe(t, s, theme, Lessons{}, 1)
		if r, _ := runInMemory(t, one); r.Verdict != checker.Valid {
			t.Errorf("%s is %v: %q\n%v", theme, r.Verdict, r.Why, one.Nemesis)
		}
	}
}

// Each node answers a read of the first key that was written once.
func TestThemes_EachLeads(t *testing.T) {
	testenv.Need(t, "slow", nil)
	_, h := runInMemory(t, byRecipe(t, inMemory(t, "plain-memory", "leader-only"), "each-leads", Lessons{}, 1))
	readers := make(map[string]bool)
	for _, op := range h.Operations {
		if op.F == history.Read && op.Key == "once1" && op.Outcome == history.OK {
			readers[op.Node] = true
		}
	}
	if len(readers) != 3 {
		t.Errorf("only %v served the key", readers)
	}
}

// While a node reads all keys, clients add none. On a slow system each turn would take longer.
func TestThemes_EachLeadsAtRest(t *testing.T) {
	one := byRecipe(t, surveyed(t, store), "each-leads", Lessons{}, 1)
	resting := 0
	one.Nemesis.Each(func(step *nemesis.Step) {
		if kindOf(*step).Name == "load" && len(step.Meanwhile) > 0 && step.Meanwhile[0].Ask != nil {
			resting++
		}
	})
	if resting != len(one.Nodes()) {
		t.Errorf("%d reads of all keys have idle clients:\n%v", resting, one.Nemesis)
	}
}

// The themes find what they are for, and every run sees a store that refuses writes for good.
func TestThemes_Find(t *testing.T) {
	for _, c := range []struct {
		recipe, system, defects, found string
	}{
		{"each-leads", "plain-memory", "leader-only, deposed-skips", checker.StaleRead},
		{"paused-leader", "memory", "stale-reads", checker.StaleRead},
		{"episodes", "plain-memory", "wedged", checker.NoRecovery},
	} {
		finds := func(n int) bool { // random episodes may miss the leader
			r, _ := runInMemory(t, byRecipe(t, inMemory(t, c.system, c.defects), c.recipe, Lessons{}, n))
			return slices.Contains(r.Found(), c.found)
		}
		if !slices.ContainsFunc([]int{1, 2, 3, 4, 5}, finds) {
			t.Errorf("five runs of %s with %s do not find %s", c.recipe, c.defects, c.found)
		}
	}
}

// One run shows a follower that sends a write again, although the workload has only registers.
func TestThemes_LoneForward(t *testing.T) {
	for defect, want := range map[string]checker.Verdict{"forwards-again": checker.Invalid, "": checker.Valid} {
		in := surveyOf(t, Base{Without: allBut("kill", "load", "one-way"), Set: []string{"timeouts.election=300ms"},
			Text: inMemory(t, "memory", defect).Text})
		r, _ := runInMemory(t, byRecipe(t, in, "lone-forward", Lessons{}, 1))
		if r.Verdict != want || slices.Contains(r.Found(), checker.DuplicateApply) != (want == checker.Invalid) {
			t.Errorf("with the defects [%s], the run is %v with %v: %q", defect, r.Verdict, r.Found(), r.Why)
		}
	}
}

// Without a command for the leader, a node that follows no more shows when the others need it. Only
// a system that elects leaders may be blamed for that.
func TestThemes_EachFollows(t *testing.T) {
	testenv.Need(t, "slow", nil)
	for _, c := range []struct {
		defect, timeouts string
		want             checker.Verdict
	}{
		{"deposed-astray", "{election: 300ms}", checker.Invalid},
		{"no-failover", "{}", checker.Valid},
	} {
		in := inMemory(t, "plain-memory", "leader-only, "+c.defect, "timeouts="+c.timeouts)
		s := byRecipe(t, in, "each-leads", Lessons{}, 1)
		if r, _ := runInMemory(t, s); r.Verdict != c.want ||
			slices.Contains(r.Found(), checker.Unavailable) != (c.want == checker.Invalid) {
			t.Errorf("%s is %v with %v: %q\n%v", c.defect, r.Verdict, r.Found(), r.Why, s.Nemesis)
		}
	}
}

// Faults last about as long as the time-outs that a scenario names, and clients outwait them.
func TestDraw_Timeouts(t *testing.T) {
	s := surveyed(t, "name: store\nworkload: {timeout: 1s}\ntimeouts: {election: 8s, slowest: 50s}")
	one, span := byRecipe(t, s, "long-outage", Lessons{}, 1), time.Duration(0)
	one.Nemesis.Each(func(step *nemesis.Step) {
		if step.Fault != nil {
			span = max(span, step.For)
		}
	})
	if span <= 50*time.Second || one.Workload.Timeout <= span {
		t.Errorf("the outage lasts %v, and clients wait %v", span, one.Workload.Timeout)
	}
	if factor := rarerIfOutageIsLong(newWriter(t, s, 1)); factor != 0.5 {
		t.Errorf("such an outage comes %v times as often as one of 30 s", factor)
	}
}

// Themes change the workload, and the system must recover from them.
func TestThemes_Settings(t *testing.T) {
	s := surveyed(t, store)
	for theme, mark := range map[string]string{
		"large-values": "largest-value", "torn-writes": "largest-value: 61440", "many-writes": "load: 2",
		"refused-write": "write-once: 20%",
	} {
		one := byRecipe(t, s, theme, Lessons{}, 1)
		if text, err := one.Encode(); err != nil || !strings.Contains(string(text), mark) ||
			!slices.Contains(one.Checks, "recovery") {
			t.Errorf("%s lacks %q or the check recovery: %v\n%s", theme, mark, err, text)
		}
	}
}

// One node crashes at each of its first fsyncs, and only in ways that the hunt may use.
func TestRecoveries(t *testing.T) {
	space := surveyed(t, store)
	for _, without := range [][]string{nil, {"power-loss", "torn-power-loss"}} {
		s := byRecipe(t, space, "recoveries", Lessons{Without: without}, 1)
		var all string
		s.Nemesis.Each(func(step *nemesis.Step) { all += step.String() + "; " })
		if !regexp.MustCompile(`load.*after: rename, hit: 3,.*fsync, hit: 1,.*hit: 6,`).MatchString(all) ||
			strings.Contains(all, "power-loss") != (without == nil) {
			t.Errorf("without %v, the steps are %s", without, all)
		}
	}
}

// Only the leader serves, so a node that has skipped entries shows that only when it leads.
func TestInspect(t *testing.T) {
	for _, inspects := range []bool{true, false} {
		in := inMemory(t, "memory", "leader-only, deposed-skips", "timeouts.election=300ms", "checks=[linearizable]",
			"workload.write-once=50%")
		e := &episode{writer: newWriter(t, in, 1), recipe: "test", victims: "n1"}
		all := join(lasting(e.strike("partition: [n1, rest]"), 2*time.Second), e.recovery(1))
		if inspects {
			all = join(all, e.inspect())
		}
		s, err := e.accept(all)
		if err != nil {
			t.Fatal(err)
		}
		if r, _ := runInMemory(t, s); slices.Contains(r.Found(), checker.StaleRead) != inspects {
			t.Errorf("the run is %v with %v: %q\n%v", r.Verdict, r.Found(), r.Why, s.Nemesis)
		}
	}
}

// A coordinator beside three replicas rules out no theme for replicas, and is not taken for one.
func TestThemes_Coordinator(t *testing.T) {
	s := surveyed(t, `
name: coordinated
cluster: {binary: /bin/sh, nodes: 4, ports: [client], clients-at: [n2, n3, n4], data-at: [[n1], [n2, n3, n4]]}
client: {driver: redis}
`)
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second}}
	missing := map[string]bool{"paused-leader": true, "each-leads": true, "halfway": true}
	for _, one := range firstRuns(t, s, l, 80) {
		if missing[one.Recipe.Name] {
			one.Nemesis.Each(func(step *step) {
				if step.Names("n1") && recipeOf(*step) == one.Recipe.Name {
					t.Errorf("%s strikes the coordinator: %v", one.Recipe.Name, step)
				}
			})
		}
		delete(missing, one.Recipe.Name)
	}
	if len(missing) > 0 {
		t.Errorf("these themes have had no run: %v", missing)
	}
}

// The node crashes at the rename of a snapshot, for which only its source has compacted its log.
func TestHalfway_Snapshot(t *testing.T) {
	s := surveyed(t, "name: etcd\ncluster: {system: etcd, nodes: 3}")
	calls := someCalls()
	calls = append(calls, Moment{Call: "rename snap/*.tmp", Causes: calls[0].Causes, After: true})
	var compacted []string
	crashes := 0
	byRecipe(t, s, "halfway", Lessons{Moments: calls}, 1).Nemesis.Each(func(step *nemesis.Step) {
		if task, is := step.Fault.(*nemesis.Maintain); is {
			compacted = append(compacted, string(task.At[0]))
		} else if m := step.Until.Moment(); m != nil && m.After == "rename" && m.Files == "snap/*.tmp" {
			crashes++
			source := compacted[len(compacted)-1]
			if len(compacted) != 2*crashes || !strings.HasPrefix(source, "n") || source == string(m.At[0]) {
				t.Errorf("%v crashes after maintenance at %v", m.At, compacted)
			}
		}
	})
	if crashes != 2 {
		t.Errorf("%d crashes wait for the snapshot", crashes)
	}
}
