package scenario

import (
	"cmp"
	"errors"
	"fmt"

	"schism/clients/exec"
	"schism/cluster"
	"schism/cluster/process"
	"schism/docker"
	"schism/kubernetes"
	"schism/kubernetes/remote"
	"schism/nemesis"
	"schism/systems"
)

// RuntimeKind is one place where clusters can run.
type RuntimeKind struct {
	Name  string
	About string // one line for people
	// Outlives is true if clusters stay up after the process that started them has ended.
	Outlives bool
	// New makes the runtime. The binary is schism itself, which a runtime may run beside the nodes.
	New func(binary string) (cluster.Runtime, error)
}

// Runtimes returns all runtimes, in the order in which auto tries them. To add one, write a folder
// and add a line here. A scenario may also say auto.
func Runtimes() []RuntimeKind {
	return []RuntimeKind{
		{"docker", "containers on a Docker engine; iptables cuts links", true, newDocker},
		{"process", "child processes; nftables or proxies cut links", false, newProcess},
		{"kubernetes", "pods of a Kubernetes cluster; nftables cuts links", false, newKubernetes},
	}
}

func newDocker(binary string) (cluster.Runtime, error) {
	return docker.New(docker.Options{AgentBinary: binary})
}

func newKubernetes(binary string) (cluster.Runtime, error) {
	if !kubernetes.Inside() {
		return remote.Runtime{}, nil
	}
	return kubernetes.New(binary)
}

func newProcess(binary string) (cluster.Runtime, error) { return process.Runtime{Agent: binary}, nil }

func networkNames() []string { return []string{"auto", process.Namespaces, process.Proxies} }

// Fit returns the runtime with the settings that the scenario has for it: the network of child
// processes.
func (s *Scenario) Fit(r cluster.Runtime) cluster.Runtime {
	children, ok := r.(process.Runtime)
	if !ok {
		return r
	}
	if network := s.Cluster.network; network != "" && network != "auto" {
		children.Network = network
	}
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Fault != nil && step.Fault.Kind() == "loss" {
			children.Network = cmp.Or(children.Network, process.Namespaces)
		}
	})
	if children.Network == "" && s.Cluster.System == Defaults().Cluster.System { // they cost less
		children.Network, children.Why = process.Proxies, "the bundled store needs no more"
	}
	return children.For(s.Cluster.Options.Program(children.Agent), s.Nodes())
}

const AutoRuntime = "auto"

// LackingOn returns an error that lists the faults of the scenario that a runtime cannot carry
// out.
func (s *Scenario) LackingOn(r cluster.Runtime) error {
	if s.Cluster.hasPods() && s.Nemesis.OnDisk() {
		return kubernetes.ErrForeignDisk
	}
	return s.Nemesis.Lacking(func(fault string) error {
		for _, to := range s.Upgrades("schism") {
			err := kubernetes.CheckUpgrade(s.Cluster.Options.Program("schism"), to)
			if err != nil && fault == "upgrade" && r.Name() == kubernetesRuntime {
				return err
			}
		}
		if fault == "wall-clock" && s.OwnClocks() {
			return nil
		}
		return r.Lacks(fault)
	})
}

// NeedsContainers returns why the nodes or the clients cannot be child processes; nil if they can.
func (s *Scenario) NeedsContainers() error {
	if program, ok := s.Client.Options.(*exec.Driver); ok && program.Image != "" {
		return errors.New("the client program runs in a container")
	}
	if _, external := s.Cluster.external(); external || s.Cluster.Options.Program("schism").InContainer() {
		return errors.New("the nodes run in containers")
	}
	return nil
}

// OwnClocks reports whether the nodes can change their wall clocks themselves.
func (s *Scenario) OwnClocks() bool {
	system, can := s.Cluster.Options.(systems.Controllable)
	return can && system.Controlled()
}

// Lacking returns an error that lists the faults of the scenario which a runtime cannot carry out,
// for each runtime that the scenario may use.
func (s *Scenario) Lacking() error {
	var errs []error
	for _, kind := range Runtimes() {
		if s.Cluster.Runtime != AutoRuntime && s.Cluster.Runtime != kind.Name {
			continue
		}
		r, err := kind.New("schism")
		if err != nil {
			continue // its settings name no engine, which the run reports
		}
		if why := s.LackingOn(s.Fit(r)); why != nil {
			errs = append(errs, fmt.Errorf("not on the %s runtime: %w", kind.Name, why))
		}
	}
	return errors.Join(errs...)
}

func RuntimeNames() []string {
	names := []string{AutoRuntime}
	for _, r := range Runtimes() {
		names = append(names, r.Name)
	}
	return names
}
