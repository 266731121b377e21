package checkertest

import (
	"strings"
	"testing"

	"schism/checker"
)

func TestTruthful(t *testing.T) {
	h := Script(t, `
		1.000 c1 n1 read x
		1.500 c1 ok 7
		2.000 c2 n2 write x 7
		2.500 c2 ok`)
	const read = "client 1 read x = 7 from n1 at 1.000 s"
	const right = "Not linearizable: " + read + " and ended 500 ms before client 2's write x = 7 began, " +
		"on which it depends."
	const proof = "the write of 7 and this read cannot be put in any order that a single register allows."
	a := checker.Anomaly{Name: checker.NonLinearizable, Key: "x", Ops: []int64{0, 2}, Message: right, Proof: proof}
	if err := Truthful(h, a); err != nil {
		t.Fatal(err)
	}
	for old, wrong := range map[string]string{
		"client 1": "client 2", "x = 7 from": "x = 8 from", "n1": "n2", "1.000": "1.500", "500 ms": "1 s",
		"before": "after", "depends.": "depends, and more.", "write of 7": "write of 8", "allows.": "allows, or not.",
	} {
		b := a
		b.Message, b.Proof = strings.Replace(right, old, wrong, 1), strings.Replace(proof, old, wrong, 1)
		if Truthful(h, b) == nil {
			t.Errorf("accepted: %s %s", b.Message, b.Proof)
		}
	}
	for why, b := range map[string]checker.Anomaly{
		"the proof lacks the write": {Name: a.Name, Ops: []int64{0}, Message: right, Proof: proof},
		"no reason":                 {Name: a.Name, Ops: a.Ops, Message: "Not linearizable: " + read + ".", Proof: proof},
		"the wrong name": {Name: checker.StaleRead, Ops: a.Ops, Proof: proof,
			Message: strings.Replace(right, "Not linearizable", "Stale read", 1)},
		"true only for a beginning": {Name: checker.DirtyRead, Ops: a.Ops, Proof: proof,
			Message: "Dirty read: " + read + ", although no client ever asked to write that value."},
	} {
		if Truthful(h, b) == nil {
			t.Errorf("accepted, although %s", why)
		}
	}
}
