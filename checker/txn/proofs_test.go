package txn

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

// checkAnomaly checks the sentences of an anomaly, and that its operations prove it by themselves.
func (k *txnModel) checkAnomaly(ops []history.Operation, l Level, a checker.Anomaly, c *statistics) error {
	c.names[a.Name]++
	c.longest = max(c.longest, len(a.Ops))
	proof := k.alone(ops, a)
	rule, err := reasons(l)[a.Proof], checkSentences(ops, l, a, c.forms)
	switch {
	case len(proof) != len(a.Ops) || !slices.Contains(a.Ops, a.Focus):
		err = fmt.Errorf("it names missing operations, or the focus %d is not among them", a.Focus)
	case !l.Forbidden(a.Name):
		err = errors.New("the level does not forbid it")
	case rule == "":
		err = errors.New("its reason is unknown, or the level does not promise it")
	case len(proof) > 7: // too long for the reference checker
	case k.reference(proof, l.Isolation):
		err = errors.New("alone, its operations prove nothing")
	case k.reference(proof, claimedLevel(l, a)):
		err = fmt.Errorf("its operations satisfy %s, so its name is false", claimedLevel(l, a))
	case k.reference(proof, rule):
		err = fmt.Errorf("its operations satisfy %s, so they do not break the rule that its reason names", rule)
	case len(ops) <= 7 && k.reference(amongOthers(ops, a), l.Isolation):
		err = errors.New("the other transactions can explain it")
	}
	if err != nil {
		return fmt.Errorf("%s, proved by %v: %w: %s Why: %s", a.Name, a.Ops, err, a.Message, a.Proof)
	}
	return nil
}

// reasons has each reason that a proof may give at a level, with the weakest level that promises
// it.
func reasons(l Level) map[string]Isolation {
	const (
		cycle   = "each of these comes before the next, and the last before the first. No order explains that"
		noOrder = "no order of the transactions%s explains what these saw, whatever the others did."
	)
	serial := map[Order]Isolation{NoOrder: Serializable, SessionOrder: StrongSessionSerializable,
		RealTime: StrictSerializable}[l.Order]
	all := map[string]Isolation{
		"a list contains only what transactions appended to it.":                         ReadUncommitted,
		"a register contains only what transactions wrote to it.":                        ReadUncommitted,
		"an append takes effect at most once, even if its client sends it again.":        ReadUncommitted,
		"a transaction sees its own writes.":                                             ReadUncommitted,
		"a transaction does not see its own later writes.":                               ReadUncommitted,
		"the appends of a transaction to a list keep their order.":                       ReadCommitted,
		"until a transaction ends, no other one may write to a key that it has written.": ReadCommitted,
		"the writes of an aborted transaction must never be visible.":                    ReadCommitted,
		"all appends of a transaction become visible at once.":                           ReadCommitted,
		"only the last write of a transaction to a register becomes visible.":            ReadCommitted,
		"what a transaction read does not change until it ends.":                         RepeatableRead,
		"if two transactions replace the same version, one of them ignores the other.":   SnapshotIsolation,
		"a list only grows at its end, so of two reads the shorter one must be a prefix of the " +
			"longer one.": ReadCommitted,
		cycle + ".": serial,
		cycle + ", and snapshots do not explain it either, because no two transactions in a row missed a " +
			"write.": l.withSnapshots(),
		fmt.Sprintf(noOrder, map[Order]string{SessionOrder: " that keeps the order of each client",
			RealTime: " that keeps real time"}[l.Order]): serial,
	}
	if to, ordered := map[Order]string{SessionOrder: " to the same client", RealTime: ""}[l.Order]; ordered {
		all["a read shows every append that was acknowledged"+to+" before it began."] = l.withSnapshots()
		all["a list that shows an element shows every append that was acknowledged"+to+" before that one began."] =
			l.withSnapshots()
	}
	if l.causal() {
		all["a transaction sees all that it depends on: the earlier ones of its client, those whose writes it read, and "+
			"what these saw. No order of the writes then explains these reads, whatever the others did."] = l.Isolation
	}
	return all
}

// claimedLevel returns the weakest level that a proof violates if its name is true.
func claimedLevel(l Level, a checker.Anomaly) Isolation {
	switch {
	case a.Name == checker.DirtyRead, a.Name == checker.DuplicateApply:
		return ReadUncommitted
	case a.Name == checker.G1a, a.Name == checker.G1b:
		return ReadCommitted
	case a.Name == checker.LostUpdate:
		return SnapshotIsolation
	case a.Name == checker.GSingle, a.Name == checker.GNonadjacent:
		return l.withSnapshots()
	}
	return l.Isolation
}

// alone returns the operations of a proof, without the values that only other transactions wrote.
// A read of such a value would violate every level, and so hide that its writer is missing.
func (k *txnModel) alone(ops []history.Operation, a checker.Anomaly) (proof []history.Operation) {
	_, all := refTxns(ops)
	named := slices.DeleteFunc(slices.Clone(all), func(d refTxn) bool { return !slices.Contains(a.Ops, d.Call) })
	for _, d := range named {
		var steps []playStep
		for _, m := range d.steps {
			saw := slices.DeleteFunc(m.elements(), func(v string) bool {
				wrote := func(w refTxn) bool { return w.wrote(m.key, v) }
				return slices.ContainsFunc(all, wrote) && !slices.ContainsFunc(named, wrote)
			})
			if k.list || m.saw == "" || len(saw) > 0 {
				steps = append(steps, playStep{m.writes, strings.Trim(m.key, `"`), m.value, saw})
			}
		}
		o, store := *d.Operation, randomStore{list: k.list}
		o.Input, o.Output = store.text(steps, false), store.text(steps, true)
		proof = append(proof, o)
	}
	return proof
}

// amongOthers returns the operations of a proof, and the others with unknown outcomes and clients.
func amongOthers(ops []history.Operation, a checker.Anomaly) (reduced []history.Operation) {
	for at, o := range ops {
		switch {
		case slices.Contains(a.Ops, o.Call):
		case o.Outcome == history.Fail:
			continue
		default:
			o.Outcome, o.Output, o.Process = history.Info, nil, history.Process(1000+at)
		}
		reduced = append(reduced, o)
	}
	return reduced
}

// These histories are too long for the reference checker, but their proofs are not. Their cycles
// have detours and shortcuts, and several anomalies meet in one transaction.
func TestProofs_LongerHistories(t *testing.T) {
	for _, k := range txnModels() {
		t.Run(k.name, func(t *testing.T) {
			tryRandom(t, rounds(400), func(r *rand.Rand, c *statistics) error {
				p := newRandomStore(r, k.list)
				p.txns, p.lies, p.unknown = 10+r.IntN(20), p.lies/8, p.unknown/2
				if r.IntN(4) == 0 {
					p.engine = replicated
				}
				if k.recurs {
					p.txns /= 2
				}
				ops := k.history(p, c)
				for _, l := range Isolations() {
					if _, err := k.judge(ops, l, c); err != nil {
						return fmt.Errorf("%s: %w\n%s", l.Isolation, err, dump(ops))
					}
				}
				return nil
			})
		})
	}
}

// Random histories seldom have these shapes.
func TestProofs_RareShapes(t *testing.T) {
	lists, registers := txnModels()[0], txnModels()[1]
	for name, c := range map[string]struct {
		model   txnModel
		history string
	}{
		"an element that no transaction appended, twice": {lists, `
			1 r x
			1 ok x=[7,7]`},
		"an element of another list": {lists, `
			1 append y 7
			1 ok
			1 r x
			1 ok x=[7]`},
		"a client misses its append, and another one sees it later": {lists, `
			1 append x 1
			1 ok
			1 r x
			1 ok x=[]
			2 r x
			2 ok x=[1]
			2 r y
			2 ok y=[]`},
		"aborted elements in lists that differ": {lists, `
			1 append x 9
			1 fail
			2 r x, append x 1
			3 r x, append x 2
			2 ok x=[9]
			3 ok x=[]`},
		"a transaction that timed out and wrote twice": {registers, `
			1 w x 1, w x 2, w y 3
			1 info
			2 r x, r y
			2 ok x=2 y=null`},
		"two updates of different writes of one transaction": {registers, `
			1 w x 1, w x 2
			1 ok
			2 r x, w x 3
			2 ok x=1
			3 r x, w x 4
			3 ok x=2`},
		"a cycle of reads with a shortcut that holds only for snapshots": {registers, `
			1 r a, r x, w x 1, w b 2
			2 r b, w c 3
			3 r c, w x 4, w a 5
			1 ok a=5 x=null
			2 ok b=2
			3 ok c=3`},
	} {
		for _, l := range Isolations() {
			if err := c.model.agreeAt(parseHistory(t, c.history).Operations, l, newStatistics()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
