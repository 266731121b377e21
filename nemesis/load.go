package nemesis

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
	"schism/workload"
)

// Load changes how many operations the clients send together, as long as the step lasts. The nodes
// stay as they are.
type Load struct{ Rate workload.Rate } // 0: the clients send nothing

// Clients are the clients of the workload.
type Clients interface {
	// SetRate changes how many operations all clients send together: 0 none, nil as many as usual. It
	// returns the number of operations that had begun before the change.
	SetRate(rate *workload.Rate) (begun int)
	// Begun returns the number of operations that have begun.
	Begun() int
}

var noOperations = lazy.Regexp(`^0\s*/\s*[a-z]+$`)

func decodeLoad(n *yaml.Node, d *strictyaml.Document) Fault {
	l := &Load{}
	if n.Kind != yaml.ScalarNode || !noOperations().MatchString(n.Value) { // a workload cannot have the rate 0
		d.Value(n, &l.Rate)
	}
	return l
}

func (l *Load) Kind() string              { return "load" }
func (l *Load) String() string            { return "load: " + l.Rate.String() }
func (l *Load) MarshalYAML() (any, error) { return l.Rate.String(), nil }

// Check does nothing, because a load has no nodes.
func (l *Load) Check([]string, *strictyaml.Document) {}

// checkLoad reports a load that lasts for no time, or for too short a time to send an operation.
func (s *Step) checkLoad(d *strictyaml.Document) {
	l, ok := s.Fault.(*Load)
	if !ok || len(s.Meanwhile) > 0 || s.Until != (Condition{}) {
		return
	}
	if s.For == 0 {
		d.Errorf("add for: 2s", []any{l}, "%s lasts for no time", l)
	} else if l.Rate > 0 && float64(l.Rate)*s.For.Seconds() < 1 {
		d.Errorf("make it longer", []any{l}, "%s sends no operation within %v", l, s.For)
	}
}

// Aim needs no nodes.
func (l *Load) Aim(context.Context, *Picker) (Strike, error) { return &changeLoad{rate: l.Rate}, nil }

// loads are the changes of the load that are in force. The last one counts.
type loads struct {
	mu     sync.Mutex
	active []*changeLoad
	since  int // operations that had begun when the last one took effect
}

// changeLoad is the strike of Load.
type changeLoad struct {
	rate   workload.Rate
	began  time.Time
	before int // operations that had begun before the strike
	sent   int // operations that began at this rate, without those since the last change
}

func (c *changeLoad) Describe() history.Fault {
	return history.Fault{What: c.rate.String(), Load: c.rate.String()}
}

// Latent marks it as a fault that is only measured at its end.
func (c *changeLoad) Latent() {}

func (c *changeLoad) Before(_ context.Context, e *Env) error {
	c.began, c.before = time.Now(), e.Clients.Begun()
	return nil
}

func (c *changeLoad) Apply(_ context.Context, e *Env) error {
	e.loads.change(e.Clients, func(active []*changeLoad) []*changeLoad { return append(active, c) })
	return nil
}

func (l *loads) change(clients Clients, update func([]*changeLoad) []*changeLoad) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var last *changeLoad
	if n := len(l.active); n > 0 {
		last = l.active[n-1]
	}
	l.active = update(l.active)
	var rate *workload.Rate
	if n := len(l.active); n > 0 {
		rate = &l.active[n-1].rate
	}
	begun := clients.SetRate(rate)
	if last != nil {
		last.sent += begun - l.since
	}
	l.since = begun
}

// sentAt returns how many operations began at the rate of c.
func (l *loads) sentAt(c *changeLoad, begun int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch i := slices.Index(l.active, c); {
	case i < 0:
		return begun - c.before
	case i == len(l.active)-1:
		return c.sent + begun - l.since
	}
	return c.sent
}

// Bites counts the operations. A rate is the upper limit, as in the workload: a slow system gets
// fewer operations.
func (c *changeLoad) Bites(_ context.Context, e *Env) (bool, string, error) {
	sent, span := e.loads.sentAt(c, e.Clients.Begun()), time.Since(c.began)
	most := int(float64(c.rate)*span.Seconds()) + 2
	holds := sent > 0 && sent <= most
	if c.rate == 0 {
		holds = sent == 0
	}
	return holds, fmt.Sprintf("the clients sent %s in %v", count(sent, "operation"), span.Round(10*time.Millisecond)), nil
}

func (c *changeLoad) Undo(_ context.Context, e *Env) error {
	e.loads.change(e.Clients, func(active []*changeLoad) []*changeLoad {
		return slices.DeleteFunc(active, func(other *changeLoad) bool { return other == c })
	})
	return nil
}

// Gone has nothing to measure: the clients may have ended with the run.
func (c *changeLoad) Gone(context.Context, *Env) (bool, string, error) {
	return true, "the clients send as before", nil
}
