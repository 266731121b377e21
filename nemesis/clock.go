package nemesis

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// Clock changes the rate of the nodes' monotonic clocks: 0.1 is a tenth of the real speed. The
// clocks never go back. The proof reads them.
type Clock struct {
	At   Group   `yaml:"at"`
	Rate float64 `yaml:"rate"`
}

// Bounds on a rate. A rate closer to 1 could not be distinguished from 1 in a short time.
const (
	slowest, fastest = 0.01, 100
	minRateChange    = 0.01
)

func (c *Clock) Kind() string              { return "clock" }
func (c *Clock) String() string            { return "clock: " + inOneLine(c) }
func (c *Clock) MarshalYAML() (any, error) { return flowFields(*c) }

// Check reports missing nodes, and a rate that cannot be measured.
func (c *Clock) Check(nodes []string, d *strictyaml.Document) {
	if len(c.At) == 0 || c.Rate == 0 {
		d.Errorf("write clock: {at: n1, rate: 0.1}", []any{c}, "a clock needs both at and rate")
		return
	}
	c.At.check(nodes, d)
	checkRate(&c.Rate, d)
}

func checkRate(rate *float64, d *strictyaml.Document) {
	if *rate < slowest || *rate > fastest || math.Abs(*rate-1) < minRateChange {
		d.Errorf(fmt.Sprintf("use %g to %g, at least %g away from 1", slowest, float64(fastest), minRateChange),
			[]any{rate}, "invalid clock rate %g", *rate)
	}
}

// FromWithin marks a fault that needs Control.
func (c *Clock) FromWithin() {}

// Aim chooses the nodes.
func (c *Clock) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, c.At)
	return &setRates{victims: chosen, rate: c.Rate}, err
}

// setRates is the strike of Clock.
type setRates struct {
	victims
	rate float64
}

func (b *setRates) Describe() history.Fault {
	about := b.struckBy(history.ClockWrong)
	about.What = fmt.Sprintf("of %s at rate %g", about.What, b.rate)
	return about
}

// Before returns an error unless all clocks run at the normal rate.
func (b *setRates) Before(ctx context.Context, e *Env) error {
	return nodeset.Each(b.nodes, func(node string) error {
		p, err := measurePace(ctx, e, node, 1, b.rate)
		if err == nil && !p.holds(1) {
			err = fmt.Errorf("its clock already has the wrong rate, at %s", p)
		}
		return err
	})
}

func (b *setRates) Apply(ctx context.Context, e *Env) error { return b.set(ctx, e, b.rate) }

func (b *setRates) Undo(ctx context.Context, e *Env) error { return b.set(ctx, e, 1) }

func (b *setRates) set(ctx context.Context, e *Env, rate float64) error {
	return nodeset.Each(b.nodes, func(node string) error {
		_, err := e.reach(ctx, node, func() error { return e.Control.SetRate(ctx, node, rate) })
		return err // a node that is down starts with a clock at the normal rate
	})
}

func (b *setRates) Bites(ctx context.Context, e *Env) (bool, string, error) {
	return b.all(ctx, e, b.nodes, b.rate, 1)
}

// Gone does not measure nodes that another fault keeps down: they start with a clock at the normal
// rate.
func (b *setRates) Gone(ctx context.Context, e *Env) (bool, string, error) {
	up := e.mustRun(b.nodes)
	if len(up) == 0 {
		return true, fmt.Sprintf("none of %d nodes is running", len(b.nodes)), nil
	}
	return b.all(ctx, e, up, 1, b.rate)
}

// all measures whether every clock runs at the first rate and not at the other one.
func (b *setRates) all(ctx context.Context, e *Env, nodes []string, rate, other float64) (bool, string, error) {
	paces := make([]pace, len(nodes))
	err := nodeset.Each(nodes, func(node string) (err error) {
		paces[slices.Index(nodes, node)], err = measurePace(ctx, e, node, rate, other)
		return err
	})
	holds := err == nil
	var words []string
	for i, p := range paces {
		holds = holds && p.holds(rate) && !p.holds(other)
		words = append(words, fmt.Sprintf("the clock of %s runs at %s", nodes[i], p))
	}
	return holds, strings.Join(words, ", "), err
}

// pace is the range of rates at which a clock may have run between readings. It is a range because
// an answer takes some time, and the clock was read at an unknown moment in it.
type pace struct{ least, most float64 }

func (p pace) holds(rate float64) bool { return p.least <= rate && rate <= p.most }

func (p pace) String() string {
	if p.least > p.most {
		return "different rates"
	}
	return fmt.Sprintf("%.3f to %.3f", p.least, p.most)
}

// paceBound limits how long a clock is read to distinguish two rates.
const paceBound = 10 * time.Second

// reading is what a clock showed at some moment between after and before.
type reading struct {
	after, before time.Time
	shown         time.Duration
}

func readClock(ctx context.Context, e *Env, node string) (r reading, err error) {
	r.after = time.Now()
	r.shown, err = e.Control.Clock(ctx, node)
	r.before = time.Now()
	return r, err
}

// since is the range of rates at which the clock may have run since an earlier reading.
func (r reading) since(earlier reading) pace {
	ran := float64(r.shown - earlier.shown)
	return pace{least: ran / float64(r.before.Sub(earlier.after)), most: ran / float64(r.after.Sub(earlier.before))}
}

// paceOf combines every pair of readings. On a busy machine, two quick answers say more than many
// slow ones.
func paceOf(all []reading) pace {
	p := pace{math.Inf(-1), math.Inf(1)}
	for i, r := range all {
		for _, earlier := range all[:i] {
			two := r.since(earlier)
			p = pace{max(p.least, two.least), min(p.most, two.most)}
		}
	}
	return p
}

// measurePace reads a clock until it is clear which of the two rates it has, or that it has
// neither.
func measurePace(ctx context.Context, e *Env, node string, a, b float64) (pace, error) {
	began := time.Now()
	var all []reading
	for {
		r, err := readClock(ctx, e, node)
		if err != nil {
			return pace{}, err
		}
		all = append(all, r)
		p := paceOf(all)
		if p.holds(a) != p.holds(b) || !p.holds(a) && p.most-p.least < minRateChange || time.Since(began) > paceBound {
			return p, nil
		}
		clock.Sleep(ctx, gonePoll)
	}
}
