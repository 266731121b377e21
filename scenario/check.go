package scenario

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/nodes"
	"schism/checker/txn"
	"schism/configs/strictyaml"
	"schism/internal/lazy"
	"schism/nemesis"
)

// checks returns the checks of a complete scenario. Each reports mistakes that decoding a single
// field cannot find. None changes the scenario, so their order does not matter.
func checks(s *Scenario) []func(*Scenario, *strictyaml.Document) {
	all := []func(*Scenario, *strictyaml.Document){checkName, checkRuntimeName, checkSize}
	if s.Cluster.sized() { // these need the nodes
		all = append(all,
			checkPods, checkPort, checkSystem, checkRuntime, checkDriver, checkWorkload, checkWatchers,
			checkSchedule, checkAbilities, checkPlaces, checkAsks, checkClient, checkTraces, checkProgram,
			checkControl, checkIsolation, checkNames, checkLimits, checkStaleness, checkRequire,
			checkLayout, checkMembers, checkOffers, checkUpgrades)
	}
	return append(all, checkVariables)
}

// checkKnown reports a name that is not one of the known ones, with the nearest of them as a hint.
// The format gets the name. It returns whether the name is known.
func checkKnown[S ~string](d *strictyaml.Document, format string, name *S, known []string, around ...any) bool {
	if slices.Contains(known, string(*name)) {
		return true
	}
	d.Errorf(strictyaml.DidYouMean(string(*name), known), append([]any{name}, around...), format, *name)
	return false
}

var scenarioName = lazy.Regexp(`^[a-z0-9][a-z0-9-]{0,59}$`)

func checkName(s *Scenario, d *strictyaml.Document) {
	if !scenarioName().MatchString(s.Name) {
		d.Errorf("name: stale-read, for example; it names the run directory", []any{&s.Name},
			"the scenario needs a name of lower-case letters, digits and hyphens, found %q", s.Name)
	}
}

func checkRuntimeName(s *Scenario, d *strictyaml.Document) {
	checkKnown(d, "unknown runtime %q", &s.Cluster.Runtime, RuntimeNames())
}

func checkSize(s *Scenario, d *strictyaml.Document) {
	if c := &s.Cluster; !c.sized() && c.selection == nil { // else findPods has reported why there are no nodes
		d.Errorf(fmt.Sprintf("1 to %d", MaxNodes), []any{&c.Nodes, c}, "a cluster of %d nodes", c.Nodes)
	}
}

func checkSystem(s *Scenario, d *strictyaml.Document) {
	if !s.Client.recorded { // else it was checked before the run
		s.Cluster.Options.Check(d)
	}
}

func checkSchedule(s *Scenario, d *strictyaml.Document) {
	s.Nemesis.CheckIn(s.Nodes(), s.Layout(), s.Workload.Duration, d)
}

func checkVariables(s *Scenario, d *strictyaml.Document) {
	if !s.Client.recorded { // to judge a run needs no password
		d.CheckVariables("cluster", "client", "nemesis")
	}
}

func checkIsolation(s *Scenario, d *strictyaml.Document) {
	m, err := judge.FindModel(s.ModelName())
	if err != nil || s.Isolation == "" { // another check reports an unknown workload
		return
	}
	if m.At == nil {
		d.Errorf("leave it out", []any{&s.Isolation}, "the workload %s has no isolation levels", s.Workload.Name)
	} else if _, err := m.AtLevel(s.Isolation); err != nil {
		d.Errorf(strictyaml.DidYouMean(s.Isolation, txn.IsolationNames()), []any{&s.Isolation}, "unknown isolation level %q",
			s.Isolation)
	}
}

func checkNames(s *Scenario, d *strictyaml.Document) {
	if len(s.Checks) == 0 {
		d.Errorf("leave it out for the usual ones", []any{&s.Checks}, "a run without a check proves nothing")
	}
	for i := range s.Checks {
		c, known := judge.FindCheck(s.Checks[i])
		if !known {
			checkKnown(d, "unknown check %q", &s.Checks[i], judge.CheckNames())
		}
		if missing := s.lacks(c.Name); missing != "" {
			d.Errorf(s.wayOut(missing, "leave it out"), []any{&s.Checks[i]},
				"the check %s does not work with the system %s, which %s", c.Name, s.Cluster.Name(), missing)
		}
		if c.Models != nil && s.ModelName() != "" && !slices.Contains(c.Models, s.ModelName()) {
			d.Errorf(c.Supports(s.ModelName()), []any{&s.Checks[i]},
				"the check %s does not support the model %s", c.Name, s.ModelName())
		}
	}
	for _, list := range [][]string{s.Expect.Anomalies, s.Expect.Allow} {
		for i := range list {
			checkKnown(d, "unknown anomaly %q", &list[i], checker.AnomalyNames())
		}
	}
	for i, entry := range s.Expect.Exits {
		switch pattern, err := nodes.ErrorPattern(entry); {
		case err != nil:
			d.Errorf(`put a \ before each sign that stands for itself`, []any{&s.Expect.Exits[i]}, "%v", err)
		case pattern == nil:
			checkKnown(d, "there is no node %q", &s.Expect.Exits[i], s.Nodes())
		case pattern.MatchString(""):
			d.Errorf("name the error, or write allow: [crashed-node]", []any{&s.Expect.Exits[i]},
				"%s matches any error", entry)
		}
	}
	if len(s.Expect.Anomalies) > 0 && s.Expect.Verdict != checker.Invalid {
		d.Errorf("verdict: invalid", []any{&s.Expect.Verdict, &s.Expect},
			"anomalies are expected, but not the verdict invalid")
	}
	if some := len(s.Expect.Anomalies)+len(s.Expect.Allow) > 0; s.Expect.Verdict == checker.Invalid && !some {
		d.Errorf("anomalies: [stale-read], for example", []any{&s.Expect.Verdict, &s.Expect},
			"the verdict invalid needs the anomalies that you expect")
	}
}

func checkRequire(s *Scenario, d *strictyaml.Document) {
	var kinds []string
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Fault != nil {
			kinds = append(kinds, step.Fault.Kind())
		}
	})
	if r := &s.Require; r.Retried < 0 {
		d.Errorf("", []any{&r.Retried, r}, "a number of operations cannot be negative")
	} else if r.Retried > 0 && !s.Workload.retries() {
		d.Errorf("retry: same-identity, in the workload", []any{&r.Retried, r}, "clients that try once retry nothing")
	}
	checkNamed(s, d)
	for i := range s.Require.Refused {
		node := &s.Require.Refused[i]
		if checkKnown(d, "there is no node %q", node, s.Nodes()) && !slices.ContainsFunc(kinds, nemesis.LeavesDamage) {
			d.Errorf("add corrupt-tail: "+*node+" to the nemesis", []any{node}, "no fault damages the disk of %s", *node)
		}
	}
	for i := range s.Require.During {
		r := &s.Require.During[i]
		checkKnown(d, "the nemesis has no fault %q", &r.Fault, kinds, r)
		if r.Asked < 0 || r.OK < 0 || r.OKAtMost != nil && *r.OKAtMost < 0 {
			d.Errorf("", []any{r}, "a number of operations cannot be negative")
		}
		if r.Asked == 0 && r.OK == 0 && r.OKAtMost == nil {
			d.Errorf("add asked: 20, ok: 1 or ok-at-most: 0", []any{r}, "this requires nothing")
		}
	}
}
