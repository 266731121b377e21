package eventual

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// counter knows the sums that a counter may have: least + i for each bit i of sums.
type counter struct {
	least int64
	sums  *big.Int
	acked int64   // the sum of the acknowledged adds
	open  []int64 // the amounts of the adds without an answer
	adds  []add
}

type add struct {
	*history.Operation
	amount int64
}

func newCounter() *counter { return &counter{sums: big.NewInt(1)} }

// Limits for an amount, for the difference of the least and the greatest sum, and for the steps of
// a search for late adds.
const mostAmount, mostOpen, mostSteps = 1 << 32, 1 << 24, 1 << 20

func (c *counter) add(o *history.Operation) error {
	n, err := history.Whole(o.Input)
	switch size := max(n, -n); {
	case err != nil:
		return err
	case n > mostAmount || n < -mostAmount:
		return fmt.Errorf("the amount %d is beyond the limit of %d", n, mostAmount)
	case o.Outcome == history.OK:
		c.least, c.acked = c.least+n, c.acked+n
	case o.Outcome == history.Info && int64(c.sums.BitLen())+size > mostOpen:
		return fmt.Errorf("the adds without an answer amount to more than %d", mostOpen)
	case o.Outcome == history.Info:
		c.least, c.open = c.least+min(n, 0), append(c.open, n)
		c.sums.Or(c.sums, new(big.Int).Lsh(c.sums, uint(size)))
	}
	c.adds = append(c.adds, add{o, n})
	return nil
}

func (c *counter) most() int64 { return c.least + int64(c.sums.BitLen()) - 1 }

func (c *counter) allows(n int64) bool {
	return c.least <= n && n <= c.most() && c.sums.Bit(int(n-c.least)) == 1
}

func sumOf(read *history.Operation) (int64, error) {
	if history.IsNil(read.Output) {
		return 0, nil
	}
	return history.Whole(read.Output)
}

func (*counter) value(read *history.Operation) string {
	n, _ := sumOf(read) // check reports the error
	return fmt.Sprint(n)
}

// grows lets each add without an answer take effect before both reads, between them, or never.
func (c *counter) grows(from, to *history.Operation) (bool, error) {
	first, _ := sumOf(from) // check has parsed both
	second, _ := sumOf(to)
	if !c.allows(first) || !c.allows(second) {
		return false, nil
	}
	type lack struct{ before, between int64 } // what the adds that are left must amount to
	var down, up int64                        // the least and the most that they can
	for _, n := range c.open {
		down, up = down+min(n, 0), up+max(n, 0)
	}
	lacks, steps := map[lack]bool{{first - c.acked, second - first}: true}, 0
	for _, n := range c.open {
		down, up = down-min(n, 0), up-max(n, 0)
		next := make(map[lack]bool)
		for l := range lacks {
			for _, l := range []lack{l, {l.before - n, l.between}, {l.before, l.between - n}} {
				if min(l.before, 0)+min(l.between, 0) >= down && max(l.before, 0)+max(l.between, 0) <= up {
					next[l] = true
				}
			}
		}
		lacks, steps = next, steps+len(next)
		if lacks[lack{}] {
			return true, nil
		}
		if steps > mostSteps {
			return false, errors.New("its final reads differ, and too many adds without an answer could explain that")
		}
	}
	return false, nil
}

// cause is a way in which adds can make a sum wrong.
type cause struct {
	name, words string
	outcome     history.Kind // of these adds
	sign        int64        // of their effect on the sum
}

var causes = []cause{
	{checker.LostWrite, "acknowledged adds are missing", history.OK, -1},
	{checker.DirtyRead, "refused adds count", history.Fail, 1},
	{checker.DuplicateApply, "adds count twice", history.OK, 1},
	{checker.DuplicateApply, "adds count twice", history.Info, 1},
}

// explains returns an add that makes the sum n by this cause. With alone it does so by itself.
// Otherwise it is one of several that together move the sum far enough.
func (c *counter) explains(by cause, n int64, alone bool) *history.Operation {
	gap := n - min(max(n, c.least), c.most())
	left := max(gap, -gap)
	for _, a := range c.adds {
		switch effect := by.sign * a.amount; {
		case a.Outcome != by.outcome:
		case alone && c.allows(n-effect):
			return a.Operation
		case !alone && (gap > 0 && effect > 0 || gap < 0 && effect < 0):
			left -= max(effect, -effect)
			if left <= 0 || by.name == checker.DuplicateApply { // an add may count many times
				return a.Operation
			}
		}
	}
	return nil
}

// check names a wrong sum after the first cause that explains it, and mentions the others.
func (c *counter) check(read *history.Operation, found *engine.Findings) error {
	n, err := sumOf(read)
	if err != nil || c.allows(n) {
		return err
	}
	despite := "no choice of the adds without an answer has this sum"
	switch {
	case n < c.least:
		despite = fmt.Sprintf("the adds amount to at least %d", c.least)
	case n > c.most():
		despite = fmt.Sprintf("the adds amount to at most %d", c.most())
	}
	name, words := checker.DirtyRead, []string(nil)
	var example *history.Operation
	for _, alone := range []bool{true, false} {
		for _, by := range causes {
			add := c.explains(by, n, alone)
			if add != nil && example == nil {
				name, example = by.name, add
			}
			if add != nil && !slices.Contains(words, by.words) {
				words = append(words, by.words)
			}
		}
		if example != nil {
			despite += ": " + strings.Join(words, ", or ")
			break
		}
	}
	found.Add(name, "at the end each acknowledged add counts once, and one without an answer once or never.",
		func() string { return returned(read) + ", although " + despite }, read, example)
	return nil
}

func (*counter) difference(a, b *history.Operation) string {
	return fmt.Sprintf("%s, but %s returned %s", returned(a), engine.ShowAt(b), checker.ShowValue(b.Output))
}
