package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker"
)

// Expect is the expected result of a scenario.
type Expect struct {
	Verdict   checker.Verdict `yaml:"verdict"` // Unknown, the zero value, means Valid
	Anomalies []string        `yaml:"anomalies,omitempty,flow"`
	Allow     []string        `yaml:"allow,omitempty,flow"` // these may be found too
	// Exits has the nodes that may exit by themselves, and errors with which any may: "/lease lost/".
	Exits []string `yaml:"exits,omitempty,flow"`
	// Effects says how often the scenario's own appends must have taken effect, by their names.
	Effects map[string]checker.Times `yaml:"effects,omitempty,flow"`
}

func (e Expect) verdict() checker.Verdict {
	if e.Verdict == checker.Unknown {
		return checker.Valid
	}
	return e.Verdict
}

func (e Expect) String() string {
	text := e.verdict().String()
	if len(e.Anomalies) > 0 {
		text += " with " + strings.Join(e.Anomalies, ", ")
	}
	if len(e.Allow) > 0 {
		text += "; allowed as well: " + strings.Join(e.Allow, ", ")
	}
	if len(e.Exits) > 0 {
		text += "; may exit: " + strings.Join(e.Exits, ", ")
	}
	for i, name := range slices.Sorted(maps.Keys(e.Effects)) {
		text += []string{"; ", ", "}[min(i, 1)] + name + " " + string(e.Effects[name])
	}
	return text
}

// forgives returns the checks as if they had not found the allowed anomalies. That is possible only
// for a check that decides each key, and if it has decided all of them: an anomaly on one key says
// nothing about the others.
func (e Expect) forgives(checks []checker.Check) []checker.Check {
	all := slices.Clone(checks)
	for i, c := range all {
		others := slices.ContainsFunc(c.Anomalies, func(a checker.Anomaly) bool { return !slices.Contains(e.Allow, a.Name) })
		open := slices.ContainsFunc(c.Keys, func(k checker.KeyCheck) bool { return k.Verdict == checker.Unknown })
		if c.Verdict == checker.Invalid && !others && !open && len(c.Keys) > 0 {
			all[i].Verdict = checker.Valid
		}
	}
	return all
}

// met reports whether r is as expected, and if not, why. forgiven is the verdict without the
// anomalies that the scenario allows.
func (e Expect) met(r *checker.Result, forgiven checker.Verdict) (bool, []string) {
	var why []string
	if r.Verdict != e.verdict() && (e.verdict() != checker.Valid || forgiven != checker.Valid) {
		why = append(why, fmt.Sprintf("expected %s, found %s", e.verdict(), r.Verdict))
	}
	found := make(map[string]bool)
	for _, a := range r.Anomalies {
		found[a.Name] = true
	}
	for _, name := range e.Anomalies {
		if !found[name] {
			why = append(why, name+" was expected and not found")
		}
		delete(found, name)
	}
	for _, name := range e.Allow {
		delete(found, name)
	}
	if len(e.Anomalies) > 0 && len(why) == 0 {
		delete(found, checker.CrashedNode) // a broken system may crash as well
		delete(found, checker.NoRecovery)
	}
	if slices.Contains(e.Anomalies, checker.StaleRead) && len(why) == 0 {
		delete(found, checker.Reordered) // its names on a key whose newer writes got no answer
		delete(found, checker.NonLinearizable)
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		why = append(why, name+" was found and not expected")
	}
	for _, e := range r.Effects {
		if !e.Holds {
			why = append(why, e.Message)
		}
	}
	return len(why) == 0, why
}
