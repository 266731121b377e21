package nemesis

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Planned is a step as far as it is known before the run. Two things are not known yet: which nodes
// a selector will choose, and when exactly the later steps of a sequence begin.
type Planned struct {
	Entry, Round, Step int // positions in the schedule, from 0 on
	Depth              int // how many `meanwhile` lists the step is nested in
	// At is counted from the moment when the clients begin. The first step of a round begins at this
	// time. Each later step begins when the previous one is over, with its condition met and its
	// effect proved; its At assumes that this takes no longer than the schedule says.
	At   time.Duration
	What Step

	first bool // in its list
}

func (p Planned) String() string {
	about := strings.Repeat("    ", p.Depth)
	if p.Step > 0 && !p.first {
		about += "then "
	}
	return fmt.Sprintf("%9v  %s%s", p.At.Round(time.Millisecond), about, p.What)
}

// Place is the position of the step in the schedule, as the history records it for a fault.
func (p Planned) Place() string { return fmt.Sprintf("%d.%d.%d", p.Entry+1, p.Round+1, p.Step+1) }

// Plan returns the steps of a run of this length, in order of time. It depends on nothing but its
// arguments and the schedule, and Run carries out exactly these steps.
func (s Schedule) Plan(seed uint64, length time.Duration) []Planned {
	var plan []Planned
	for i, e := range s {
		for k := range e.rounds(length) {
			at := e.begin(k)
			if e.Jitter > 0 {
				at = plus(at, time.Duration(stream(seed, i, k, jitterStream).Int64N(int64(e.Jitter)+1)))
			}
			plan = append(plan, planned(e.Steps, Planned{Entry: i, Round: k, At: at})...)
		}
	}
	slices.SortStableFunc(plan, func(a, b Planned) int { return cmp.Compare(a.At, b.At) })
	return plan
}

// planned returns the steps of a list that begins at the position of p.
func planned(steps []Step, p Planned) (plan []Planned) {
	p.first = true
	for _, step := range steps {
		p.What = step
		inside := p
		inside.Step, inside.Depth = p.Step+1, p.Depth+1
		plan = append(append(plan, p), planned(step.Meanwhile, inside)...)
		p.Step, p.At, p.first = p.Step+1+size(step.Meanwhile), plus(p.At, step.length()), false
	}
	return plan
}

// jitterStream takes the place of the step number in the random stream for jitter.
const jitterStream = 1<<20 - 1

// stream returns a random source for one step only. So the choices of one fault never depend on
// when another one struck.
func stream(seed uint64, entry, round, step int) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(entry)<<40|uint64(round)<<20|uint64(step)))
}
