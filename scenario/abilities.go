package scenario

import (
	"slices"

	"schism/checker/judge"
	"schism/cluster"
	"schism/cluster/process"
	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/commands"
)

// What systems without an optional ability do not do, in words.
const (
	hidesLeader = "does not say who leads"
	hidesState  = "does not show what a node holds by itself"
	hasNoTerms  = "has no terms"
)

// lacks says in words what a check needs and the system does not do; empty if nothing is missing.
func (s *Scenario) lacks(check string) string {
	_, leader := s.Cluster.Options.(systems.Leader)
	_, state := s.Cluster.Options.(systems.State)
	_, termless := s.Cluster.Options.(systems.Termless)
	switch {
	case check == "final-reads" && !state:
		return hidesState
	case check == "one-leader" && !leader:
		return hidesLeader
	case check == "one-leader" && termless:
		return hasNoTerms
	}
	return ""
}

// wayOut returns the hint for a missing ability. A system that the scenario describes can get it
// from a command.
func (s *Scenario) wayOut(missing, otherwise string) string {
	field := map[string]string{hidesLeader: "leader", hidesState: "state"}[missing]
	if _, described := s.Cluster.Options.(commands.Described); !described || field == "" {
		return otherwise
	}
	return "write " + field + ": COMMAND under cluster, or " + otherwise
}

// checkRuntime reports a program that the runtime or its network cannot run.
func checkRuntime(s *Scenario, d *strictyaml.Document) {
	c, program := &s.Cluster, s.Cluster.Options.Program("schism")
	fixed := slices.IndexFunc(program.Ports, func(p cluster.Port) bool { return p.Number != 0 })
	udp := slices.IndexFunc(program.Ports, func(p cluster.Port) bool { return p.UDP && p.Name == s.clientPortName() })
	switch names := networkNames(); {
	case udp >= 0:
		d.Errorf("clients need a port for TCP; /udp is for ports between the nodes", []any{c},
			"the port %s is for UDP", program.Ports[udp].Name)
	case c.network != "" && !slices.Contains(names, c.network):
		d.Errorf(strictyaml.DidYouMean(c.network, names), []any{&c.network, c}, "unknown network %q", c.network)
	case c.Runtime != "process":
	case program.InContainer():
		d.Errorf("runtime: docker", []any{&c.Runtime, c}, "the system %s only runs in containers", c.Name())
	case c.network == process.Proxies && fixed >= 0:
		d.Errorf("remove this line, or let the binary take its ports from templates: ports: [client, peer]",
			[]any{&c.network, c}, "with proxies, all nodes share 127.0.0.1, so they cannot all listen on port %d",
			program.Ports[fixed].Number)
	}
}

// usualChecks are the checks if the scenario names none. first is the one that judges the model.
func (s *Scenario) usualChecks(first string) []string {
	return slices.DeleteFunc(judge.UsualChecks(first), func(check string) bool { return s.lacks(check) != "" })
}

// checkAbilities reports steps that need an ability which the system lacks. What needs its control
// port is reported by checkControl.
func checkAbilities(s *Scenario, d *strictyaml.Document) {
	const choose = "name nodes, or use a selector such as one, minority or random(2)"
	_, leader := s.Cluster.Options.(systems.Leader)
	leader = leader || s.Cluster.GuessLeader
	_, logged := s.Cluster.Options.(systems.Logged)
	views := s.Cluster.Options.Program("schism").Sketch(s.Nodes())
	system, _ := s.Cluster.external()
	if file, ok := system.(composed); ok && s.Nemesis.OnDisk() {
		file.CheckDisks(d)
	}
	region, regional := s.Cluster.Options.(systems.Regional)
	s.Nemesis.Each(func(step *nemesis.Step) {
		at, hint := []any{step.Fault, &step.Until, step}, choose
		if step.Fault == nil && step.Ask == nil {
			hint = "wait for a time instead: {wait: 2s}"
		}
		if !leader && step.Names(nemesis.Leader, nemesis.FormerLeader, nemesis.Followers, nemesis.OneFollower) {
			d.Errorf(s.wayOut(hidesLeader, hint)+"; or set cluster.guess-leader", at, "%s: the system %s %s",
				step, s.Cluster.Name(), hidesLeader)
		}
		switch names := step.Names(nemesis.RegionLeader); {
		case names && !regional:
			d.Errorf(hint, at, "%s: the system %s has no region leader", step, s.Cluster.Name())
		case names && !region.HasRegion():
			d.Errorf("region-lease: 2s, under cluster.options", at,
				"%s: there is no region leader without a region lease", step)
		}
		if run, ok := step.Fault.(*nemesis.Run); ok {
			run.CheckCommand(views, d)
		}
		if _, corrupts := step.Fault.(*nemesis.CorruptTail); corrupts && !logged {
			d.Errorf("use kill instead", at,
				"%s: schism cannot find the end of a log of the system %s", step, s.Cluster.Name())
		}
	})
}
