package judge

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

// fixed is a checker with a fixed verdict.
type fixed struct {
	verdict   checker.Verdict
	anomalies []checker.Anomaly
}

func (fixed) Name() string { return "fixed" }

func (f fixed) Check(context.Context, *history.History) checker.Check {
	return checker.Check{Name: "fixed", Verdict: f.verdict, Message: "fixed", Anomalies: f.anomalies}
}

type panics struct{}

func (panics) Name() string                                          { return "panics" }
func (panics) Check(context.Context, *history.History) checker.Check { panic("out of cheese") }

// partitioned returns a run of ten seconds with a partition from 2 s to 6 s, and with reads every
// 100 ms at n1 and n2.
func partitioned() *history.History {
	h := &history.History{End: 10 * time.Second}
	h.Faults = []history.FaultLife{{
		F: "partition", ID: 1, Text: "partition: [leader, rest]",
		Start: 2 * time.Second, Active: 2 * time.Second, End: 6 * time.Second, Healed: 6 * time.Second,
		Bit: yes(), Gone: yes(), Proof: []string{"2 of 2 links silent"},
		Events: []history.Fault{{ID: 1, Targets: map[string][]string{"leader": {"n1"}, "rest": {"n2", "n3"}}}},
	}}
	for i := range int64(100) {
		at := time.Duration(i) * 100 * time.Millisecond
		for k, node := range []string{"n1", "n2"} {
			op := history.Operation{
				Process: history.Process(k), Node: node, F: history.Read, Key: "x", Outcome: history.OK, Output: history.Nil,
				Call: 4*i + int64(k), Return: 4*i + 2 + int64(k), CallTime: at, ReturnTime: at + time.Millisecond,
			}
			if node == "n1" && at >= 3*time.Second && at < 6*time.Second {
				op.Outcome = history.Fail // the isolated node answers for one more second
			}
			h.Operations = append(h.Operations, op)
		}
	}
	return h
}

func judge(h *history.History, p Plan) *checker.Result { return Judge(context.Background(), h, p) }

func TestComposition(t *testing.T) {
	for _, c := range []struct {
		of   []checker.Verdict
		want checker.Verdict
	}{
		{nil, checker.Unknown},
		{[]checker.Verdict{checker.Valid}, checker.Valid},
		{[]checker.Verdict{checker.Valid, checker.Vacuous}, checker.Vacuous},
		{[]checker.Verdict{checker.Vacuous, checker.Unknown, checker.Valid}, checker.Unknown},
		{[]checker.Verdict{checker.Unknown, checker.Invalid, checker.Vacuous}, checker.Invalid},
	} {
		if got := checker.Compose(c.of...); got != c.want {
			t.Errorf("%v compose to %v, want %v", c.of, got, c.want)
		}
	}
	if v := *new(checker.Verdict); v != checker.Unknown {
		t.Errorf("the zero verdict is %v", v)
	}
}

// A problem of the run must never leave it valid, and must never hide a proved anomaly.
func TestJudge_Incidents(t *testing.T) {
	stale := []checker.Anomaly{{Name: checker.StaleRead, Key: "x"}}
	for name, spoil := range map[string]struct {
		do   func(h *history.History, p *Plan)
		want checker.Verdict
	}{
		"nothing":    {func(*history.History, *Plan) {}, checker.Valid},
		"no checker": {func(_ *history.History, p *Plan) { p.Checkers = nil }, checker.Unknown},
		"a checker that panics": {func(_ *history.History, p *Plan) { p.Checkers = append(p.Checkers, panics{}) },
			checker.Unknown},
		"an incident": {func(h *history.History, _ *Plan) { h.Incidents = []string{"the dead-man's switch fired"} },
			checker.Unknown},
		"a run that was halted": {func(h *history.History, _ *Plan) { h.Halted = &history.Event{Error: "as asked"} },
			checker.Vacuous},
		"a torn history": {func(h *history.History, _ *Plan) { h.Torn = "line 7: torn tail" },
			checker.Unknown},
		"a fault that did not bite":     {func(h *history.History, _ *Plan) { h.Faults[0].Bit = no() }, checker.Vacuous},
		"a fault that was not measured": {func(h *history.History, _ *Plan) { h.Faults[0].Bit = nil }, checker.Vacuous},
		"a fault that was not undone": {func(h *history.History, _ *Plan) {
			h.Faults[0].End, h.Faults[0].Healed, h.Faults[0].Gone = -1, -1, nil
		}, checker.Vacuous},
		"a run that broke off": {func(_ *history.History, p *Plan) { p.Whole = true }, checker.Vacuous},
		"keys not read at the end": {func(h *history.History, p *Plan) {
			p.Whole, h.FinalLooks = true, &history.Looks{Keys: 3, Read: 2}
		}, checker.Vacuous},
		"all keys read at the end": {func(h *history.History, p *Plan) {
			p.Whole, h.FinalLooks = true, &history.Looks{Keys: 3, Read: 3}
		}, checker.Valid},
		"a fault that is missing": {func(_ *history.History, p *Plan) {
			p.Faults = append(p.Faults, Ordered{Kind: "partition"})
		}, checker.Vacuous},
		"a kind that never succeeded": {func(_ *history.History, p *Plan) {
			p.Kinds = []string{history.Read, history.Write}
		}, checker.Vacuous},
		"too few successes a second": {func(_ *history.History, p *Plan) { p.Require.OKRate = 1000 }, checker.Vacuous},
		"too few reads during the fault": {func(_ *history.History, p *Plan) {
			p.Require.During = []During{{Fault: "partition", At: "leader", Asked: 42}}
		}, checker.Vacuous},
	} {
		for _, proved := range []bool{false, true} {
			h, p := partitioned(), Plan{Checkers: []checker.Checker{fixed{verdict: checker.Valid}},
				Kinds: []string{history.Read}, Faults: []Ordered{{Kind: "partition"}}}
			spoil.do(h, &p)
			want := spoil.want
			if proved {
				p.Checkers = append(p.Checkers, fixed{checker.Invalid, stale})
				want = checker.Invalid
			}
			r := judge(h, p)
			if r.Verdict != want {
				t.Errorf("%s: %v, want %v (%v)", name, r.Verdict, want, r.Why)
			}
			if r.AsExpected != (want == checker.Valid) {
				t.Errorf("%s: as expected is %v", name, r.AsExpected)
			}
			if want != checker.Valid && len(r.Why) == 0 {
				t.Errorf("%s: no reason is given", name)
			}
		}
	}
}

func TestJudge_FaultNotUndone(t *testing.T) {
	h := partitioned()
	h.Faults[0].Gone = no()
	if r := judge(h, Plan{Checkers: []checker.Checker{fixed{verdict: checker.Valid}},
		Faults: []Ordered{{Kind: "partition"}}}); r.Verdict == checker.Valid {
		t.Errorf("a fault was not undone, and the run is %v", r.Verdict)
	}
}

func TestExitStatus(t *testing.T) {
	found := func(names ...string) checker.Checker {
		f := fixed{verdict: checker.Valid}
		for _, name := range names {
			f.verdict = checker.Invalid
			f.anomalies = append(f.anomalies, checker.Anomaly{Name: name, Key: "x"})
		}
		return f
	}
	for name, c := range map[string]struct {
		expect  Expect
		checker checker.Checker
		met     bool
		exit    int
	}{
		"valid, by default":      {Expect{}, found(), true, 0},
		"an anomaly, unexpected": {Expect{}, found(checker.StaleRead), false, 1},
		"the anomaly": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}},
			found(checker.StaleRead), true, 0},
		"not the anomaly": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}},
			found(checker.LostWrite), false, 1},
		"one more": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}},
			found(checker.StaleRead, checker.LostWrite),
			false, 1},
		"a stale read by other names": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}},
			found(checker.StaleRead, checker.Reordered, checker.NonLinearizable), true, 0},
		"only its other names": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}},
			found(checker.Reordered, checker.NonLinearizable), false, 1},
		"these beside another anomaly": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.LostWrite}},
			found(checker.LostWrite, checker.Reordered), false, 1},
		"one more that is allowed": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead},
			Allow: []string{checker.LostWrite}},
			found(checker.StaleRead, checker.LostWrite), true, 0},
		"one of two": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead, checker.LostWrite}},
			found(checker.StaleRead),
			false, 1},
		"nothing, expected some": {Expect{Verdict: checker.Invalid, Anomalies: []string{checker.StaleRead}}, found(),
			false, 1},
		"undecided":            {Expect{}, fixed{verdict: checker.Unknown}, false, 2},
		"vacuous":              {Expect{}, fixed{verdict: checker.Vacuous}, false, 2},
		"vacuous, as expected": {Expect{Verdict: checker.Vacuous}, fixed{verdict: checker.Vacuous}, true, 0},
	} {
		r := judge(partitioned(), Plan{Checkers: []checker.Checker{c.checker}, Expect: c.expect})
		if r.AsExpected != c.met || r.ExitStatus() != c.exit {
			t.Errorf("%s: as expected %v, exit %d; want %v, %d (%v)", name, r.AsExpected, r.ExitStatus(), c.met, c.exit, r.Why)
		}
	}
}

// A run that must be valid may have the anomalies that the scenario allows, but nothing else may be
// wrong or undecided.
func TestExpect_AllowedInValidRun(t *testing.T) {
	twice := []checker.Anomaly{{Name: checker.DuplicateApply, Key: "x"}}
	keys := func(y checker.Verdict) []checker.KeyCheck {
		return []checker.KeyCheck{{Key: "x", Verdict: checker.Invalid}, {Key: "y", Verdict: y}}
	}
	for name, c := range map[string]struct {
		check checker.Check
		met   bool
	}{
		"allowed": {checker.Check{Verdict: checker.Invalid, Anomalies: twice, Keys: keys(checker.Valid)}, true},
		"another anomaly": {checker.Check{Verdict: checker.Invalid,
			Anomalies: append(twice, checker.Anomaly{Name: checker.LostWrite}),
			Keys:      keys(checker.Valid)}, false},
		"an undecided key": {checker.Check{Verdict: checker.Invalid, Anomalies: twice, Keys: keys(checker.Unknown)}, false},
		"no keys":          {checker.Check{Verdict: checker.Invalid, Anomalies: twice}, false},
	} {
		expect := Expect{Allow: []string{checker.DuplicateApply}}
		r := judge(partitioned(), Plan{Checkers: []checker.Checker{returns{c.check}}, Expect: expect})
		if r.AsExpected != c.met || r.Verdict != checker.Invalid {
			t.Errorf("%s: %v, as expected %v, want %v: %v", name, r.Verdict, r.AsExpected, c.met, r.Why)
		}
	}
}

// returns is a checker with a fixed result.
type returns struct{ check checker.Check }

func (c returns) Name() string { return "fixed" }

func (c returns) Check(context.Context, *history.History) checker.Check { return c.check }

func TestJudge_AnomalyOrder(t *testing.T) {
	a := fixed{checker.Invalid, []checker.Anomaly{{Name: checker.StaleRead, Key: "x", Message: "first"},
		{Name: checker.StaleRead, Key: "y"}}}
	b := fixed{checker.Invalid, []checker.Anomaly{{Name: checker.StaleRead, Key: "x", Message: "second"},
		{Name: checker.LostWrite, Key: "x"}}}
	r := judge(partitioned(), Plan{Checkers: []checker.Checker{a, b}})
	var got []string
	for _, a := range r.Anomalies {
		got = append(got, a.Name+" "+a.Key+" "+a.Message)
	}
	want := []string{"lost-write x ", "stale-read x first", "stale-read y "}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRequireDuring(t *testing.T) {
	zero := 0
	for name, c := range map[string]struct {
		during During
		holds  bool
		seen   string
	}{
		"asked at the leader": {During{Fault: "partition", At: "leader", F: history.Read, Asked: 41}, true,
			"41"},
		"asked once more than it was": {During{Fault: "partition", At: "leader", F: history.Read, Asked: 42}, false,
			"41"},
		"asked at all nodes": {During{Fault: "partition", Asked: 82}, true, "82"},
		"ok inside the first second": {During{Fault: "partition", At: "leader", To: time.Second - 1, OK: 10}, true,
			"10"},
		"none ok after it": {During{Fault: "partition", At: "leader", From: time.Second,
			To: 3900 * time.Millisecond, OKAtMost: &zero}, true, "0"},
		"none ok, but some were": {During{Fault: "partition", At: "leader", OKAtMost: &zero}, false, "10"},
		"another kind of operation": {During{Fault: "partition", At: "leader", F: history.Write, Asked: 1}, false,
			"0"},
		"a fault that never struck": {During{Fault: "kill", Asked: 1}, false, "no such fault was active"},
		"a selector that means two nodes": {During{Fault: "partition", At: "rest", Asked: 1}, false,
			"the fault chose no single node as rest"},
	} {
		worth := Require{During: []During{c.during}}.Worth(partitioned())
		if len(worth) != 1 || worth[0].Holds != c.holds || worth[0].Seen != c.seen {
			t.Errorf("%s: %+v, want %v, %s", name, worth, c.holds, c.seen)
		}
	}
}

// While schism stood still, the time of the nodes went on. This explains why clients asked too
// little.
func TestRequireDuring_Stall(t *testing.T) {
	h := partitioned()
	from := h.Faults[0].Active
	for _, end := range []time.Duration{from + 300*time.Millisecond, from + 500*time.Millisecond} { // they overlap
		stall := history.Encode(history.Stall{For: 200*time.Millisecond + end - from})
		h.Stalls = append(h.Stalls, history.Event{Time: int64(end), F: history.StallSeen, Value: stall})
	}
	for asked, want := range map[int]string{1: "41", 42: "41; schism or its disk stood still for 500 ms of that time"} {
		d := During{Fault: "partition", At: "leader", F: history.Read, Asked: asked}
		if worth := (Require{During: []During{d}}).Worth(h); len(worth) != 1 || worth[0].Seen != want {
			t.Errorf("%d asked: %+v, want %q", asked, worth, want)
		}
	}
}

func TestResult_RoundTrip(t *testing.T) {
	r := judge(partitioned(),
		Plan{Checkers: []checker.Checker{fixed{checker.Invalid,
			[]checker.Anomaly{{Name: checker.StaleRead, Key: "x", Ops: []int64{1, 2}}}}}})
	data, err := r.Encode()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"verdict": "invalid"`, `"as_expected": false`, `"name": "stale-read"`, `"stats": {`,
		`"versions": {`} {
		if !strings.Contains(string(data), want) {
			t.Errorf("%s is not in\n%s", want, data)
		}
	}
}

// An anomaly may be caused by a client program that is known to be broken.
func TestJudge_BrokenClient(t *testing.T) {
	h := partitioned()
	h.BrokenClient, h.Incidents = true, []string{"the client program broke the protocol"}
	r := judge(h, Plan{Checkers: []checker.Checker{fixed{checker.Invalid,
		[]checker.Anomaly{{Name: checker.StaleRead, Key: "x"}}}}})
	if r.Verdict != checker.Unknown || len(r.Anomalies) != 1 ||
		!strings.Contains(strings.Join(r.Why, "\n"), "prove nothing") {
		t.Errorf("%v with %+v: %v", r.Verdict, r.Anomalies, r.Why)
	}
}

// A system that loses writes may crash as well. Only a run without any other anomaly must name it.
func TestExpect_CrashBesideAnomaly(t *testing.T) {
	result := func(names ...string) *checker.Result {
		r := &checker.Result{Verdict: checker.Invalid}
		for _, name := range names {
			r.Anomalies = append(r.Anomalies, checker.Anomaly{Name: name})
		}
		return r
	}
	expect := Expect{Verdict: checker.Invalid, Anomalies: []string{checker.LostWrite}}
	if ok, why := expect.met(result(checker.LostWrite, checker.CrashedNode), checker.Invalid); !ok {
		t.Errorf("a crash beside the expected anomaly is not as expected: %v", why)
	}
	if ok, _ := expect.met(result(checker.CrashedNode), checker.Invalid); ok {
		t.Error("a crash replaces the expected anomaly")
	}
	if ok, _ := (Expect{Verdict: checker.Valid}).met(result(checker.CrashedNode), checker.Invalid); ok {
		t.Error("a crash is as expected, although the run should be valid")
	}
}
