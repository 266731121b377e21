package judge

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/nodes"
	"schism/history"
)

func TestExits(t *testing.T) {
	const panicked = "panic: tocommit(12) is out of range [lastIndex(9)]"
	life := func(from, to time.Duration, effect history.Effect, nodes ...string) history.FaultLife {
		from, to = from*time.Second, to*time.Second
		return history.FaultLife{F: "fault", ID: 1, Start: from, Active: from, End: to, Healed: to, Text: "the fault",
			Events: []history.Fault{{ID: 1, Nodes: nodes, Effects: history.On(nodes, effect)}}}
	}
	halfDone := life(1, 2, history.PowerLost, "n1")
	halfDone.Active = -1
	unused := halfDone
	unused.Proof = []string{"could not be applied: n1: the node has written nothing to its disk"}
	for _, c := range []struct {
		name    string
		exit    history.Exit
		fault   history.FaultLife
		allowed []string
		want    checker.Verdict
		says    string // in the anomaly or the incident
	}{
		{"panic", history.Exit{Words: panicked}, history.FaultLife{}, nil, checker.Invalid,
			"n1 exited: " + panicked},
		{"segmentation fault", history.Exit{Signal: 11}, history.FaultLife{}, nil, checker.Invalid, "n1 exited"},
		{"panic after a kill", history.Exit{Words: panicked}, life(1, 2, history.Down, "n1"), nil, checker.Invalid,
			panicked},
		{"allowed", history.Exit{Words: panicked}, history.FaultLife{}, []string{"n1"}, checker.Valid, ""},
		{"another node is allowed", history.Exit{Words: panicked}, history.FaultLife{}, []string{"n2"}, checker.Invalid,
			panicked},
		{"no memory", history.Exit{Signal: 9, NoMemory: true}, history.FaultLife{}, nil, checker.Unknown,
			"had run out of memory"},
		{"killed from outside", history.Exit{Signal: 9}, history.FaultLife{}, nil, checker.Unknown, "outside of the node"},
		{"liveness probe", history.Exit{Excuse: "a probe failed"}, history.FaultLife{}, nil, checker.Unknown, "a probe"},
		{"full disk of the machine", history.Exit{Words: "write: no space left on device"}, history.FaultLife{}, nil,
			checker.Unknown, "no space left"},
		{"after a power loss", history.Exit{Words: panicked}, life(1, 2, history.PowerLost, "n1"), nil, checker.Invalid,
			panicked},
		{"after a power loss that failed", history.Exit{Words: panicked}, halfDone, nil, checker.Unknown,
			"fault n1 may be the cause"},
		{"after a power loss of an unused disk", history.Exit{Words: panicked}, unused, nil, checker.Invalid, panicked},
		{"after damage", history.Exit{Words: panicked}, life(1, 2, history.Damaged, "n1"), nil, checker.Unknown,
			"fault n1 may be the cause"},
		{"port taken", history.Exit{Words: "bind: Address already in use"}, life(1, 2, history.PowerLost, "n1"), nil,
			checker.Unknown, "the machine may be the cause"},
		{"after a power loss of another node", history.Exit{Words: panicked}, life(1, 2, history.PowerLost, "n2"), nil,
			checker.Invalid, panicked},
		{"before a power loss", history.Exit{Words: panicked}, life(200, 300, history.PowerLost, "n1"), nil,
			checker.Invalid, panicked},
		{"wrong clock", history.Exit{Words: panicked}, life(1, 200, history.ClockWrong, "n1"), nil, checker.Unknown,
			"may be the cause"},
		{"a bad index with a wrong clock", history.Exit{Words: "panic: runtime error: index out of range"},
			life(1, 200, history.ClockWrong, "n1"), nil, checker.Invalid, "index out of range"},
		{"long after a wrong clock", history.Exit{Words: panicked}, life(1, 88, history.ClockWrong, "n1"), nil,
			checker.Invalid, "Earlier: fault n1 from 1.000 s to 88.000 s."},
		{"a wrong clock has left a time", history.Exit{Words: "panic: the last entry is in the future"},
			life(1, 2, history.ClockWrong, "n1"), nil, checker.Unknown, "may be the cause"},
		{"after a full disk has room again", history.Exit{Words: panicked}, life(90, 99, history.DiskFailed, "n1"), nil,
			checker.Invalid, "after fault n1"},
		{"while the disk is full", history.Exit{Words: panicked, Expected: "its disk failed"},
			history.FaultLife{}, nil, checker.Valid, ""},
		{"a panic beside a slow disk", history.Exit{Words: panicked}, life(1, 200, history.DiskSlow, "n1"), nil,
			checker.Invalid, panicked},
		{"slow disk", history.Exit{Words: "panic: a stall"}, life(1, 200, history.DiskSlow, "n1"), nil, checker.Unknown,
			"may be the cause"},
		{"a segmentation fault on a slow disk", history.Exit{Signal: 11}, life(1, 200, history.DiskSlow, "n1"), nil,
			checker.Invalid, "n1 exited"},
		{"a fatal error beside a slow disk", history.Exit{Signal: 6, Words: "FATAL no leader"},
			life(1, 200, history.DiskSlow, "n1"), nil, checker.Invalid, "no leader"},
		{"a watchdog of the disk", history.Exit{Signal: 6, Words: "FATAL fsync took 20s"},
			life(1, 200, history.DiskSlow, "n1"), nil, checker.Unknown, "may be the cause"},
		{"a silent abort on a slow disk", history.Exit{Signal: 6, Words: "became follower"},
			life(1, 200, history.DiskSlow, "n1"), nil, checker.Unknown, "may be the cause"},
		{"long after a slow disk", history.Exit{Words: panicked}, life(1, 2, history.DiskSlow, "n1"), nil,
			checker.Invalid, panicked},
		{"right after a command on another node", history.Exit{Words: "bye"}, life(85, 95, history.Commanded, "n2"), nil,
			checker.Unknown, "may be the cause"},
		{"long after a command", history.Exit{Words: panicked}, life(1, 2, history.Commanded, "n1"), nil,
			checker.Invalid, panicked},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := checkertest.Finals([]history.Operation{checkertest.Wrote("1", history.OK), checkertest.Saw("1")},
				checkertest.AllHold(9, "1")...)
			c.exit.Node, c.exit.Text, c.exit.At, c.exit.Event = "n1", "n1 exited: "+c.exit.Words, 100*time.Second, 77
			h.Exits = []history.Exit{c.exit}
			if c.fault.ID > 0 {
				c.fault.Events[0].What = c.fault.Events[0].Nodes[0]
				h.Faults = []history.FaultLife{c.fault}
			}
			r := Judge(t.Context(), h, Plan{Checkers: []checker.Checker{nodes.FinalReads{}}, Expect: Expect{Exits: c.allowed}})
			if r.Verdict != c.want {
				t.Errorf("the run is %v, want %v: %v", r.Verdict, c.want, r.Why)
			}
			said := strings.Join(r.Incidents, "; ")
			for _, a := range r.Anomalies {
				if a.Name != checker.CrashedNode || len(a.Events) != 1 || a.Events[0] != 77 {
					t.Errorf("found %+v", a)
				}
				said += a.Message
			}
			if !strings.Contains(said, c.says) || c.says == "" && said != "" {
				t.Errorf("it says %q, want %q", said, c.says)
			}
		})
	}
}
