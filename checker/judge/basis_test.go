package judge

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

const ms = time.Millisecond

// fault is the first step of a schedule, which had its effect between two times.
func fault(kind string, from, to time.Duration, effects history.Effects) history.FaultLife {
	return history.FaultLife{F: kind, Text: kind, Start: from, Active: from, End: to, Healed: to, Bit: yes(), Gone: yes(),
		Events: []history.Fault{{Step: "1.1.1", Effects: effects, Nodes: effects.Any(history.Down, history.Paused)}}}
}

// In these runs the clients send nothing from 1 s to 9 s.
func TestBasis_ClientsMeetFaults(t *testing.T) {
	n1, all := []string{"n1"}, []string{"n1", "n2", "n3"}
	during := func(kind string, e history.Effects) history.FaultLife { return fault(kind, 4000*ms, 8000*ms, e) }
	partition := during("partition", nil)
	notSent := history.Operation{Node: "n1", CallTime: 5000 * ms, Error: history.NotSent, Outcome: history.Fail}
	hanging := func(from, to time.Duration) history.Operation {
		return history.Operation{CallTime: from, ReturnTime: to, Outcome: history.Info}
	}
	type faults = []history.FaultLife
	for _, c := range []struct {
		name    string
		faults  faults
		instant bool
		rate    float64
		op      history.Operation
		vacuous bool
	}{
		{name: "partition", faults: faults{partition}, rate: 10, vacuous: true},
		{name: "no rate", faults: faults{partition}, vacuous: true},
		{name: "pause", faults: faults{during("pause", history.On(all, history.Paused))}, rate: 10, vacuous: true},
		{name: "long kill", faults: faults{during("kill", history.On(n1, history.Down))}, rate: 10, vacuous: true},
		{name: "never left the client", faults: faults{partition}, rate: 10, op: notSent, vacuous: true},
		{name: "hung long before", faults: faults{partition}, rate: 10, op: hanging(2000*ms, 8500*ms), vacuous: true},
		{name: "gone too early", faults: faults{partition}, rate: 10, op: hanging(5000*ms, 6000*ms), vacuous: true},
		{name: "gave up at once", faults: faults{partition}, rate: 10, op: hanging(3900*ms, 4100*ms), vacuous: true},
		{name: "load off for a part", faults: faults{load(3000*ms, 5000*ms), partition}, rate: 10, vacuous: true},
		{name: "only the load met", faults: faults{load(0, 500*ms), partition}, rate: 10, vacuous: true},

		{name: "one of two", faults: faults{partition, fault("cut", 9100*ms, 9900*ms, nil)}, rate: 10},
		{name: "no answer", faults: faults{partition}, rate: 10, op: hanging(5000*ms, 7000*ms)},
		{name: "sent home", faults: faults{partition, load(5500*ms, 8500*ms)}, rate: 10, op: hanging(5000*ms, 5500*ms)},
		{name: "held by the fault", faults: faults{partition}, rate: 10, op: hanging(3990*ms, 8100*ms)},
		{name: "refused by the dead", faults: faults{during("kill", history.On(n1, history.Down))}, rate: 10, op: notSent},
		{name: "load off", faults: faults{load(3000*ms, 8500*ms), partition}, rate: 10},
		{name: "low rate", faults: faults{partition}, rate: 0.25},
		{name: "transfer", faults: faults{during("transfer", nil)}, rate: 10, instant: true},
		{name: "restart", faults: faults{during("restart", history.On(n1, history.Down))}, rate: 10, instant: true},
		{name: "short kill", faults: faults{fault("kill", 4000*ms, 4500*ms, history.On(n1, history.Down))}, rate: 10},
		{name: "kill all", faults: faults{during("kill", history.On(all, history.Down))}, rate: 10},
		{name: "damage", faults: faults{during("damage-files", history.On(n1, history.Down, history.Damaged))}, rate: 10},
	} {
		h := quiet(c.faults...)
		h.Header.Nodes = all
		if c.op.Outcome != "" {
			h.Operations = slices.Insert(h.Operations, 11, c.op)
		}
		p := Plan{Pace: Pace{Rate: c.rate, Limit: h.End}, Timings: map[string]Timing{"1.1.1": {Instant: c.instant}}}
		_, worth := p.basis(h)
		if vacuous := len(worth) > 0 && !worth[0].Holds; vacuous != c.vacuous {
			t.Errorf("%s: %+v", c.name, worth)
		}
	}
}

func TestBasis_Verdict(t *testing.T) {
	h := quiet(fault("partition", 4000*ms, 8000*ms, nil))
	r := Judge(t.Context(), h, Plan{Checkers: []checker.Checker{Answers{}}})
	want := "not met: clients met at least one fault (seen: no operation was sent during partition)"
	if r.Verdict != checker.Vacuous || !slices.Contains(r.Why, want) {
		t.Errorf("%v: %q", r.Verdict, r.Why)
	}
}

func TestBasis_Sentences(t *testing.T) {
	late := fault("partition", 8950*ms, 9950*ms, nil)
	overlapping, silent := fault("delay", 9000*ms, 9500*ms, nil), fault("cut", 2000*ms, 3000*ms, nil)
	overlapping.Events, silent.Events = nil, nil
	h := quiet(silent, load(4000*ms, 6000*ms), late, overlapping)
	h.Operations[11].Outcome = history.Fail
	h.Operations[12].ReturnTime = 9990 * ms
	h.Operations[0].Process = 7
	b, _ := Plan{
		Timings: map[string]Timing{"1.1.1": {At: 4000 * ms, For: 100 * ms}},
		Pace:    Pace{Rate: 10, For: 10000 * ms, Limit: time.Minute, Paced: func(p history.Process) bool { return p != 7 }},
	}.basis(h)
	want := []string{
		"Clients sent 10 operations during 2 of 3 faults, and 8 succeeded in that time.",
		"Clients sent 25% of the planned load: 20 of 80 operations in 10 s.",
		"1 fault came late: partition struck at 8.95 s instead of 4 s.",
		"1 fault lasted at least ten times as long as planned: partition was over after 1 s instead of 100 ms.",
	}
	if got := b.Sentences(); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
