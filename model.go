package schism

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/anishathalye/porcupine"

	"schism/checker/judge"
	"schism/checker/objects"
	"schism/internal/lazy"
	"schism/internal/usermodels"
	"schism/workload"
)

type (
	// Input is the input of a Model's Step: the name of an operation, and its argument in JSON.
	Input = objects.Input
	// Output is the output of a Model's Step: the result in JSON, or Unknown. Without a result, Step
	// must return true and the state after the operation.
	Output = objects.Output
	// Argument draws the argument of an operation. n is a number that no other operation of the run
	// gets.
	Argument = workload.Argument
)

// Model is an object of your own, which must be linearizable. Each key of a run is one such object.
type Model struct {
	Name  string // for workload.name in scenarios, and for `check --model`
	About string // one line for `list`
	// Porcupine is the sequential specification. It needs Init and Step, and Equal if == cannot
	// compare its states. Step gets an Input and an Output. Partition is not used.
	Porcupine porcupine.Model
	// Operations has the argument of each operation by its name; nil stands for none. An operation
	// named read, get, scan, poll or watch must not change the state.
	Operations map[string]Argument
}

var plainName = lazy.Regexp(`^[a-z][a-z0-9-]*$`)

// AddModel lets scenarios and histories name a model of yours. Call it before you load them. It
// panics if the model is incomplete, or has the name of one of schism.
func AddModel(m Model) {
	names, p := slices.Sorted(maps.Keys(m.Operations)), m.Porcupine
	about := cmp.Or(m.About, "a model of this program")
	odd := func(name string) bool { return !plainName().MatchString(name) }
	refuse := func(why string) { panic(fmt.Sprintf("schism: cannot add the model %q: %s", m.Name, why)) }
	switch {
	case odd(m.Name) || slices.ContainsFunc(names, odd):
		refuse("use lower-case letters, digits and hyphens for its name and its operations")
	case len(names) == 0 || slices.Contains(names, "txn") || slices.Contains(names, "final-read"):
		refuse("it needs Operations, and the names txn and final-read are reserved")
	case p.Init == nil || p.Step == nil:
		refuse("it needs Init and Step")
	case p.Equal == nil && p.Init() != nil && !reflect.ValueOf(p.Init()).Comparable():
		refuse("== cannot compare its states, so it needs Equal")
	case isBuiltIn(m.Name):
		refuse("schism has a model or a workload of this name")
	}
	usermodels.Add(usermodels.Model{Name: m.Name, About: about, Operations: names, Porcupine: p})
	workload.Add(workload.Own(m.Name, about, maps.Clone(m.Operations)))
}

// isBuiltIn reports whether a model or a workload that comes with schism has this name.
func isBuiltIn(name string) bool {
	if other, taken := workload.Find(name); taken && other.Model != name {
		return true
	}
	_, err := judge.FindModel(name)
	return err == nil && !slices.ContainsFunc(usermodels.All(), func(m usermodels.Model) bool { return m.Name == name })
}
