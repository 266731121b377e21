package nemesis

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"schism/configs/strictyaml"
	"schism/history"
)

// Schedule says which faults strike when. Its entries run side by side, the steps of one entry in
// turn.
type Schedule []Entry

// Entry is a single fault or a sequence of steps. It happens once, or repeatedly.
type Entry struct {
	At time.Duration // since the clients began
	// Every is the time from the start of one round to the start of the next; 0: each begins when the
	// one before it is over.
	Every  time.Duration
	Jitter time.Duration // each round begins up to this much later; the seed decides how much
	// Times is the number of rounds; 0: one, or with Every as many as are certain to end in the run.
	Times    int
	Sequence bool // written as a sequence, even if it has only one step
	Steps    []Step
}

// Step is a fault, an operation, a wait of length For, or a condition that must become true within
// For. A fault lasts for For, or until its condition is true, or as long as the steps in Meanwhile
// take. One of these can End it sooner.
type Step struct {
	Name      string        // by which later steps refer to the nodes of the fault; empty: none does
	Fault     Fault         // nil: none
	Ask       *Ask          // nil: none
	End       string        // the name of a fault around this step, which ends now
	Until     Condition     // the zero value: none
	For       time.Duration // with Until: the time limit for the condition
	Meanwhile []Step
	AtOnce    bool          // the steps in Meanwhile begin while the fault is proved, and not after that
	AtMost    time.Duration // the fault ends after this time, even if those steps go on; 0: no limit
}

// Length is the longest time that one round can take according to the schedule. Operations, and
// applying and proving the faults, take additional time.
func (e Entry) Length() time.Duration { return length(e.Steps) }

func length(steps []Step) time.Duration {
	var sum time.Duration
	for _, s := range steps {
		sum = plus(sum, s.length())
	}
	return sum
}

func (s Step) length() time.Duration { return plus(s.For, length(s.Meanwhile)) }

// fixedLength is how long a fault lasts, or 0 if a condition or other steps decide that.
func (s *Step) fixedLength() time.Duration {
	if s.Until != (Condition{}) {
		return 0
	}
	return s.For
}

// StartsNodes reports whether a fault that strikes after this time, without needing a leader,
// starts nodes when it ends. Such a fault also starts nodes that exited by themselves.
func (s Schedule) StartsNodes(seed uint64, length, after time.Duration) bool {
	return slices.ContainsFunc(s.Plan(seed, length), func(p Planned) bool { return p.At >= after && p.startsNodes() })
}

func (p Planned) startsNodes() bool {
	switch p.What.Fault.(type) {
	case *Kill, *Shutdown, *Restart, *RollingRestart, *CorruptTail, *PowerLoss, *tornPowerLoss, *FullDisk, *BrokenDisk:
		return !p.What.Names(Leader, FormerLeader, Followers, OneFollower, RegionLeader)
	}
	return false
}

// Shortest returns the shortest time that the schedule can take in a run of this length: all
// conditions are true at once, and only explicit waits take time.
func (s Schedule) Shortest(length time.Duration) (longest time.Duration) {
	for _, e := range s {
		begin := plus(e.At, times(cmp.Or(e.Every, shortest(e.Steps)), e.rounds(length)-1))
		longest = max(longest, plus(begin, shortest(e.Steps)))
	}
	return longest
}

func shortest(steps []Step) (sum time.Duration) {
	for _, s := range steps {
		if s.Until == (Condition{}) {
			sum = plus(sum, s.For)
		}
		sum = plus(sum, shortest(s.Meanwhile))
	}
	return sum
}

// each visits the steps in order, each before the steps in its Meanwhile.
func each(steps []Step, visit func(s *Step)) {
	for i := range steps {
		visit(&steps[i])
		each(steps[i].Meanwhile, visit)
	}
}

// size returns the number of steps, including those in Meanwhile.
func size(steps []Step) (n int) {
	each(steps, func(*Step) { n++ })
	return n
}

// begin returns the latest time at which round k begins, without its jitter.
func (e Entry) begin(k int) time.Duration { return plus(e.At, times(cmp.Or(e.Every, e.Length()), k)) }

// end returns the latest time at which round k is over.
func (e Entry) end(k int) time.Duration { return plus(plus(e.begin(k), e.Jitter), e.Length()) }

// rounds returns the number of rounds in a run of this length. It does not depend on the seed,
// because a verdict relies on all of them.
func (e Entry) rounds(length time.Duration) int {
	first := e.end(0)
	switch {
	case e.Times > 0:
		return e.Times
	case e.Every == 0 || first > length:
		return 1
	}
	return int((length-first)/e.Every) + 1
}

// maxSteps limits a schedule, all rounds together. Many runs prove more than a single run with more
// steps.
const maxSteps = 10_000

// plus and times return the longest possible duration instead of overflowing: a file may contain
// any number.
func plus(a, b time.Duration) time.Duration {
	if a > math.MaxInt64-b {
		return math.MaxInt64
	}
	return a + b
}

func times(d time.Duration, n int) time.Duration {
	if n > 0 && d > math.MaxInt64/time.Duration(n) {
		return math.MaxInt64
	}
	return d * time.Duration(n)
}

// Faults returns the faults of the schedule in a run of this length. All of them must strike,
// whatever the seed is.
func (s Schedule) Faults(length time.Duration) []Planned {
	return slices.DeleteFunc(s.Plan(0, length), func(p Planned) bool { return p.What.Fault == nil })
}

// Asks returns the number of operations of the schedule in a run of this length.
func (s Schedule) Asks(length time.Duration) (n int) {
	for _, e := range s {
		each(e.Steps, func(step *Step) {
			if step.Ask != nil {
				n += e.rounds(length)
			}
		})
	}
	return n
}

// Each visits all steps, in the order in which they are written.
func (s Schedule) Each(visit func(*Step)) {
	for _, e := range s {
		each(e.Steps, visit)
	}
}

// Names reports whether the step itself chooses nodes by one of these selectors, or waits for such
// a leader.
func (s *Step) Names(selectors ...Selector) bool {
	if s.Until.ofLeaders() && s.Until != (Condition{}) {
		leader := Leader
		if s.Until.region {
			leader = RegionLeader
		}
		if slices.Contains(selectors, leader) {
			return true
		}
	}
	own := append(s.Selectors(), s.Until.moment.selectors()...)
	return slices.ContainsFunc(own, func(own *Selector) bool { return slices.Contains(selectors, *own) })
}

// CheckIn is Check for a cluster with a layout.
func (s Schedule) CheckIn(nodes []string, l history.Layout, length time.Duration, d *strictyaml.Document) {
	s.checkNames(nodes, d)
	steps := 0
	for i := range s {
		s[i].check(nodes, l, d)
		if length == 0 {
			continue // another check reports this
		}
		n, in := s[i].rounds(length), size(s[i].Steps)
		if n > (maxSteps-steps)/in {
			d.Errorf("increase every, or reduce times", []any{&s[i].Times, &s[i].Every, &s[i]},
				"the schedule has more than %d steps", maxSteps)
			return
		}
		steps += n * in
		s[i].checkLength(length, d)
	}
}

// checkNames reports references to steps that the schedule does not have, and names that two steps
// share.
func (s Schedule) checkNames(nodes []string, d *strictyaml.Document) {
	operations, all := make(map[string]bool), make(map[string]bool)
	s.Each(func(step *Step) {
		name := step.name()
		if name == "" {
			return
		}
		at := []any{&step.Name}
		if step.Ask != nil {
			at = []any{&step.Ask.Name}
			operations[name] = true
		}
		if !stepName().MatchString(name) {
			d.Errorf("use letters, digits and hyphens", at, "invalid name %q", name)
		} else if all[name] {
			d.Errorf("give it another name", at, "two steps have the name %s", name)
		}
		all[name] = true
	})
	known := slices.Sorted(maps.Keys(operations))
	s.Each(func(step *Step) {
		if t := step.Until.test; (t == held || t == answered) && !operations[step.Until.name] {
			d.Errorf(strictyaml.DidYouMean(step.Until.name, known), []any{&step.Until},
				"the schedule has no operation named %s", step.Until.name)
		}
		if f, ok := step.Fault.(*Failpoint); ok && f.UpTo != "" && !operations[f.UpTo] {
			d.Errorf(strictyaml.DidYouMean(f.UpTo, known), []any{&f.UpTo}, "the schedule has no operation named %s", f.UpTo)
		}
	})
	s.checkNodesOf(slices.Sorted(maps.Keys(all)), nodes, d)
}

func (e *Entry) check(nodes []string, l history.Layout, d *strictyaml.Document) {
	each(e.Steps, func(step *Step) {
		if step.Fault != nil {
			step.checkFault(nodes, l, d)
			step.checkLoad(d)
		}
		if step.Ask != nil {
			step.Ask.check(nodes, d)
		}
		step.Until.check(nodes, d)
		step.checkPool(nodes, l, d)
	})
	checkEnds(e.Steps, nil, d)
	if round := plus(e.Length(), e.Jitter); e.Every > 0 && round > e.Every {
		d.Errorf("increase every, or make the fault shorter", []any{&e.Every},
			"a round can take %v, but the next one starts after %v", round, e.Every)
	}
}

// checkEnds reports steps that end a fault which is not around them.
func checkEnds(steps []Step, around []string, d *strictyaml.Document) {
	for i := range steps {
		s := &steps[i]
		if s.End != "" && !slices.Contains(around, s.End) {
			d.Errorf("name a fault, and end it from within its meanwhile", []any{&s.End},
				"no fault around this step has the name %s", s.End)
		}
		checkEnds(s.Meanwhile, append(around, s.Name), d)
	}
}

// checkLength reports an entry that does not end within the run.
func (e *Entry) checkLength(length time.Duration, d *strictyaml.Document) {
	n := e.rounds(length)
	switch end := e.end(n - 1); {
	case end <= length:
	case n > 1:
		d.Errorf("increase the duration of the workload, or reduce times", []any{&e.Times, e},
			"round %d of %d would end %v after the start, but the run lasts %v", n, n, end, length)
	default:
		d.Errorf("increase the duration of the workload, or make the fault shorter", []any{&e.At, e},
			"the fault would end %v after the start, but the run lasts %v", end, length)
	}
}

func (e Entry) String() string {
	text := fmt.Sprintf("at %v", e.At)
	if e.Every > 0 {
		text += fmt.Sprintf(" and every %v", e.Every)
	} else if e.Times > 1 {
		text += fmt.Sprintf(", %d times in a row:", e.Times)
	}
	return text + " " + strings.Join(texts(e.Steps), ", then ")
}

// String is the step on one line: "partition: [leader, rest], for 2s".
func (s Step) String() string {
	var parts []string
	if s.Fault != nil {
		parts = append(parts, s.Fault.String())
	}
	if s.End != "" {
		parts = append(parts, "end: "+s.End)
	}
	if len(s.Meanwhile) > 0 && s.AtMost > 0 {
		parts = append(parts, fmt.Sprintf("at most %v", s.AtMost))
	}
	switch {
	case s.Ask != nil:
		parts = append(parts, s.Ask.String())
	case s.End != "" && s.Until.moment == nil:
	case len(s.Meanwhile) > 0 && s.AtOnce:
		parts = append(parts, "at once, meanwhile:")
	case len(s.Meanwhile) > 0:
		parts = append(parts, "meanwhile:")
	case s.Until != Condition{}:
		parts = append(parts, fmt.Sprintf("until: %s, within %v", s.Until, s.For))
	case s.Fault == nil:
		parts = append(parts, fmt.Sprintf("wait %v", s.For))
	case s.For > 0:
		parts = append(parts, fmt.Sprintf("for %v", s.For))
	}
	if s.Name != "" {
		parts = slices.Insert(parts, 1, "name: "+s.Name)
	}
	return strings.Join(parts, ", ")
}
