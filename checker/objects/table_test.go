package objects

import (
	"math/rand/v2"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// playedTable has a bit for each row. Its inserts take the rows in turn, and its deletes follow
// them at a distance.
type playedTable struct {
	*rand.Rand
	checkertest.Shape
	order             []int
	inserted, deleted int
	held              uint64
}

func (t *playedTable) Ask(history.Process) history.Operation {
	row := func(f string, count *int) history.Operation {
		*count++
		return history.Operation{F: f, Input: history.Int(int64(t.order[*count%len(t.order)]))}
	}
	switch n := t.IntN(5); {
	case n < 2 && t.deleted+len(t.order)/2 < t.inserted:
		return row(history.Delete, &t.deleted)
	case n < 3:
		return row(history.Insert, &t.inserted)
	}
	a, b := t.Int64N(int64(len(t.order))), t.Int64N(int64(len(t.order)))
	return history.Operation{F: history.Scan, Input: history.Pair(history.Int(min(a, b)), history.Int(max(a, b)))}
}

func (t *playedTable) TakeEffect(o *history.Operation) {
	row, _ := history.Whole(o.Input)
	switch happens := t.Outcome(t.Rand, o); {
	case !happens:
	case o.F == history.Insert:
		t.held |= 1 << row
	case o.F == history.Delete:
		t.held &^= 1 << row
	case o.Outcome == history.OK:
		seen, rows := t.held, []int64{}
		if t.Float64() < t.Lies {
			seen ^= 1 << t.IntN(len(t.order))
		}
		for row, last, _ := history.SplitRange(o.Input); row <= last; row++ {
			if seen>>row&1 == 1 {
				rows = append(rows, row)
			}
		}
		o.Output = history.Encode(rows)
	}
}

func playTable(r *rand.Rand, s checkertest.Shape, rows int) *history.History {
	return &history.History{Operations: s.Play(r, &playedTable{Rand: r, Shape: s, order: r.Perm(rows)})}
}

// The search leaves out most orders, and still agrees with Porcupine.
func TestTable_SearchAgrees(t *testing.T) {
	valid, rounds := 0, checkertest.Rounds(3000)
	for n := range rounds {
		r := rand.New(rand.NewPCG(checkertest.Seed(), uint64(n)))
		s := checkertest.Shape{Operations: 8 + r.IntN(10), Clients: 3 + r.IntN(5), Unknown: 0.2 * r.Float64(), Lies: 0.3}
		h := playTable(r, s, 2+r.IntN(5))
		j, err := reference{check: Table}.judge(h)
		if err != nil || j.Linearizable["own search"] != j.Linearizable["porcupine"] {
			t.Fatalf("history %d: %v, %v\n%s", n, j.Linearizable, err, checkertest.Dump(h.Operations))
		} else if j.Linearizable["porcupine"] {
			valid++
		}
	}
	if min(valid, rounds-valid) < rounds/10 {
		t.Errorf("%d of %d histories are valid", valid, rounds)
	}
}

// A busy system has dozens of open changes, and a crash leaves them without an answer.
func TestTable_ManyClients(t *testing.T) {
	for seed := range uint64(20) {
		h := playTable(rand.New(rand.NewPCG(seed, 1)), checkertest.Shape{Operations: 120, Clients: 40, Unknown: 0.2}, 64)
		if got, _ := withoutPorcupine(t, Table(checker.Limits{}), h); got != checker.Valid {
			t.Fatalf("with the seed %d, a correct table is %v", seed, got)
		}
	}
}
