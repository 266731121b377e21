package memory

import (
	"context"
	"maps"
	"slices"

	"schism/clients"
	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/run/internal/machine"
	"schism/scenario"
	"schism/systems"
)

// Register lets scenarios name two systems. The nodes of memory show who leads and what they hold.
// plain-memory is the same store without any optional ability. The machine then seems idle.
func Register() {
	// Each run asks for this, and the answer is kept. The first call tries it on a real process, which
	// does not work in virtual time.
	_ = wallclock.Available()
	machine.Pretend(1)
	newDriver := func() clients.Driver { return new(driver) }
	scenario.AddSystem(scenario.SystemKind{Name: "memory", Driver: newDriver,
		New: func() systems.System { return new(system) }})
	scenario.AddSystem(scenario.SystemKind{Name: "plain-memory", Driver: newDriver,
		New: func() systems.System { return new(plain) }})
}

// plain implements only what each system must.
type plain struct {
	Defects []string `yaml:"defects,omitempty"`
}

func (p *plain) Check(d *strictyaml.Document) {
	for _, name := range p.Defects {
		if !slices.Contains(defects, name) {
			d.Errorf("", []any{&p.Defects}, "unknown defect %q", name)
		}
	}
}

// Program has the defects as its arguments.
func (p *plain) Program(binary string) cluster.Program {
	return cluster.Program{
		Binary: binary,
		Args:   func(cluster.View) []string { return p.Defects },
		Ready: cluster.Readiness{Check: func(ctx context.Context, n cluster.Node) error {
			return ask(ctx, n, func(c *Cluster, _ *node) { c.Probes.Add(1) })
		}},
	}
}

// system is plain with the abilities Leader, State and Defective.
type system plain

func (s *system) Check(d *strictyaml.Document)          { (*plain)(s).Check(d) }
func (s *system) Program(binary string) cluster.Program { return (*plain)(s).Program(binary) }
func (s *system) SwitchedOn() []string                  { return s.Defects }
func (*system) With(defects []string) systems.System    { return &system{Defects: defects} }

func (*system) Status(ctx context.Context, to cluster.Node) (s systems.Status, err error) {
	err = ask(ctx, to, func(c *Cluster, n *node) {
		s.Role = history.Role{Role: "follower", Leader: n.leader}
		if n.leader == to.Name {
			s.Role.Role = "leader"
		} else if c.has(namesNone) && to.Name == c.lastNode() {
			s.Leader = ""
		}
		if c.has(namesWithAll) && c.count(func(other string) bool { return !c.talk(to.Name, other) }) > 0 {
			s.Role = history.Role{Role: "follower"}
		}
		if !c.has(noPositions) {
			s.Term, s.Commit, s.Applied = n.term, uint64(n.applied), uint64(n.applied)
		}
	})
	return s, err
}

func (*system) State(ctx context.Context, to cluster.Node) (s history.FinalState, err error) {
	err = ask(ctx, to, func(_ *Cluster, n *node) {
		s = history.FinalState{Applied: uint64(n.applied), State: maps.Clone(n.data)}
	})
	return s, err
}
