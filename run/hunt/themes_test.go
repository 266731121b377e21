package hunt

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
	"schism/run"
	"schism/run/hunt/internal/causes"
	"schism/run/internal/memory"
	"schism/scenario"
)

// The first run with each theme.
const (
	largeValuesRun = groupSize * (iota + 1)
	maintenanceRun
	eachLeadsRun
	pausedLeaderRun
	longOutageRun
	manyWritesRun
	tornWritesRun
	diskErrorsRun
)

// drawnInMemory returns the nth run of a hunt on a store in memory, which has only get and put.
func drawnInMemory(t *testing.T, n int, system, defects string, set ...string) *scenario.Scenario {
	t.Helper()
	s := surveyed(t, fmt.Sprintf(`
name: store
cluster: {system: %s, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {read: 1, write: 1}, clients: 6, rate: 20/s, timeout: 1s}
`, system, defects), set...)
	s.ofDisks = nil
	s.kinds = slices.DeleteFunc(s.kinds, func(k nemesis.Kind) bool {
		return !slices.Contains([]string{"kill", "partition", "pause", "rolling-restart"}, k.Name)
	})
	one, err := s.draw(1, n)
	if err != nil {
		t.Fatal(err)
	}
	return one
}

func runInMemory(t *testing.T, s *scenario.Scenario) (r *checker.Result, h *history.History) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		o := run.Options{Runtime: "process", Start: memory.Start, Binary: "unused", Out: filepath.Join(t.TempDir(), "run")}
		outcome, err := run.Run(t.Context(), s, o)
		if err == nil {
			r = outcome.Result
			h, err = history.Load(outcome.Dir.History())
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	return r, h
}

// A correct store passes each theme, even if it does not say who leads and only the leader serves.
func TestThemes_Valid(t *testing.T) {
	testenv.Need(t, "slow", nil)
	for n, mark := range map[int]string{
		largeValuesRun: "nodes of b1", maintenanceRun: "rolling-restart", eachLeadsRun: "every-key",
		pausedLeaderRun: "background", longOutageRun: "for: 3",
	} {
		s := drawnInMemory(t, n, "plain-memory", "leader-only")
		if text, err := s.Encode(); err != nil || !strings.Contains(string(text), mark) {
			t.Fatalf("run %d lacks %q: %v\n%s", n, mark, err, text)
		}
		if r, _ := runInMemory(t, s); r.Verdict != checker.Valid {
			t.Errorf("run %d is %v: %q\n%v", n, r.Verdict, r.Why, s.Nemesis)
		}
	}
}

// Each node answers a read of the first key that was written once.
func TestThemes_EachLeads(t *testing.T) {
	testenv.Need(t, "slow", nil)
	_, h := runInMemory(t, drawnInMemory(t, eachLeadsRun, "plain-memory", "leader-only"))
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
	one, err := surveyed(t, store).draw(1, eachLeadsRun)
	if err != nil {
		t.Fatal(err)
	}
	resting := 0
	one.Nemesis.Each(func(step *nemesis.Step) {
		if step.Fault != nil && step.Fault.Kind() == "load" && step.Meanwhile[0].Ask != nil {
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
		n                      int
		system, defects, found string
	}{
		{eachLeadsRun, "plain-memory", "leader-only, deposed-skips", checker.StaleRead},
		{pausedLeaderRun, "memory", "stale-reads", checker.StaleRead},
		{1, "plain-memory", "wedged", checker.NoRecovery},
	} {
		finds := func(round int) bool { // random episodes may miss the leader
			r, _ := runInMemory(t, drawnInMemory(t, c.n+round*groupSize*len(themes), c.system, c.defects))
			return slices.Contains(r.Found(), c.found)
		}
		if !slices.ContainsFunc([]int{0, 1, 2, 3, 4}, finds) {
			t.Errorf("five runs like run %d with %s do not find %s", c.n, c.defects, c.found)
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
		s := drawnInMemory(t, eachLeadsRun, "plain-memory", "leader-only, "+c.defect, "timeouts="+c.timeouts)
		if r, _ := runInMemory(t, s); r.Verdict != c.want ||
			slices.Contains(r.Found(), checker.Unavailable) != (c.want == checker.Invalid) {
			t.Errorf("%s is %v with %v: %q\n%v", c.defect, r.Verdict, r.Found(), r.Why, s.Nemesis)
		}
	}
}

// Faults last about as long as the time-outs that a scenario names, and clients outwait them.
func TestDraw_Timeouts(t *testing.T) {
	s := surveyed(t, "name: store\nworkload: {timeout: 1s}\ntimeouts: {election: 8s, slowest: 50s}")
	longest := func(n int) (span, timeout time.Duration) {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		one.Nemesis.Each(func(step *nemesis.Step) {
			if step.Fault != nil {
				span = max(span, step.For)
			}
		})
		if at := one.Nemesis[0].At; at != 8*time.Second {
			t.Errorf("run %d begins its faults at %v, want one election time-out", n, at)
		}
		return span, one.Workload.Timeout
	}
	if span, timeout := longest(longOutageRun); span <= 50*time.Second || timeout <= span {
		t.Errorf("the outage lasts %v, and clients wait %v", span, timeout)
	}
	if span, _ := longest(longOutageRun + groupSize*len(themes)); span > 50*time.Second {
		t.Errorf("the next round has an outage of %v too, although the time-out is slow", span)
	}
}

// The bundled store can have large values, many keys, and a transfer that fails.
func TestDraw_Themes(t *testing.T) {
	s := surveyed(t, store)
	for n, mark := range map[int]string{
		largeValuesRun: "largest-value", maintenanceRun: "transfer: nodes of", manyWritesRun: "load: 2",
	} {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		if text, err := one.Encode(); err != nil || !strings.Contains(string(text), mark) {
			t.Errorf("run %d lacks %q: %v\n%s", n, mark, err, text)
		}
	}
}

// Records span pages when the power fails, unless the hunt is to leave that fault out.
func TestDraw_TornWrites(t *testing.T) {
	s := surveyed(t, store)
	if len(s.ofDisks) == 0 {
		testenv.Need(t, "fuse", errors.New("this machine has no disks that can fail"))
	}
	for _, without := range [][]string{nil, {"power-loss", "torn-power-loss"}} {
		one, err := s.drawWith(lessons{without: without}, 1, tornWritesRun)
		if err != nil {
			t.Fatal(err)
		}
		torn, large := slices.Contains(faults(one), "torn-power-loss"), one.Workload.LargestValue > 4096
		if want := without == nil; torn != want || large != want {
			t.Errorf("without %v: %v, with values of up to %v", without, faults(one), one.Workload.LargestValue)
		}
	}
}

// Each round of themes has both errors of disks, and a system must recover from them.
func TestDraw_DiskErrors(t *testing.T) {
	s := surveyed(t, store)
	if len(s.ofDisks) == 0 {
		testenv.Need(t, "fuse", errors.New("this machine has no disks that can fail"))
	}
	one, err := s.draw(1, diskErrorsRun)
	if err != nil {
		t.Fatal(err)
	}
	if !causes.Subset([]string{"broken-disk", "full-disk"}, faults(one)) || !slices.Contains(one.Checks, "recovery") {
		t.Errorf("it has the faults %v and the checks %v", faults(one), one.Checks)
	}
}
