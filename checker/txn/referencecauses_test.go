package txn

import (
	"math/rand/v2"
	"slices"
	"testing"

	"schism/checker"
)

// TestCausalConsistency_AgreesWithBruteForce judges histories of replicas, and wrong ones.
func TestCausalConsistency_AgreesWithBruteForce(t *testing.T) {
	for _, k := range txnModels() {
		t.Run(k.name, func(t *testing.T) {
			c := tryRandom(t, rounds(2000), func(r *rand.Rand, c *statistics) error {
				p := newRandomStore(r, k.list)
				if p.txns = 4 + r.IntN(2); r.IntN(2) == 0 {
					p.engine = replicated
				}
				return k.agreeAt(k.history(p, c), CausalConsistency.Level(), c)
			})
			valid, invalid := c.valid[CausalConsistency], c.invalid[CausalConsistency]
			if min(valid, invalid) < c.histories/5 || c.names[checker.MissingCause] == 0 {
				t.Error("the histories are one-sided")
			}
		})
	}
}

// causal tries all orders of the commits. For each transaction, it tries all sets of earlier ones
// that it may see: with everything that those saw, and with the earlier transactions of its client.
// It reads what these wrote, in the order of the commits. What it reads from a list must be the
// beginning of the final list (Cerone, Bernardi and Gotsman, A Framework for Transactional
// Consistency Models with Atomic Visibility, CONCUR 2015).
func causal(all []refTxn, m model, lists bool) bool {
	var place func(order []int, sees map[int]uint) bool
	place = func(order []int, sees map[int]uint) bool {
		left := false
		for i, d := range all {
			if slices.Contains(order, i) {
				continue
			}
			left = left || d.ok()
			var own uint // what the client has seen and done before
			late := false
			for j, e := range all {
				if before(SessionOrder, e, d) {
					own |= sees[j] | 1<<j
					late = late || !slices.Contains(order, j)
				}
			}
			if late {
				continue
			}
			var placed uint
			for _, j := range order {
				placed |= 1 << j
			}
			var tried []uint // the less one sees, the more is left for the others
			for seen := own; seen <= placed; seen++ {
				if seen&^placed != 0 || own&^seen != 0 || !closed(seen, sees) ||
					slices.ContainsFunc(tried, func(less uint) bool { return less&^seen == 0 }) ||
					!d.seesIn(all, order, seen, m, lists) {
					continue
				}
				tried = append(tried, seen)
				sees[i] = seen
				if place(append(slices.Clip(order), i), sees) {
					return true
				}
				delete(sees, i)
			}
		}
		return !left
	}
	return place(nil, map[int]uint{})
}

// closed reports whether a set has everything that its transactions saw.
func closed(set uint, sees map[int]uint) bool {
	for j, s := range sees {
		if set&(1<<j) != 0 && s&^set != 0 {
			return false
		}
	}
	return true
}

// seesIn reports whether a transaction that sees a set of others reads what it read.
func (d refTxn) seesIn(all []refTxn, order []int, seen uint, m model, lists bool) bool {
	if !d.ok() {
		return true
	}
	world := refStore{}
	for _, j := range order {
		if seen&(1<<j) == 0 {
			continue
		}
		for _, one := range all[j].steps {
			if one.writes {
				world[one.key] = m.write(world[one.key], one.value)
			}
		}
	}
	if _, fits := d.execute(world, m.write); !fits {
		return false
	}
	own := map[string]bool{}
	for _, one := range d.steps {
		if one.writes {
			own[one.key] = true
			continue
		}
		missed := false
		for _, j := range order {
			switch is := seen&(1<<j) != 0; {
			case !lists || !all[j].writesTo(one.key):
			case !is && own[one.key], is && missed:
				return false // the list has another element between those that were read
			case !is:
				missed = true
			}
		}
	}
	return true
}
