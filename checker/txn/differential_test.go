package txn

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
	"schism/internal/testenv"
)

// txnModel is a model of transactions, with its checker and its reference checker.
type txnModel struct {
	name      string
	list      bool
	recurs    bool // values recur
	checker   func(Isolation) checker.Checker
	reference func([]history.Operation, Isolation) bool
	names     []string // anomalies, each of which must be found
}

func txnModels() []txnModel {
	return []txnModel{{
		name: "list-append", list: true, checker: func(i Isolation) checker.Checker { return ListAppend{Isolation: i} },
		reference: ofLists.holds,
		names: []string{checker.DirtyRead, checker.DuplicateApply, checker.IncompatibleOrder, checker.Internal, checker.G0,
			checker.G1a, checker.G1b, checker.G1c, checker.GSingle, checker.GNonadjacent, checker.LostUpdate, checker.G2Item,
			checker.LostWrite},
	}, {
		name: "rw-register", checker: func(i Isolation) checker.Checker { return RWRegister{Isolation: i} },
		reference: ofRegisters.holds,
		names: []string{checker.DirtyRead, checker.G1a, checker.G1b, checker.G1c, checker.GSingle, checker.GNonadjacent,
			checker.G2Item, checker.Internal, checker.LostUpdate},
	}, {
		name: "recurring-values", recurs: true, reference: recurringHolds,
		checker: func(i Isolation) checker.Checker { return RWRegister{Isolation: i} },
		names: []string{checker.DirtyRead, checker.G1a, checker.G1b, checker.G1c, checker.GSingle, checker.G2Item,
			checker.Internal},
	}}
}

// rounds returns how many random cases a test tries. One goroutine judges each of them, so the race
// detector would only make them ten times slower.
func rounds(usual int) int {
	if testenv.Race() {
		usual /= 8
	}
	return checkertest.Rounds(usual)
}

// statistics describes the random histories of a test.
type statistics struct {
	histories, unknown int
	valid, invalid     map[Isolation]int
	names, forms       map[string]int // of anomalies, and of their clauses
	longest            int
}

func newStatistics() *statistics {
	return &statistics{valid: map[Isolation]int{}, invalid: map[Isolation]int{}, names: map[string]int{},
		forms: map[string]int{}}
}

// tryRandom calls try n times, or until it fails.
func tryRandom(t *testing.T, n int, try func(*rand.Rand, *statistics) error) *statistics {
	t.Helper()
	t.Parallel()
	r, c := rand.New(rand.NewPCG(checkertest.Seed(), uint64(n))), newStatistics()
	for range n {
		if err := try(r, c); err != nil {
			t.Fatal(err)
		}
	}
	t.Log(c)
	return c
}

func (c *statistics) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d histories, %d%% with unknown transactions; findings:", c.histories,
		100*c.unknown/max(1, c.histories))
	for _, name := range slices.Sorted(maps.Keys(c.names)) {
		fmt.Fprintf(&b, " %s %d", name, c.names[name])
	}
	fmt.Fprintf(&b, "; longest proof: %d transactions", c.longest)
	for _, l := range Isolations() {
		i := l.Isolation
		fmt.Fprintf(&b, "\n%-34s %d valid, %d invalid", i, c.valid[i], c.invalid[i])
	}
	for _, form := range slices.Sorted(maps.Keys(c.forms)) {
		fmt.Fprintf(&b, "\n%6d %s", c.forms[form], form)
	}
	return b.String()
}

// TestAgreesWithBruteForce judges random small histories at every level.
func TestAgreesWithBruteForce(t *testing.T) {
	for _, k := range txnModels() {
		t.Run(k.name, func(t *testing.T) {
			c := tryRandom(t, rounds(800), k.agree)
			if c.histories < 200 {
				return // too few to judge the generator by
			}
			valid := 0
			for _, n := range c.valid {
				valid += n
			}
			if p := 100 * valid / (c.histories * (len(Isolations()) - 1)); p < 30 || p > 70 {
				t.Errorf("%d%% of the verdicts are valid: want 30 to 70%%", p)
			}
			if p := 100 * c.unknown / c.histories; p < 45 {
				t.Errorf("%d%% of the histories have unknown transactions: want half of them", p)
			}
			for _, name := range k.names {
				if c.names[name] == 0 && c.histories >= 800 {
					t.Errorf("no history shows %s", name)
				}
			}
		})
	}
}

func FuzzAgreesWithBruteForce(f *testing.F) {
	f.Add(uint64(1), uint64(2), uint8(0))
	f.Add(uint64(1), uint64(2), uint8(1))
	f.Fuzz(func(t *testing.T, a, b uint64, kind uint8) {
		all := txnModels()
		if err := all[int(kind)%len(all)].agree(rand.New(rand.NewPCG(a, b)), newStatistics()); err != nil {
			t.Fatal(err)
		}
	})
}

// history returns a history of a store, and counts it.
func (k *txnModel) history(p *randomStore, c *statistics) []history.Operation {
	ops := p.history()
	if k.recurs {
		recur(p.Rand, ops)
	}
	c.histories++
	if slices.ContainsFunc(ops, func(o history.Operation) bool { return o.Outcome == history.Info }) {
		c.unknown++
	}
	return ops
}

func (k *txnModel) agree(r *rand.Rand, c *statistics) error {
	ops := k.history(newRandomStore(r, k.list), c)
	for _, l := range Isolations() {
		if l.causal() {
			continue // TestCausalConsistency judges shorter histories, because its reference checker is slow
		}
		if err := k.agreeAt(ops, l, c); err != nil {
			return err
		}
	}
	return nil
}

func (k *txnModel) agreeAt(ops []history.Operation, l Level, c *statistics) error {
	check, err := k.judge(ops, l, c)
	if want := k.reference(ops, l.Isolation); err == nil && want != (check.Verdict == checker.Valid) {
		err = fmt.Errorf("the reference checker says valid: %v, the check %v: %s %+v", want, check.Verdict, check.Message,
			check.Anomalies)
	}
	if err == nil && !k.list {
		err = k.checkInitialValues(ops, l.Isolation, check.Verdict)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w\n%s", k.name, l.Isolation, err, dump(ops))
	}
	return nil
}

// judge runs the check. It must decide the history, and prove each anomaly.
func (k *txnModel) judge(ops []history.Operation, l Level, c *statistics) (checker.Check, error) {
	h := &history.History{Operations: ops}
	if len(ops)%2 == 0 { // names depend on this, and verdicts do not
		h.FinalLooks = &history.Looks{}
	}
	check := k.checker(l.Isolation).Check(context.Background(), h)
	switch {
	case check.Verdict == checker.Valid && len(check.Anomalies) == 0:
		c.valid[l.Isolation]++
	case check.Verdict == checker.Invalid && len(check.Anomalies) > 0:
		c.invalid[l.Isolation]++
	default:
		return check, fmt.Errorf("%v: %s %+v", check.Verdict, check.Message, check.Anomalies)
	}
	for _, a := range check.Anomalies {
		if err := k.checkAnomaly(ops, l, a, c); err != nil {
			return check, err
		}
	}
	if want := summary(ops, l, check.Anomalies); check.Message != want {
		return check, fmt.Errorf("the summary is %q, want %q", check.Message, want)
	}
	return check, nil
}

// summary returns the summary of a check that has found these anomalies.
func summary(ops []history.Operation, l Level, found []checker.Anomaly) string {
	names, keys := make(map[string]bool), make(map[string]bool)
	for _, a := range found {
		names[a.Name] = true
	}
	if len(names) > 0 {
		return fmt.Sprintf("The transactions are not %s: %s.", l.Isolation,
			checker.ShowList(slices.Sorted(maps.Keys(names))))
	}
	_, all := refTxns(ops)
	for _, d := range all {
		for _, m := range d.steps {
			if m.writes || d.ok() { // a read without an answer saw no key
				keys[m.key] = true
			}
		}
	}
	return fmt.Sprintf("The history is %s. It has %s on %s.", l.Isolation, checker.ShowCount(len(ops), "transaction"),
		checker.ShowCount(len(keys), "key"))
}

// checkInitialValues judges the same history with other initial values of the registers: 0, which
// no transaction writes, and 1, which is written again. For the reference checker, a transaction
// that ends before all others writes the initial values.
func (k *txnModel) checkInitialValues(ops []history.Operation, i Isolation, want checker.Verdict) error {
	h := &history.History{Operations: ops}
	if got := k.checker(i).Check(context.Background(), checkertest.StartAt(h, "0")); got.Verdict != want {
		return fmt.Errorf("%v, and %v if the registers start at 0: %s", want, got.Verdict, got.Message)
	}
	if i.Level().Order != RealTime {
		return nil
	}
	again := checkertest.StartAt(h, "1")
	got := k.checker(i).Check(context.Background(), again)
	first := history.Operation{Process: 999, F: history.Txn, Outcome: history.OK, Call: -2, Return: -1,
		Input: history.Value(`[["w","x",1],["w","y",1],["w","z",1]]`)}
	first.Output = first.Input
	if fits := k.reference(append([]history.Operation{first}, again.Operations...), i); got.Verdict == checker.Valid &&
		!fits || got.Verdict == checker.Invalid && fits {
		return fmt.Errorf("the reference checker says valid: %v, the check %v if the registers start at 1: %s", fits,
			got.Verdict, got.Message)
	}
	return nil
}
