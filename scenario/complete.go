package scenario

import (
	"path/filepath"
	"slices"

	"schism/checker/judge"
	"schism/checker/nodes"
	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/systems/commands"
	"schism/systems/program"
	"schism/workload"
)

// complete fills in what the file leaves open: defaults that depend on other fields, choices, and
// what only kubectl or a compose file knows. A step may use the results of the steps before it. It
// reports only what keeps it from doing so.
func (s *Scenario) complete(d *strictyaml.Document) {
	s.Cluster.findPods(d)
	if !s.Cluster.sized() {
		return // checkSize reports it
	}
	s.completeSystem(&s.Cluster, d)
	for _, u := range s.Cluster.upgrades {
		s.completeSystem(&u.ClusterSpec, d)
	}
	s.findServices()
	s.Cluster.chooseRuntime()
	s.Client.chooseDriver(s.Cluster.System, d)
	s.completeClient(d)
	s.completeWorkload(d)
	s.completeRequests()
}

// completeSystem completes the cluster, or one of its upgrades.
func (s *Scenario) completeSystem(c *ClusterSpec, d *strictyaml.Document) {
	if system, ok := c.external(); ok {
		port, _ := s.clientPort()
		system.SetPort(port)
		if file, ok := system.(composed); ok && !s.Client.recorded { // after the run, the file may be gone
			file.Load(d)
		}
	}
	s.findTools(c, d)
}

// findTools finds the programs that commands name by a path from the scenario.
func (s *Scenario) findTools(c *ClusterSpec, d *strictyaml.Document) {
	system, ok := commands.As[*program.Settings](c.Options)
	if !ok {
		return
	}
	var scheduled []templates.Command
	s.Nemesis.Each(func(step *nemesis.Step) {
		if run, ok := step.Fault.(*nemesis.Run); ok {
			scheduled = append(scheduled, run.Command)
		}
	})
	for _, a := range c.questions.Actions() {
		scheduled = append(scheduled, a.Command)
	}
	system.FindTools(d, scheduled...)
}

// chooseRuntime replaces auto if only one runtime can run the system.
func (c *ClusterSpec) chooseRuntime() {
	switch _, external := c.external(); {
	case c.Runtime != AutoRuntime:
	case c.hasPods():
		c.Runtime = kubernetesRuntime
	case external || c.Options.Program("schism").NeedsContainers() != nil:
		c.Runtime = "docker"
	}
}

// completeClient keeps the keys of a driver apart from the data of a database that stays. It gives
// other clients their port, and a program an absolute folder, because a run writes the scenario
// elsewhere.
func (s *Scenario) completeClient(d *strictyaml.Document) {
	if driver, can := s.Client.Options.(clients.Prefixer); can && s.Cluster.Kubernetes.Namespace != "" {
		driver.UsePrefix()
	}
	if program, ok := s.Client.Options.(*exec.Driver); ok && !filepath.IsAbs(program.Dir) {
		program.Dir = d.Path(program.Dir)
	}
	port := s.Client.namedPort()
	if port == nil || *port != "" {
		return
	}
	switch names := s.Cluster.portNames(); {
	case slices.Contains(names, cluster.ClientPort):
		*port = cluster.ClientPort
	case len(names) == 1:
		*port = names[0]
	}
}

// completeWorkload chooses the name, the number of clients, the mix and the checks, unless the file
// has them.
// chooseWorkload replaces the default workload, if the client program or the checks lack it.
func (s *Scenario) chooseWorkload(d *strictyaml.Document) {
	w, names := &s.Workload, s.Client.workloads()
	if len(names) == 0 {
		names = workload.Names()
	} else if !slices.Contains(names, w.Name) {
		w.Name = names[0]
	}
	if !d.Has(&s.Checks) || s.checksSupport(w.kind()) {
		return
	}
	for _, name := range names {
		kind, _ := workload.Find(name)
		if driver := s.Client.Options; s.checksSupport(kind) && (driver == nil || driver.Operations().Mix(kind) != nil) {
			w.Name, s.byChecks = name, true
			return
		}
	}
}

func (s *Scenario) checksSupport(kind workload.Kind) bool {
	return !slices.ContainsFunc(s.Checks, func(name string) bool {
		c, _ := judge.FindCheck(name)
		return c.Models != nil && !slices.Contains(c.Models, kind.Model)
	})
}

func (s *Scenario) completeWorkload(d *strictyaml.Document) {
	w := &s.Workload
	if !d.Has(&w.Name) {
		s.chooseWorkload(d)
	}
	if !d.Has(&w.Clients) {
		w.Clients = clientsPerNode * max(1, len(s.serving()))
	}
	if kind, ok := workload.Find(w.Name); ok && !d.Has(&w.Mix) {
		if driver := s.Client.Options; driver != nil && driver.Operations().Mix(kind) != nil {
			kind.Mix = driver.Operations().Mix(kind) // else checkClient reports what the driver lacks
		}
		w.Mix = mixOf(kind)
	}
	if m, err := judge.FindModel(s.ModelName()); err == nil && !d.Has(&s.Checks) {
		s.Checks = s.usualChecks(m.Check)
		if s.Nemesis.ChangesMembers() || s.Nemesis.Upgrades() { // every member must follow afterwards
			s.Checks = append(s.Checks, nodes.Recovery{}.Name())
		}
	}
}
