package judge

import (
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

func yes() *bool { b := true; return &b }
func no() *bool  { b := false; return &b }

func TestWorth_FaultsBit(t *testing.T) {
	h := &history.History{Faults: []history.FaultLife{
		{
			F: "partition", Text: "partition [[leader, one], [rest]]", End: 9, Bit: yes(), Gone: yes(),
			Events: []history.Fault{
				{Phase: history.FaultActive, What: "n1 n2 | n3 n4 n5"},
				{Phase: history.FaultProof, Bit: yes(), Proof: "12 of 12 links silent"},
			},
		},
		{F: "kill", Text: "kill leader", Active: -1, End: -1, Bit: no()},
		{F: "kill", Text: "kill leader", Active: -1, End: -1, Bit: no()},
		{F: "kill", Text: "kill one", Active: -1, End: -1, Bit: no()},
		{F: "pause", Text: "pause one", Active: -1, End: -1},
		{F: "kill", Text: "kill all", Active: 5, End: -1, Bit: yes()},
	}}
	got := faultsBit(h)
	want := []checker.Worth{
		{What: "partition n1 n2 | n3 n4 n5 had its effect", Holds: true, Seen: "12 of 12 links silent"},
		{What: "partition n1 n2 | n3 n4 n5 was undone", Holds: true, Seen: "measured"},
		{What: "pause one had its effect", Seen: "not measured", Fault: "pause"},
		{What: "kill all had its effect", Holds: true, Seen: "measured"},
		{What: "kill all was undone", Seen: "not measured", Fault: "kill"},
		{What: "kill leader had its effect", Seen: "2 times: the measurement says no", Fault: "kill"},
		{What: "kill one had its effect", Seen: "the measurement says no", Fault: "kill"},
	}
	if len(got) != len(want) {
		t.Fatalf("got %+v", got)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("got  %+v\nwant %+v", got[i], want[i])
		}
	}
}

func TestWorth_KindsSucceeded(t *testing.T) {
	h := checkertest.Finals([]history.Operation{checkertest.Wrote("1", history.OK),
		checkertest.Wrote("2", history.Info), checkertest.Swapped("1", "3", history.Fail)})
	got := kindsSucceeded(h, []string{history.Write, history.CAS, history.Read})
	for i, want := range []checker.Worth{
		{What: "at least one write succeeded", Holds: true, Seen: "1 of 2"},
		{What: "at least one cas succeeded", Seen: "0 of 1", Code: checker.CodeNoSuccess},
		{What: "at least one read succeeded", Seen: "0 of 0", Code: checker.CodeNoSuccess},
	} {
		if got[i] != want {
			t.Errorf("got %+v, want %+v", got[i], want)
		}
	}
	s := statsOf(h)
	if s.Operations != 3 || s.OK != 1 || s.Fail != 1 || s.Info != 1 ||
		s.ByF[history.Write] != (checker.Sum{OK: 1, Info: 1}) {
		t.Errorf("got %+v", s)
	}
}

// An operation counts if it succeeded after a refusal. It does not count if it never succeeded.
func TestRequire_Retried(t *testing.T) {
	h := &history.History{Operations: []history.Operation{
		{Outcome: history.OK}, {Outcome: history.OK, Rare: &history.Rare{Attempts: 2}},
		{Outcome: history.Info, Rare: &history.Rare{Attempts: 9}}, {Outcome: history.OK, Rare: &history.Rare{Attempts: 3}},
	}}
	for want, holds := range map[int]bool{2: true, 3: false} {
		if w := (Require{Retried: want}).Worth(h); len(w) != 1 || w[0].Holds != holds || w[0].Seen != "2" {
			t.Errorf("%d are required: %+v", want, w)
		}
	}
}

func TestWorth_Aborts(t *testing.T) {
	for why, want := range map[string]bool{history.Aborted: true, "not the leader": false} {
		h := &history.History{Operations: []history.Operation{{F: history.Txn, Outcome: history.Fail, Error: why}}}
		if got := wereAborted(h); len(got) != 1 || got[0].Holds != want {
			t.Errorf("%s: %+v, want %t", why, got, want)
		}
	}
}
