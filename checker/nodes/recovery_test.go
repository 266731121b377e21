package nodes

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

// The run has waited in vain. The history decides whether the system is to blame.
func TestRecovery_Excuses(t *testing.T) {
	fault := func(kind string, effect history.Effect, healed time.Duration) history.FaultLife {
		return history.FaultLife{F: kind, ID: 1, Text: kind, Start: time.Second, Active: time.Second, End: 2 * time.Second,
			Healed: healed, Events: []history.Fault{{ID: 1, Effects: history.On([]string{"n2"}, effect)}}}
	}
	const over, logged = 2 * time.Second, history.LastLine + "no space left on device"
	for name, c := range map[string]struct {
		fault  history.FaultLife
		answer string
		excuse string
	}{
		"a kill":            {fault("kill", history.Down, over), "no leader", ""},
		"a slow clock":      {fault("clock", history.ClockWrong, over), "no leader", ""},
		"a wrong date":      {fault("wall-clock", history.ClockWrong, over), "no leader", "wall-clock may be the cause"},
		"damage":            {fault("damage-files", history.Damaged, over), "no leader", "damage-files may be the cause"},
		"a full disk":       {fault("full-disk", history.DiskFailed, over), "no leader", ""},
		"an old log line":   {fault("full-disk", history.DiskFailed, over), "no leader" + logged, ""},
		"an old I/O error":  {fault("broken-disk", history.DiskFailed, over), "input/output error", ""},
		"a broken machine":  {fault("kill", history.Down, over), "input/output error", "the workload or the machine"},
		"a full machine":    {fault("kill", history.Down, over), "no leader" + logged, "the workload or the machine"},
		"a command":         {fault("run", history.Commanded, over), "no leader", "run may be the cause"},
		"not proved gone":   {fault("pause", history.Paused, -1), "no leader", "pause may still be active"},
		"the store is full": {fault("kill", history.Down, over), "database space exceeded", "the workload or the machine"},
	} {
		_, words, _ := strings.Cut(c.answer, history.LastLine)
		h := &history.History{Header: history.Header{Nodes: []string{"n1", "n2", "n3"}},
			Faults:       []history.FaultLife{c.fault},
			NotRecovered: []history.Exit{{Text: "all writes fail: " + c.answer, Words: words, At: 3 * time.Minute}}}
		check, incidents := Recovery{}.Check(t.Context(), h), strings.Join(Exits{}.Incidents(h), "; ")
		want := checker.Unknown
		if c.excuse == "" {
			want = checker.Invalid
		}
		if check.Verdict != want || !strings.Contains(incidents, c.excuse) || c.excuse == "" && incidents != "" {
			t.Errorf("%s: %v with the incidents %q, want %v and %q", name, check.Verdict, incidents, want, c.excuse)
		}
	}
}

// A wrong clock or a command is no excuse once the system has served a write after it.
func TestRecovery_ExcusesExpire(t *testing.T) {
	for _, c := range []struct {
		effect  history.Effect
		written time.Duration
		want    checker.Verdict
	}{
		{history.ClockWrong, time.Second, checker.Unknown},
		{history.ClockWrong, 3 * time.Second, checker.Invalid},
		{history.Commanded, 3 * time.Second, checker.Unknown},
		{history.Commanded, 13 * time.Second, checker.Invalid},
		{history.Damaged, 13 * time.Second, checker.Unknown},
	} {
		h := &history.History{
			Faults: []history.FaultLife{{Text: "the fault", End: 2 * time.Second, Healed: 2 * time.Second,
				Events: []history.Fault{{Effects: history.On([]string{"n2"}, c.effect)}}}},
			Operations:   []history.Operation{{F: history.Write, Outcome: history.OK, CallTime: c.written}},
			NotRecovered: []history.Exit{{Text: "all writes fail", At: 3 * time.Minute}},
		}
		check := Recovery{}.Check(t.Context(), h)
		if check.Verdict != c.want || c.want == checker.Invalid &&
			!strings.Contains(check.Anomalies[0].Message, "Earlier: the fault") {
			t.Errorf("%+v: %+v", c, check)
		}
	}
}

// A slow disk cannot be the cause if the process started after it.
func TestExits_SlowDisk(t *testing.T) {
	fault := func(effect history.Effect, end time.Duration) history.FaultLife {
		return history.FaultLife{End: end, Healed: end,
			Events: []history.Fault{{Effects: history.On([]string{"n2"}, effect)}}}
	}
	for start, want := range map[time.Duration]checker.Verdict{1: checker.Valid, 3: checker.Invalid} {
		h := &history.History{Exits: []history.Exit{{Node: "n2", At: 4 * time.Second}},
			Faults: []history.FaultLife{fault(history.DiskSlow, 2*time.Second), fault(history.Down, start*time.Second)}}
		if got := (Exits{}).Check(t.Context(), h).Verdict; got != want {
			t.Errorf("started after %d s: %v, want %v", start, got, want)
		}
	}
	for _, effect := range []history.Effect{history.DiskSlow, history.ClockWrong} {
		h := &history.History{Exits: []history.Exit{{Node: "n2", At: time.Second}, {Node: "n2", At: 4 * time.Second}},
			Faults: []history.FaultLife{fault(effect, 2*time.Second)}}
		if got := (Exits{}).Check(t.Context(), h).Verdict; got != checker.Invalid {
			t.Errorf("%s: it exits again when the end of the run starts it: %v", effect, got)
		}
	}
}

func TestExits_SlowDiskAndLastWords(t *testing.T) {
	const abort = 6
	slow := history.FaultLife{End: time.Second, Healed: time.Second,
		Events: []history.Fault{{Effects: history.On([]string{"n2"}, history.DiskSlow)}}}
	for x, excused := range map[history.Exit]bool{
		{Words: "lost the leadership"}:                      true,
		{Words: "panic: disk stall detected"}:               true,
		{Words: "panic: commit timed out"}:                  true,
		{Words: "SIGABRT: abort"}:                           true,
		{Words: "compacting", Signal: abort}:                true,
		{Words: "panic: unexpected error during txn"}:       false,
		{Words: "panic: cannot install a change"}:           false,
		{Words: "fatal error: concurrent map writes"}:       false,
		{Words: "db: Assertion `n' failed.", Signal: abort}: false,
	} {
		x.Node = "n2"
		h := &history.History{Exits: []history.Exit{x}, Faults: []history.FaultLife{slow}}
		if got := (Exits{}).Check(t.Context(), h).Verdict; (got != checker.Invalid) != excused {
			t.Errorf("%q: %v", x.Words, got)
		}
	}
}

// A disk error excuses only the process that has met it.
func TestDiskError_Excuses(t *testing.T) {
	fault := func(effect history.Effect, start time.Duration) history.FaultLife {
		return history.FaultLife{Start: start, Active: start, End: start + time.Second, Healed: start + time.Second,
			Events: []history.Fault{{Effects: history.On([]string{"n2"}, effect)}}}
	}
	outlived := []history.FaultLife{fault(history.DiskError, time.Second)}
	restarted := []history.FaultLife{outlived[0], fault(history.Down, 3*time.Second)}
	for _, c := range []struct {
		faults  []history.FaultLife
		exit    history.Exit
		excused bool
	}{
		{outlived, history.Exit{Node: "n2", At: 5 * time.Second}, true},
		{outlived, history.Exit{Node: "n2", At: 5 * time.Second, Signal: 7}, true}, // a mapped file failed
		{outlived, history.Exit{Node: "n2", At: 5 * time.Second, Signal: 11}, false},
		{outlived, history.Exit{Node: "n2", At: 5 * time.Second, Words: "panic: runtime error: index out of"}, false},
		{outlived, history.Exit{Node: "n1", At: 5 * time.Second}, false},
		{outlived, history.Exit{Node: "n2", At: 15 * time.Second}, false},
		{restarted, history.Exit{Node: "n2", At: 5 * time.Second}, false},
	} {
		if why := excuseExit(&history.History{Faults: c.faults}, c.exit); (why != "") != c.excused {
			t.Errorf("%+v after %d faults: the excuse is %q", c.exit, len(c.faults), why)
		}
	}
	for machine, faults := range map[bool][]history.FaultLife{false: outlived, true: restarted} {
		exit := history.Exit{Node: "n2", At: time.Minute, Words: "panic: write log: input/output error"}
		if why := excuseExit(&history.History{Faults: faults}, exit); why == "" ||
			strings.Contains(why, "the machine") != machine {
			t.Errorf("an I/O error after %d faults has the excuse %q", len(faults), why)
		}
	}
	for want, faults := range map[checker.Verdict][]history.FaultLife{
		checker.Unknown: outlived, checker.Invalid: restarted,
	} {
		h := &history.History{Faults: faults, NotRecovered: []history.Exit{{Text: "all writes fail", At: time.Minute}}}
		if got := (Recovery{}).Check(t.Context(), h).Verdict; got != want {
			t.Errorf("no recovery after %d faults: %v, want %v", len(faults), got, want)
		}
	}
}
