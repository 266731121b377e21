// Package checkertest compares the linearizability checks with the definition of linearizability.
//
// It creates small random histories of an object that sometimes lies, and judges each history in
// every available way. Two of these ways know only the definition. All must agree. It also tests
// the proof of each finding: its operations must be illegal on their own, whatever the other
// operations may have done, and each claim of its sentences must be true for the whole history.
package checkertest

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"schism/checker"
	"schism/history"
)

var (
	histories = flag.Int("histories", 0, "random histories of each kind to judge in every way; 0: the usual number of "+
		"each test")
	seed    = flag.Uint64("seed", 1, "seed of the random histories")
	explain = flag.Int("explain", 1, "explain one history in `N`, and test the explanation")
)

// Rounds returns how many random histories a test judges: -histories if it is set, otherwise the
// usual number, and a quarter of that with -short.
func Rounds(usual int) int {
	switch {
	case *histories > 0:
		return *histories
	case testing.Short():
		return usual / 4
	}
	return usual
}

// Closely reports whether the history with a number gets the costly tests of its findings. All do
// with -histories, and otherwise one in nine.
func Closely(number int) bool { return *histories > 0 || number%9 == 0 }

// Seed is the value of -seed.
func Seed() uint64 { return *seed }

// Kind is one kind of object and the ways to judge it.
type Kind struct {
	Name string
	Definition
	Object    func(*rand.Rand, Shape) Object
	Judge     func(*history.History) (Judgement, error)
	Histories int      // in a test run
	Quick     float64  // percentage of histories that the near-linear check must decide, at least
	Anomalies []string // each must occur
	// Unknown limits the unknown operations of a history; 0 means mostUnknown. If each order of
	// changes leads to a different state, one more of them can cost Porcupine and brute force
	// gigabytes and minutes.
	Unknown int
	// Anytime: a proof must hold even if all other operations had been called at the beginning. Its
	// operations show the effects of the others, so without them the test would prove nothing.
	Anytime bool
	// Finals: some histories are also judged with final states of the nodes.
	Finals bool
	// Borrowed reports whether the sentences of a finding come from another check, which tests them
	// itself. It may be nil.
	Borrowed func(checker.Anomaly) bool
	Initial  history.Initial // initial values of the keys, the same as Definition.Start
}

// Judgement is the result of all checks for one history.
type Judgement struct {
	Linearizable map[string]bool // by check
	Quick        bool            // the near-linear check decided it
	// Explain returns the findings. It may also return an error that describes any other mistake.
	Explain func(linearizable bool) ([]checker.Anomaly, error)
}

// Agree judges random histories of each kind.
func Agree(t *testing.T, kinds []Kind) {
	for i := range kinds {
		k := &kinds[i]
		t.Run(k.Name, func(t *testing.T) {
			t.Parallel()
			all := k.agree(t, Rounds(k.Histories))
			t.Log(all)
			all.check(t, k)
		})
	}
}

// Fuzz does the same without an end.
func Fuzz(f *testing.F, kinds []Kind) {
	for i := range kinds {
		f.Add(uint64(i), uint64(2), uint8(i))
	}
	f.Fuzz(func(t *testing.T, a, b uint64, kind uint8) {
		if _, err := kinds[int(kind)%len(kinds)].agreeInPart(10, a, b); err != nil {
			t.Fatal(err)
		}
	})
}

func (k *Kind) agree(t *testing.T, rounds int) tally {
	const parts = 4
	var mu sync.Mutex
	var wg sync.WaitGroup
	all := tally{names: make(map[string]int)}
	for part := range parts {
		wg.Go(func() {
			mine, err := k.agreeInPart(rounds/parts, *seed, uint64(part))
			if err != nil {
				t.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			all.merge(mine)
		})
	}
	wg.Wait()
	return all
}

func (k *Kind) agreeInPart(rounds int, a, b uint64) (tally, error) {
	r := rand.New(rand.NewPCG(a, b))
	count := tally{names: make(map[string]int)}
	for range rounds {
		ops := k.random(r)
		if err := k.compare(ops, &count); err != nil {
			return count, fmt.Errorf("%w\n%s", err, Dump(ops))
		}
	}
	return count, nil
}

// mostUnknown keeps the number of orders small enough to try them all: an unknown operation can
// stand anywhere.
const mostUnknown = 6

func (k *Kind) random(r *rand.Rand) []history.Operation {
	for {
		s := RandomShape(r)
		ops := s.Play(r, k.Object(r, s))
		unknown := 0
		for _, o := range ops {
			if o.Outcome == history.Info {
				unknown++
			}
		}
		if unknown <= cmp.Or(k.Unknown, mostUnknown) {
			Stamp(ops)
			return ops
		}
	}
}

func (k *Kind) compare(ops []history.Operation, count *tally) error {
	want := k.BruteForce(ops)
	h := &history.History{Header: history.Header{Initial: k.Initial}, Operations: ops}
	j, err := k.Judge(h)
	if err != nil {
		return err
	}
	for _, got := range j.Linearizable {
		if got != want {
			return fmt.Errorf("brute force says linearizable: %v; %v", want, j.Linearizable)
		}
	}
	count.add(ops, want, j.Quick)
	if count.all%*explain != 0 {
		return nil
	}
	found, err := j.Explain(want)
	switch {
	case err != nil:
		return err
	case want != (len(found) == 0):
		return fmt.Errorf("linearizable: %v, and the findings are %+v", want, found)
	}
	for _, a := range found {
		count.names[a.Name]++
		count.longest = max(count.longest, len(a.Ops))
	}
	closely := Closely(count.all / *explain)
	if err := k.checkFindings(h, found, closely); err != nil || !k.Finals || !closely {
		return err
	}
	h = withFinals(rand.New(rand.NewPCG(*seed, uint64(count.all))), h)
	if j, err = k.Judge(h); err == nil {
		found, err = j.Explain(want)
	}
	if err = cmp.Or(err, k.checkFindings(h, found, true)); err != nil {
		return fmt.Errorf("with the final states\n%s%w", Dump(h.FinalReads), err)
	}
	return nil
}

// withFinals returns the history with final states of three nodes. Each is a value that was read,
// or none.
func withFinals(r *rand.Rand, h *history.History) *history.History {
	values := []string{"null"}
	for _, o := range h.Operations {
		if o.F == history.Read && o.Outcome == history.OK {
			values = append(values, string(o.Output))
		}
	}
	most, one := values[r.IntN(len(values))], values[r.IntN(len(values))]
	end := Finals(nil, Holds("n1", 1, most), Holds("n2", 1, most), Holds("n3", 1, one))
	end.Header.Initial, end.Operations = h.Header.Initial, h.Operations
	return end
}

// checkFindings tests the proof and the sentences of each finding.
func (k *Kind) checkFindings(h *history.History, found []checker.Anomaly, closely bool) error {
	for _, a := range found {
		err := k.checkProof(h, a, closely)
		if err == nil && closely && (k.Borrowed == nil || !k.Borrowed(a)) {
			err = Truthful(h, a)
		}
		if err != nil {
			return fmt.Errorf("%s, proved by %v: %w: %s", a.Name, a.Ops, err, a.Message)
		}
	}
	return nil
}

// checkProof tests the proof of one finding.
func (k *Kind) checkProof(h *history.History, a checker.Anomaly, closely bool) error {
	ops := slices.Clone(h.Operations)
	for _, o := range h.FinalReads {
		o = finalValue(o, a.Key)
		if o.F = history.Read; o.Call == a.Focus {
			ops = append(ops, o)
		}
	}
	var alone []history.Operation
	for _, o := range ops {
		if slices.Contains(a.Ops, o.Call) {
			alone = append(alone, o)
		}
	}
	if len(alone) != len(a.Ops) || !slices.Contains(a.Ops, a.Focus) {
		return fmt.Errorf("it names a missing operation, or its focus %d is not part of it", a.Focus)
	}
	if k.BruteForce(alone) {
		return fmt.Errorf("it is linearizable on its own")
	}
	if k.Porcupine(alone) {
		return fmt.Errorf("Porcupine finds it linearizable on its own")
	}
	long := len(h.Operations) > 10 // with more free operations, brute force takes too long
	if (closely || !long) && k.BruteForce(k.withOthers(ops, a, long || inTime.MatchString(a.Proof))) {
		return fmt.Errorf("it is linearizable together with changes of other operations")
	}
	return nil
}

// inTime matches the proofs that rely on the other operations having ended when they did.
var inTime = regexp.MustCompile(`call and (its|their) answer|^no put that|^register .* alone`)

// withOthers returns the operations of a finding, together with all others that change something.
// The others may take effect or not. If inTime is set they do so before their answer, and otherwise
// at any time.
func (k *Kind) withOthers(ops []history.Operation, a checker.Anomaly, inTime bool) []history.Operation {
	var all []history.Operation
	for _, o := range ops {
		if !slices.Contains(a.Ops, o.Call) {
			reads := o.F == history.Read || o.F == history.Get || o.F == history.Dequeue && string(o.Output) == "null"
			if o.Outcome == history.Fail || reads {
				continue
			}
			if inTime && o.Outcome == history.OK {
				o.Error = optional
			}
			if o.Outcome = history.Info; o.F != history.Dequeue {
				o.Output = nil
			}
			if k.Anytime && !inTime {
				o.Call = -1
			}
		}
		all = append(all, o)
	}
	return all
}

// Dump formats a history for error messages, with one operation per line.
func Dump(ops []history.Operation) string {
	var b strings.Builder
	for _, o := range ops {
		fmt.Fprintf(&b, "%2d-%2d  client %d  %-8s %-8s %-4s output %s found %s %s\n", o.Call, o.Return, o.Process, o.F,
			o.Input, o.Outcome, o.Output, o.Found(), o.Error)
	}
	return b.String()
}
