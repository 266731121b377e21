package history

import (
	"slices"
	"testing"
)

func TestHistory_Writes(t *testing.T) {
	type ops = []Operation
	write, mismatch := Operation{F: Write}, Operation{F: CAS, Error: Mismatch}
	for name, c := range map[string]struct {
		ops  ops
		want int
	}{
		"a read":                    {ops{{F: Read}}, 0},
		"a rollback":                {ops{{F: Txn, Error: Aborted}}, 0},
		"a refusal":                 {ops{write, {F: CAS, Error: "no leader"}}, 2},
		"a mismatch beside a write": {ops{mismatch, write}, 1},
		"hardly any plain write":    {append(slices.Repeat(ops{mismatch}, 30), write), 31},
	} {
		if got := len(slices.Collect((&History{Operations: c.ops}).Writes())); got != c.want {
			t.Errorf("%s: %d writes count, want %d", name, got, c.want)
		}
	}
}
