package draw

import (
	"strings"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/scenario"
)

// recipeOf returns the recipe that gave a step its name, or "". See episode.newName.
func recipeOf(s step) string { return s.Name[:max(0, strings.LastIndexByte(s.Name, '-'))] }

// RecipesOf returns the recipe that wrote each fault of a schedule. An entry is "" if the fault's
// name contains no recipe.
func RecipesOf(s nemesis.Schedule) (recipes []string) {
	s.Each(func(step *step) {
		if step.Fault != nil {
			recipes = append(recipes, recipeOf(*step))
		}
	})
	return recipes
}

// LastRecipe returns the last of RecipesOf, or "".
func LastRecipe(s nemesis.Schedule) string {
	recipes := append([]string{""}, RecipesOf(s)...)
	return recipes[len(recipes)-1]
}

// TimeOfRecipes returns how long each recipe had in a run: from each of its faults that struck to
// the next fault, or to the end. A fault that failed to strike has no time, but its recipe is
// listed, since it has made the run vacuous.
func TimeOfRecipes(s *scenario.Scenario, h *history.History) map[string]time.Duration {
	recipes := make(map[string]string) // by the place of the step
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		recipes[p.Place()] = recipeOf(p.What)
	}
	times, struck := make(map[string]time.Duration), h.Struck()
	for i, f := range struck {
		next := h.End
		if i+1 < len(struck) {
			next = struck[i+1].Start
		}
		times[recipes[f.Resolved().Step]] += next - f.Start
	}
	for _, f := range h.Faults {
		recipe := recipes[f.Resolved().Step]
		if f.Missed() && (recipe == "" || h.Halted != nil) { // the run has skipped the remaining faults
			break
		}
		times[recipe] += 0
	}
	delete(times, "")
	return times
}
