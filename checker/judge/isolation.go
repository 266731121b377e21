package judge

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/checker/txn"
	"schism/configs/strictyaml"
)

// AtLevel returns the model with the checker of an isolation level. An empty level is the
// strictest.
func (m Model) AtLevel(level string) (Model, error) {
	switch {
	case level == "":
		return m, nil
	case m.At == nil:
		return m, fmt.Errorf("the model %s has no isolation levels; models that do: %s", m.Name,
			strings.Join(LeveledModels(), ", "))
	}
	l, err := txn.ParseIsolation(level)
	if err != nil {
		if hint := strictyaml.DidYouMean(level, txn.IsolationNames()); strings.HasPrefix(hint, "did you mean") {
			err = fmt.Errorf("unknown isolation level %q: %s", level, hint)
		}
		return m, err
	}
	m.New = func(limits checker.Limits) checker.Checker { return m.At(limits, l) }
	return m, nil
}

// LeveledModels are the models with isolation levels.
func LeveledModels() (names []string) {
	for _, m := range Models() {
		if m.At != nil {
			names = append(names, m.Name)
		}
	}
	return names
}

// IsolationLevels are all levels, the weaker ones first.
func IsolationLevels() []txn.Level { return txn.Isolations() }

// modelsByCheck returns the names of the models by their default check.
func modelsByCheck() map[string][]string {
	names := make(map[string][]string)
	for _, m := range Models() {
		names[m.Check] = append(names[m.Check], m.Name)
	}
	return names
}
