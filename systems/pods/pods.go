// Package pods takes pods of a Kubernetes cluster that already run as a system under test.
package pods

import (
	"strconv"
	"strings"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/systems/commands"
)

// Pods are the nodes of a system that schism has not started.
type Pods struct {
	Names []string `yaml:"-"`
	// Port serves the clients on each node.
	Port int `yaml:"-"`
	// What follows is optional knowledge: see commands.Set.
	Leader  templates.Command `yaml:"leader,omitempty"`
	State   templates.Command `yaml:"state,omitempty"`
	Settled templates.Command `yaml:"settled,omitempty"`
	Setup   commands.Setup    `yaml:"setup,omitempty"`
}

var _ commands.Described = (*Pods)(nil)

// Commands are the optional knowledge.
func (p *Pods) Commands() commands.Set {
	return commands.Set{Leader: &p.Leader, State: &p.State, Settled: &p.Settled, Setup: &p.Setup}
}

// Name is what the system is called in messages.
func (p *Pods) Name() string { return "pods " + strings.Join(p.Names, ", ") }

// NodeNames returns the names of the pods.
func (p *Pods) NodeNames() []string { return p.Names }

// SetPort sets the port for clients.
func (p *Pods) SetPort(port int) { p.Port = port }

// Check reports a missing port, and commands that cannot work.
func (p *Pods) Check(d *strictyaml.Document) {
	if p.Port == 0 {
		d.Errorf("write client: {driver: NAME, port: 5432}, for example", []any{p}, "the port at which the pods serve "+
			"clients is unknown")
	}
	p.Commands().Check(p, p.Program("").Sketch(p.Names), d)
}

// Program describes pods that already run.
func (p *Pods) Program(string) cluster.Program {
	ports := []cluster.Port{{Name: cluster.ClientPort, Number: p.Port}}
	if p.Port != 0 { // requests in the scenario call it by its number
		numbered := cluster.Port{Name: strconv.Itoa(p.Port), Numbers: make(map[string]int)}
		for _, name := range p.Names {
			numbered.Numbers[name] = p.Port
		}
		ports = append(ports, numbered)
	}
	return cluster.Program{Running: true, Ready: cluster.Readiness{Setup: p.Setup.Run()}, Ports: ports}
}
