package draw

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
)

func TestAimDiskErrors(t *testing.T) {
	s := surveyed(t, store, everything...)
	for _, c := range []struct {
		fsyncs, writes int // in two runs
		want           string
	}{
		{400, 6, "fsync"}, {4000, 80, "fsync"}, {6, 400, "write"}, {400, 400, "fsync write"}, {24, 24, "fsync write"},
	} {
		l := Lessons{Moments: []Moment{
			{Call: "fsync log", Count: c.fsyncs, Runs: 2},
			{Call: "write log", Count: c.writes, Runs: 2},
		}}
		for _, call := range []string{"fsync", "write"} {
			if got := writes(t, s, "refused-write", l, "call: "+call); got != strings.Contains(c.want, call) {
				t.Errorf("%+v: a disk error strikes %s: %v", c, call, got)
			}
		}
	}
}

// A system that writes to mapped files and never syncs them makes no call that could fail.
func TestDiskErrors_WithoutCalls(t *testing.T) {
	s := surveyed(t, store, everything...)
	for runs, quiet := range map[int]bool{1: false, 2: true} {
		l := Lessons{Moments: []Moment{{Call: "write LOCK", Count: 3 * runs, Runs: runs}}}
		if _, err := tryRecipe(t, s, "refused-write", l, 1); errors.Is(err, ErrUnfit) != quiet {
			t.Errorf("after %d runs without a frequent call: %v", runs, err)
		}
	}
}

// A snapshot takes more writes than a mapped log has fsyncs, but it comes too seldom for a step.
func TestDiskErrors_NotAtBursts(t *testing.T) {
	s := surveyed(t, store, everything...)
	for calm, steady := range map[int]bool{1: false, 8: true} {
		l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second}, Moments: []Moment{
			{Call: "fsync log", Count: 9000, Runs: 9, Calm: 9, After: true},
			{Call: "write state", Count: 90000, Runs: 9, Calm: calm, After: true},
		}}
		for _, recipe := range []string{"refused-write", "skipped-entries"} {
			if !writes(t, s, recipe, l, "call: fsync") || writes(t, s, recipe, l, "call: write") != steady {
				t.Errorf("%s aims wrongly if %d of 9 runs show the write before any fault", recipe, calm)
			}
		}
	}
}

func TestWithRestarts(t *testing.T) {
	d, err := surveyed(t, store, everything...).newDraft(Lessons{Turns: make(Turns)}, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	w := d.writer()
	for given, want := range map[string]string{
		"leader written recovered":      "disk-error written kill written recovered",
		"followers written recovered":   "disk-error kill written recovered",
		"leader one written":            "disk-error disk-error kill kill written",
		"leader failover":               "disk-error kill written pause",
		"all blackout written":          "disk-error kill written",
		"all":                           "disk-error kill",
		"written failover blackout all": "written pause kill disk-error kill",
	} {
		e, list := &episode{writer: w, recipe: "test"}, steps(nil)
		for _, word := range strings.Fields(given) {
			switch word {
			case "written":
				list = join(list, e.untilWritten())
			case "recovered":
				list = join(list, e.untilRecovered())
			case "failover":
				list = join(list, during(e.strike("pause: leader"), e.untilReplaced()))
			case "blackout":
				list = join(list, lasting(e.strike("kill: all"), crashTime))
			default:
				list = append(list, e.strike("disk-error: {at: %s}", word))
			}
		}
		var got []string
		for _, s := range e.withRestarts(list) {
			if s.Fault != nil {
				got = append(got, s.Fault.Kind())
			} else if s.Until == nemesis.UntilWritten {
				got = append(got, "written")
			} else {
				got = append(got, "recovered")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s became %q, want %q", given, got, want)
		}
	}
}

// Each busy file has errors at both kinds of nodes, and the leader fails before these restart.
func TestSkippedEntries(t *testing.T) {
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: 400 * time.Millisecond}}
	for call, count := range map[string]int{"write log": 9000, "write state": 800, "write snap": 90, "unlink a": 900} {
		l.Moments = append(l.Moments, Moment{Call: call, Count: count, Runs: 2, After: true})
	}
	var got []string
	steps := byRecipe(t, surveyed(t, store, everything...), "skipped-entries", l, 1).Nemesis[0].Steps
	for i, s := range steps {
		if f, errs := s.Fault.(*nemesis.DiskError); errs {
			got = append(got, fmt.Sprint(f.Files, " ", *s.Selectors()[0], ", then ", steps[i+1].Fault))
		}
	}
	want := []string{"log followers, then kill: leader", "log leader, then kill: leader",
		"state followers, then kill: leader", "state leader, then kill: leader"}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the errors are %q, want %q", got, want)
	}
}
