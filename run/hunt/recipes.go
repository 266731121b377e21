package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/report"
	"schism/history"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// ReadRecipes returns the texts of the user's recipes in a folder, for State.RecipeFiles.
func ReadRecipes(folder string) (map[string]string, error) { return draw.ReadFolder(folder) }

// RecipeTopics describes schism's recipes and those in some files, for `schism list`. The error has
// the mistakes that the files have with any system.
func RecipeTopics(files map[string]string) (topics []scenario.Topic, err error) {
	all, err := draw.All(files)
	scopes := map[draw.Scope]string{
		draw.Opening: "It writes some of the first runs of a hunt",
		draw.Quick:   "It writes a whole run",
		draw.Theme:   "It is a theme, so it writes a whole run and may change the workload",
		draw.Episode: "It writes an episode, which is a part of a run",
	}
	for _, r := range all {
		about, rest, _ := strings.Cut(history.PlainLine(r.About), ". ")
		about = fmt.Sprintf("%s (%s)", strings.TrimSuffix(about, "."), r.Scope)
		use := fmt.Sprintf("%s. Its weight is %d. Use it alone with `schism hunt FILE --only %s`, or exclude it with "+
			"--without. docs/recipes.md says how to write your own.", scopes[r.Scope], r.Weight, r.Name)
		topics = append(topics, scenario.Topic{Group: "recipes", Name: r.Name, About: about,
			More: strings.TrimSpace(rest + "\n\n" + use), File: r.Text})
	}
	return topics, err
}

// Account says what a recipe has cost and found. A run with episodes counts for its own recipe with
// all its time, and for the recipe of each episode that has begun, with the time of that.
type Account struct {
	Runs     int     `json:"runs"`
	Seconds  float64 `json:"seconds"`
	Vacuous  int     `json:"vacuous"` // of its runs
	Findings int     `json:"findings"`
}

// charge adds a run of the search to the accounts. r is nil if it has no verdict.
//
// A run that ends early skips its other episodes. On a slow system their next turn may not come in
// this hunt, so those that have never run get their first turn back. A fault must have struck:
// a recipe that always fails at once would otherwise stay the first.
func (h *hunt) charge(one draw.Run, r *checker.Result, past *history.History, took time.Duration) {
	times := draw.TimeOfRecipes(one.Scenario, past)
	times[one.Recipe.Name] = took
	h.choosing.Lock() // a run that is being drawn has a copy of the turns
	defer h.choosing.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, spent := range times {
		a := h.state.account(name)
		a.Runs++
		a.Seconds = math.Round(10*(a.Seconds+spent.Seconds())) / 10
		if r != nil && r.Verdict == checker.Vacuous {
			a.Vacuous++
		}
	}
	for _, name := range draw.RecipesOf(one.Nemesis) {
		if len(past.Struck()) > 0 && h.state.whyUnused(name) != "" {
			delete(h.state.Learned.Turns, name)
		}
	}
	h.reopen(one.Unplayed(past.Struck())...)
	switch {
	case r != nil && h.state.crashedEarly(one, r, past):
		h.reopen(one.Opens...)
	case h.state.spoiled(one, r, past):
		h.state.Learned.Turns.Repeat(one.Recipe.Name)
	case r != nil || len(past.Struck()) > 0:
	case one.Recipe.Scope == draw.Theme:
		h.reopen(one.Recipe.Name)
	case one.Recipe.Name != draw.FullSpeed: // that would try the same workload, which may be to blame
		h.reopen(one.Opens...)
	}
}

// spoiled reports whether a known bug has ended the first run of a theme before its last fault. r
// is nil without a verdict, mostly because the system was stuck or has crashed as in a finding.
func (s *State) spoiled(one draw.Run, r *checker.Result, past *history.History) bool {
	struck := len(past.Struck())
	known := r == nil || r.Verdict == checker.Invalid && !slices.ContainsFunc(s.news(r), s.lacks)
	return one.Recipe.Scope == draw.Theme && s.account(one.Recipe.Name).Runs == 1 && known &&
		0 < struck && struck < len(draw.RecipesOf(one.Nemesis))
}

// reopen gives turns back whose run has tested nothing.
func (h *hunt) reopen(turns ...string) {
	const mostTimes = 3
	for _, turn := range turns {
		if countOne(&h.reopened, turn); h.reopened[turn] <= mostTimes {
			delete(h.state.Learned.Turns, turn)
		}
	}
}

func (s *State) account(recipe string) *Account {
	if s.Recipes == nil {
		s.Recipes = make(map[string]*Account)
	}
	if s.Recipes[recipe] == nil {
		s.Recipes[recipe] = new(Account)
	}
	return s.Recipes[recipe]
}

// secondsOfTurns returns the average for each recipe.
func (s *State) secondsOfTurns() map[string]float64 {
	seconds := make(map[string]float64)
	for name, a := range s.Recipes {
		seconds[name] = a.Seconds / float64(max(a.Runs, 1))
	}
	return seconds
}

// countFindings counts anew, because findings merge, and shrink to the episode of another recipe.
func (s *State) countFindings() {
	for _, a := range s.Recipes {
		a.Findings = 0
	}
	for _, f := range s.Findings {
		if f.Recipe != "" {
			s.account(f.Recipe).Findings++
		}
	}
}

// whyUnused says why a recipe has had no run.
func (s *State) whyUnused(recipe string) string {
	if a := s.Recipes[recipe]; a != nil && a.Runs > 0 {
		return ""
	}
	return cmp.Or(s.Learned.Turns[recipe].Unfit, "the hunt has not come to it yet")
}

// sayUnused names the recipes that the user has written or chosen, and that have had no run.
func (h *hunt) sayUnused() {
	for _, r := range h.Selected() {
		_, own := h.state.RecipeFiles[r.Path]
		if why := h.state.whyUnused(r.Name); why != "" && (own || slices.Contains(h.Only, r.Name)) {
			h.o.Say("! the recipe %s has had no run: %s", r.Name, why)
		}
	}
}

// accounts returns the accounts for the page.
func (h *hunt) accounts() (rows []report.HuntRecipe) {
	for _, r := range h.Selected() {
		a := cmp.Or(h.state.Recipes[r.Name], new(Account))
		rows = append(rows, report.HuntRecipe{Name: r.Name, About: r.About, Episode: r.Scope == draw.Episode,
			Runs: a.Runs, Seconds: a.Seconds, Vacuous: a.Vacuous, Findings: a.Findings,
			Unused: h.state.whyUnused(r.Name)})
	}
	return rows
}
