package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
	"schism/systems"
	"schism/workload"
)

// Asks are the operations that the scenario asks for itself.
func (s *Scenario) Asks() []*nemesis.Ask {
	var asks []*nemesis.Ask
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Ask != nil {
			asks = append(asks, step.Ask)
		}
	})
	return asks
}

// checkAsks reports operations of the schedule that the workload does not have.
func checkAsks(s *Scenario, d *strictyaml.Document) {
	kind := s.Workload.kind()
	for _, a := range s.Asks() {
		if kind.Mix[a.F] == 0 {
			d.Errorf("it has "+strings.Join(slices.Sorted(maps.Keys(kind.Mix)), ", "), []any{&a.F, a},
				"the workload %s has no operation %s", kind.Name, a.F)
		}
		if kind.Optional && kind.Model != history.ModelDeleteRegister && kind.Mix[a.F] > 0 {
			d.Errorf("leave the step out", []any{&a.F, a}, "a schedule cannot ask for operations of the workload %s", kind.Name)
		}
		if a.Retry != "" {
			checkKnown(d, "unknown retry mode %q", &a.Retry, workload.Retries(), a)
		}
		if a.Connection != "" && a.Retry != "" && a.Retry != string(workload.RetryNone) {
			d.Errorf("leave retry out", []any{&a.Retry, a}, "a retry would leave the connection %q", a.Connection)
		}
		if a.Retry == string(workload.RetryFresh) && a.F != history.Read && kind.Name != "" {
			refuseFresh(kind, []any{&a.Retry, a}, d)
		}
	}
}

// checkNamed reports requirements and expectations for operations that the schedule does not have.
func checkNamed(s *Scenario, d *strictyaml.Document) {
	f := make(map[string]string) // of the operation of that name
	counted := make(map[string]bool)
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Ask != nil && step.Ask.Name != "" {
			f[step.Ask.Name] = step.Ask.F
		}
		counted[step.Until.Counts()] = true
	})
	known := func(m any, name string) bool {
		if f[name] == "" {
			d.Errorf(strictyaml.DidYouMean(name, slices.Sorted(maps.Keys(f))), []any{strictyaml.Entry(m, name)},
				"the schedule has no operation named %s", name)
		}
		return f[name] != ""
	}
	for name := range s.Expect.Effects {
		if m := &s.Expect.Effects; known(m, name) && f[name] != history.Append {
			d.Errorf("", []any{strictyaml.Entry(m, name)}, "effects can be counted only for appends, but %s is a %s", name,
				f[name])
		}
	}
	for name, n := range s.Require.Holders {
		m := &s.Require.Holders
		switch at := []any{strictyaml.Entry(m, name)}; {
		case !known(m, name):
		case n < 0 || n > s.Cluster.Nodes:
			d.Errorf(fmt.Sprintf("the cluster has %d nodes", s.Cluster.Nodes), at, "%d nodes cannot hold an entry", n)
		case !counted[name]:
			d.Errorf(fmt.Sprintf("add {until: %d hold %s, within: 2s} at the point where it must be true", n, name), at,
				"no step of the schedule counts the nodes that hold %s", name)
		}
	}
	for name, kind := range s.Require.Answers {
		m := &s.Require.Answers
		if known(m, name) && kind != history.OK && kind != history.Info && kind != history.Fail {
			d.Errorf("write ok, info or fail", []any{strictyaml.Entry(m, name)}, "unknown outcome %q", kind)
		}
	}
	system, can := s.Cluster.Options.(systems.Controllable)
	for i := range s.Require.Fired {
		name := &s.Require.Fired[i]
		if !can {
			d.Errorf("leave it out", []any{name}, "the system %s has no failpoints", s.Cluster.Name())
		} else {
			checkKnown(d, "unknown failpoint %q", name, system.Failpoints())
		}
	}
}

// Keys returns all keys that the workload or the schedule uses.
func (s *Scenario) Keys() []string {
	keys := s.Workload.generator().Keys()
	for _, a := range s.Asks() {
		if !a.EveryKey && !slices.Contains(keys, a.Key) {
			keys = append(slices.Clip(keys), a.Key)
		}
	}
	return keys
}

// FirstProcess is the number of the first process that is not one of the schedule's own.
func (s *Scenario) FirstProcess() history.Process {
	return history.Process(s.Nemesis.Asks(s.Workload.Duration))
}

// checkControl reports steps that need a control port where there is none, and unknown failpoints.
func checkControl(s *Scenario, d *strictyaml.Document) {
	system, can := s.Cluster.Options.(systems.Controllable)
	s.Nemesis.Each(func(step *nemesis.Step) {
		_, transfers := step.Fault.(*nemesis.Transfer)
		if !step.FromWithin() || transfers && !can && !step.Until.FromWithin() { // see checkOffers
			return
		}
		at := []any{&step.Until, step}
		if step.Fault != nil {
			at = []any{step.Fault, step}
		}
		switch {
		case !can:
			d.Errorf("use faults from outside, such as partition, kill or pause", at,
				"%s: the system %s has no control port", step, s.Cluster.Name())
		case !system.Controlled():
			d.Errorf("write control: true under cluster.options", at,
				"%s: needs the control port of the nodes, which is switched off", step)
		}
		if f, ok := step.Fault.(*nemesis.Failpoint); ok && can {
			checkKnown(d, "unknown failpoint %q", &f.Name, system.Failpoints(), f)
		}
	})
}
