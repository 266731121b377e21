package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// WallClock makes the wall clocks of nodes wrong, as an operator or a faulty time server does.
// Their monotonic clocks do not change. The proof reads the clock of every process.
type WallClock struct {
	At Group `yaml:"at"`
	// One of the others is set. At the rate 1.1, the clock gains 0.1 s in each second.
	Forward time.Duration `yaml:"forward,omitempty"`
	Back    time.Duration `yaml:"back,omitempty"`
	Rate    float64       `yaml:"rate,omitempty"`
}

// Bounds on the change of a wall clock. With a smaller one, a fault could hardly have an effect.
// With a larger one, the clock would reach the years before 1970.
const (
	leastSet = time.Second
	mostSet  = 50 * 365 * 24 * time.Hour
)

func (w *WallClock) Kind() string              { return "wall-clock" }
func (w *WallClock) String() string            { return "wall-clock: " + inOneLine(w) }
func (w *WallClock) MarshalYAML() (any, error) { return flowFields(*w) }

// Check reports missing nodes, and a change that cannot be measured.
func (w *WallClock) Check(nodes []string, d *strictyaml.Document) {
	changes := 0
	for _, set := range []bool{w.Forward != 0, w.Back != 0, w.Rate != 0} {
		if set {
			changes++
		}
	}
	if len(w.At) == 0 || changes != 1 {
		d.Errorf("write wall-clock: {at: n1, back: 20s}", []any{w},
			"a wall clock needs at, and one of forward, back and rate")
		return
	}
	w.At.check(nodes, d)
	if w.Rate != 0 {
		checkRate(&w.Rate, d)
	} else if by := w.Forward + w.Back; by < leastSet || by > mostSet {
		d.Errorf(fmt.Sprintf("use %v to %v", leastSet, mostSet), []any{&w.Forward, &w.Back},
			"a wall clock cannot be set forward or back by %v", by)
	}
}

func (w *WallClock) shift() cluster.ClockShift {
	if w.Rate != 0 {
		return cluster.ClockShift{Gain: w.Rate - 1}
	}
	return cluster.ClockShift{Offset: w.Forward - w.Back}
}

// Aim chooses the nodes.
func (w *WallClock) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, w.At)
	return &shiftClocks{chosen, w.shift()}, err
}

// shiftClocks is the strike of WallClock.
type shiftClocks struct {
	victims
	shift cluster.ClockShift
}

func (s *shiftClocks) Describe() history.Fault {
	about := s.struckBy(history.ClockWrong)
	if s.shift.Gain != 0 {
		about.What = fmt.Sprintf("of %s at rate %g", about.What, s.shift.Gain+1)
	} else {
		about.What = fmt.Sprintf("of %s by %v", about.What, s.shift.Offset)
	}
	return about
}

// Before returns an error if a clock is wrong already.
func (s *shiftClocks) Before(ctx context.Context, e *Env) error {
	if len(e.skewed.free(s.nodes)) < len(s.nodes) {
		return errors.New("another fault already changes some of these clocks")
	}
	right, seen, err := s.Gone(ctx, e)
	if err == nil && !right {
		err = fmt.Errorf("a clock is wrong even before the fault: %s", seen)
	}
	return err
}

func (s *shiftClocks) Apply(ctx context.Context, e *Env) error {
	return e.skewed.change(s.nodes, +1, func(_, _ []string) error { return s.set(ctx, e, s.nodes, s.shift) })
}

func (s *shiftClocks) Undo(ctx context.Context, e *Env) error {
	return e.skewed.change(s.nodes, -1, func(_, free []string) error {
		return s.set(ctx, e, free, cluster.ClockShift{})
	})
}

func (s *shiftClocks) set(ctx context.Context, e *Env, nodes []string, to cluster.ClockShift) error {
	return nodeset.Each(nodes, func(node string) error { return e.clocks().SetWallClock(ctx, node, to) })
}

// Bites reads the clocks again if some are right: a program that has just started gets the wrong
// time a few milliseconds later.
func (s *shiftClocks) Bites(ctx context.Context, e *Env) (holds bool, seen string, err error) {
	for range probeTries {
		holds, seen, err = s.all(ctx, e, s.nodes, s.shift)
		if holds || err != nil {
			break
		}
		clock.Sleep(ctx, gonePoll)
	}
	return holds, seen, err
}

// Gone does not measure nodes that are down or have exited, and clocks that another fault changes.
func (s *shiftClocks) Gone(ctx context.Context, e *Env) (bool, string, error) {
	up := slices.DeleteFunc(e.skewed.free(e.mustRun(s.nodes)), func(node string) bool {
		state, err := e.Cluster.State(ctx, node)
		return err == nil && state == cluster.Stopped
	})
	if len(up) == 0 {
		return true, "no clock to measure", nil
	}
	return s.all(ctx, e, up, cluster.ClockShift{})
}

// all reports whether the clocks of all processes of the nodes are as wanted.
func (s *shiftClocks) all(ctx context.Context, e *Env, nodes []string, want cluster.ClockShift) (bool, string, error) {
	reached, total := 0, 0
	var words []string
	for _, node := range nodes {
		clocks, err := readClocks(ctx, e, node, want.Gain != 0)
		if err != nil {
			return false, "", err
		}
		if len(clocks) == 0 {
			return false, "no process of " + node + " has a clock", nil
		}
		for _, c := range clocks {
			total++
			if sameShift(c, want) {
				reached++
			}
		}
		words = append(words, fmt.Sprintf("the wall clock of %s %s", node, shiftText(clocks[0], want.Gain != 0)))
	}
	words = append(words, fmt.Sprintf("%d of %d processes reached", reached, total))
	return reached == total, strings.Join(words, ", "), nil
}

// rateTime is how long the rate of a clock is measured.
const rateTime = 500 * time.Millisecond

// readClocks returns how wrong the clock of each process is. If rates is set, it also measures
// their gain.
func readClocks(ctx context.Context, e *Env, node string, rates bool) ([]cluster.ClockShift, error) {
	first, err := e.clocks().ReadWallClock(ctx, node)
	if err != nil {
		return nil, err
	}
	earlier := make(map[int]cluster.ClockReading)
	clocks := make([]cluster.ClockShift, len(first))
	for i, r := range first {
		clocks[i].Offset = r.Shown.Sub(r.Right)
		earlier[r.Process] = r
	}
	if !rates {
		return clocks, nil
	}
	clock.Sleep(ctx, rateTime)
	second, err := e.clocks().ReadWallClock(ctx, node)
	clocks = nil
	for _, r := range second {
		if was, ok := earlier[r.Process]; ok { // else it has just started
			shown, right := r.Shown.Sub(was.Shown), r.Right.Sub(was.Right)
			clocks = append(clocks, cluster.ClockShift{Offset: r.Shown.Sub(r.Right), Gain: float64(shown)/float64(right) - 1})
		}
	}
	return clocks, err
}

// sameShift reports whether a clock is as wrong as wanted, and certainly not right instead.
func sameShift(c, want cluster.ClockShift) bool {
	if want.Gain != 0 {
		return math.Abs(c.Gain-want.Gain) < math.Abs(want.Gain)/2
	}
	return (c.Offset - want.Offset).Abs() < leastSet/4
}

func shiftText(c cluster.ClockShift, rate bool) string {
	switch {
	case rate:
		return fmt.Sprintf("runs at %.2f of the right speed", c.Gain+1)
	case c.Offset >= leastSet/4:
		return fmt.Sprintf("is %.1f s ahead", c.Offset.Seconds())
	case c.Offset <= -leastSet/4:
		return fmt.Sprintf("is %.1f s behind", -c.Offset.Seconds())
	}
	return "is right"
}
