package write

import (
	"slices"
	"testing"

	"schism/history"
)

func TestAll(t *testing.T) {
	type ops = []history.Operation
	write, mismatch := history.Operation{F: history.Write}, history.Operation{F: history.CAS, Error: history.Mismatch}
	for name, c := range map[string]struct {
		ops  ops
		want int
	}{
		"a read":                    {ops{{F: history.Read}}, 0},
		"a rollback":                {ops{{F: history.Txn, Error: history.Aborted}}, 0},
		"a refusal":                 {ops{write, {F: history.CAS, Error: "no leader"}}, 2},
		"a mismatch beside a write": {ops{mismatch, write}, 1},
		"hardly any plain write":    {append(slices.Repeat(ops{mismatch}, 30), write), 31},
	} {
		if got := len(slices.Collect(All(&history.History{Operations: c.ops}))); got != c.want {
			t.Errorf("%s: %d writes count, want %d", name, got, c.want)
		}
	}
}
