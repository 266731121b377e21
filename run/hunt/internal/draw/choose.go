package draw

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
)

// Run is the scenario of one run, and the recipe that wrote it.
type Run struct {
	*scenario.Scenario
	Recipe *Recipe
	// Opens has the entries in Turns for the parts of an opening that the run does.
	Opens []string
}

// ErrUnfit means that a recipe does not apply to a system or a run. Any other error is a bug.
var ErrUnfit = errors.New("does not apply")

// errRefused is the kind of ErrUnfit in which the scenario rejects the steps. A ring needs four
// nodes, for example.
var errRefused = fmt.Errorf("%w: the scenario refuses a step", ErrUnfit)

func unfit(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrUnfit, fmt.Sprintf(format, args...))
}

// reason returns why a recipe does not apply.
func reason(err error) string { return strings.TrimPrefix(err.Error(), ErrUnfit.Error()+": ") }

// Turn is where a recipe stands in the rotation.
type Turn struct {
	// Due grows by the inverse of its weight with each turn. The recipe with the lowest one is
	// next.
	Due float64 `json:"due"`
	// Unfit says why it did not apply in its last turn; empty: it did.
	Unfit string `json:"unfit,omitempty"`
}

// Turns has the turns by the names of the recipes. A hunt on a slow system has only a few dozen
// episodes, and a random choice would leave some recipes out. It also has an entry such as
// plain-faults/kill for each part of an opening that is done.
type Turns map[string]Turn

// Draw returns the nth run of a hunt, and advances l.Turns. The runs of a group have the same
// cluster, apart from turnOf. The last of them has a theme, so a hunt begins with quick runs, and
// a theme costs no cluster. The error is ErrUnfit if no recipe applies to this run.
func (s *Space) Draw(l Lessons, seed uint64, n int) (run Run, err error) {
	d, err := s.newDraft(l, seed, n)
	if err != nil {
		return Run{}, err
	}
	scopes := []Scope{Opening, Quick, Theme}
	if n%GroupSize == 0 || n%2 == 0 && s.waits(Theme, l.Turns) { // a slow system has few runs
		scopes = []Scope{Opening, Theme, Quick}
	}
	for _, scope := range scopes {
		if scope == Theme && len(d.lessons.Avoided) > 0 && s.waits(Theme, l.Turns) {
			run, err = d.newTheme()
		} else {
			run, err = d.next(scope)
		}
		if !errors.Is(err, ErrUnfit) {
			break
		}
	}
	return run, err
}

// next returns a run of the recipe that has the next turn in a scope.
func (d draft) next(scope Scope) (run Run, err error) {
	run.Recipe, err = d.writer().choose(scope, func(r *Recipe) (err error) {
		d.opened = new([]string)
		run.Scenario, err = d.turnOf(r)
		run.Opens = *d.opened
		return err
	})
	return run, err
}

// newTheme gives a theme its first turn, and prefers one without the faults that the run avoids.
// Most themes need a cut and a kill. If they waited for a run that avoids neither, a few findings
// would leave all turns to the same few themes.
func (d draft) newTheme() (Run, error) {
	turns, trial := d.lessons.Turns, d
	trial.lessons.Turns = maps.Clone(turns)
	if run, err := trial.next(Theme); err == nil && turns[run.Recipe.Name].Due < firstRound {
		maps.DeleteFunc(trial.lessons.Turns, func(_ string, t Turn) bool { return t.Unfit != "" }) // those still wait
		maps.Copy(turns, trial.lessons.Turns)
		return run, nil
	}
	d.lessons.Avoided = nil
	return d.next(Theme)
}

// turnOf is wholeRun, but the first turn of a theme gets the smallest cluster if that suits it. It
// may be the only turn, and among more nodes, others make up for the one that the theme aims at.
func (d draft) turnOf(r *Recipe) (*scenario.Scenario, error) {
	if small := d; r.Scope == Theme && d.lessons.Turns[r.Name].Due < firstRound && len(d.members()) > FewestNodes {
		small.propose("cluster.nodes", FewestNodes)
		if s, err := small.wholeRun(r); !errors.Is(err, ErrUnfit) {
			return s, err
		}
	}
	return d.wholeRun(r)
}

// waits reports whether a recipe of a scope has yet to have its first turn.
func (s *Space) waits(scope Scope, turns Turns) bool {
	return slices.ContainsFunc(s.recipes, func(r *Recipe) bool { return r.Scope == scope && turns[r.Name].waits() })
}

func (t Turn) waits() bool { return t.Due < firstRound && t.Unfit == "" }

// Waiting reports whether any recipe in the rotation has yet to have its first turn.
func (turns Turns) Waiting() bool {
	for name, t := range turns {
		if t.waits() && !strings.Contains(name, "/") {
			return true
		}
	}
	return false
}

// Repeat gives a theme another first turn, after those of the others.
func (turns Turns) Repeat(theme string) { turns[theme] = Turn{Due: firstRound * 3 / 4} }

// firstRound is the time in the rotation before which each recipe has its first turn.
const firstRound = 1e-4

// choose gives the recipes of a scope their turns, and returns the first that applies. write tries
// one of them.
func (w *writer) choose(scope Scope, write func(*Recipe) error) (*Recipe, error) {
	turns := w.lessons.Turns
	recipes := slices.DeleteFunc(slices.Clone(w.recipes), func(r *Recipe) bool { return r.Scope != scope })
	for _, r := range recipes {
		if _, known := turns[r.Name]; !known {
			turns[r.Name] = Turn{Due: w.firstTurn(r)}
		}
	}
	if scope != Opening { // those come in their order, until they are done
		slices.SortStableFunc(recipes, func(a, b *Recipe) int { return cmp.Compare(turns[a.Name].Due, turns[b.Name].Due) })
	}
	if i := slices.IndexFunc(recipes, func(r *Recipe) bool { return r.Name == FullSpeed }); i > 0 && w.number == 1 {
		recipes[0], recipes[i] = recipes[i], recipes[0] // the others may have to wait for the pace
	}
	for i, r := range recipes {
		// A recipe that waits for its first turn is tried in every choice, and may never apply.
		now, err := turns[r.Name].Due, write(r)
		waits := now < firstRound && turns[r.Name].Unfit != "" && scope != Opening
		if errors.Is(err, ErrUnfit) && !waits {
			err = redraw(r, write)
		}
		if errors.Is(err, ErrUnfit) {
			if now >= firstRound { // else it keeps its first turn for a run that suits it
				now += 1 / w.weight(r)
			}
			turns[r.Name] = Turn{now, reason(err)}
			continue
		}
		// No recipe may take many turns in a row once it applies.
		if now < firstRound {
			now = turns.least(recipes)
		}
		turns[r.Name] = Turn{Due: now + 1/w.weight(r)}
		for _, skipped := range recipes[:i] {
			if t := turns[skipped.Name]; t.Due >= firstRound {
				turns[skipped.Name] = Turn{max(t.Due, now), t.Unfit}
			}
		}
		return r, err
	}
	return nil, unfit("none of its %ss does", scope)
}

// least returns how far the rotation of some recipes has come: no further than its first round as
// long as one of them has not been tried.
func (turns Turns) least(recipes []*Recipe) float64 {
	var due []float64
	for _, r := range recipes {
		if t := turns[r.Name]; t.Due >= firstRound || t.Unfit == "" {
			due = append(due, t.Due)
		}
	}
	if len(due) == 0 {
		return 0
	}
	return slices.Min(due)
}

func (w *writer) weight(r *Recipe) float64 {
	weight := float64(r.Weight) / w.cost(r)
	if r.factor != nil {
		weight *= r.factor(w)
	}
	return weight
}

// cost returns how many usual turns of its scope a turn of a recipe takes. That depends on the
// system: where nodes start slowly, a recipe with many restarts would take most of the time. It has
// a limit, because one run on a stuck system takes minutes.
func (w *writer) cost(r *Recipe) float64 {
	const most = 4
	var all []float64
	for _, other := range w.recipes {
		if seconds := w.lessons.Seconds[other.Name]; other.Scope == r.Scope && seconds > 0 {
			all = append(all, seconds)
		}
	}
	if len(all) == 0 {
		return 1
	}
	slices.Sort(all)
	return min(max(w.lessons.Seconds[r.Name]/all[len(all)/2], 1), most)
}

// firstTurn returns when a recipe is first due: before any has its second turn, so that a short
// hunt tries the rare ones too. Whole runs always begin in the same order. For episodes the seed
// decides, so that several short hunts try different ones.
func (w *writer) firstTurn(r *Recipe) float64 {
	if r.Scope != Opening && !w.owns(r.Name) { // another shard begins with it
		return firstRound + w.random.Float64()/w.weight(r)
	}
	share := firstRound / 2
	if r.Scope == Episode {
		share *= 2 * w.random.Float64()
	}
	return share / max(float64(r.Weight), w.weight(r))
}

// mostDraws is how often a recipe is tried, since only some of its random choices may suit the run.
const mostDraws = 10

func redraw(r *Recipe, write func(*Recipe) error) error {
	err := write(r)
	for i := 1; i < mostDraws && errors.Is(err, ErrUnfit); i++ {
		err = write(r)
	}
	return err
}

// wholeRun returns the scenario that a recipe writes. The settings that it changes stay its own.
func (d draft) wholeRun(r *Recipe) (*scenario.Scenario, error) {
	w := d.writer()
	if r.Scope == Theme {
		w.forTheme()
	}
	e := w.newEpisode(w.selector())
	written, err := w.follow(r, e)
	if err != nil {
		return nil, err
	}
	if r.Scope == Theme {
		w.prolongSilences(written)
	}
	w.limitStrains(written)
	w.lessons.aimAtCalls(written)
	return w.accept(e.withRestarts(written))
}

// follow returns the steps of a recipe.
func (w *writer) follow(r *Recipe, e *episode) (steps, error) {
	for _, name := range r.Needs {
		if !needs[name].met(w) {
			return nil, unfit("it needs %s", needs[name].about)
		}
	}
	e.recipe = r.Name
	written, err := r.write(e), w.err
	w.err = nil
	if err != nil {
		return nil, fmt.Errorf("the recipe %s: %w", r.Name, err)
	}
	if len(written) == 0 {
		return nil, unfit("%s", cmp.Or(e.lacking, "the system or the run lacks the faults or the nodes for it"))
	}
	return written, nil
}

// accept returns the scenario with a sequence, if the run can have it.
func (w *writer) accept(sequence steps) (*scenario.Scenario, error) {
	if w.Flat && slices.ContainsFunc(sequence, func(s step) bool { return len(s.Meanwhile) > 0 }) {
		return nil, unfit("it has nested faults")
	}
	// The first write shows what the system owes later. Without a command for the leader, the
	// clients also start before the first election.
	first := w.untilWritten()
	if first != nil {
		first[0].For = w.firstPatience() + w.base.Workload.Timeout
	}
	begin := max(min(w.beat, time.Second), w.lessons.Leader.Settle())
	schedule := nemesis.Schedule{{At: begin, Sequence: true, Steps: join(first, sequence)}}
	if schedule.OnDisk() && (len(w.diskKinds()) == 0 || w.excludes(Disks)) {
		return nil, unfit("it needs disks that can fail")
	}
	if w.lessons.waitsInVain(sequence) {
		return nil, unfit("it waits for a write or an fsync, and the system makes none for its clients")
	}
	if w.excludes(Rejoins) && w.rejoins(sequence) {
		return nil, unfit("it adds a removed node again, which the system refuses")
	}
	s, err := w.with(schedule)
	if err == nil {
		err = s.LackingOn(w.Runtime)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", errRefused, firstMistake(err))
	}
	return s, nil
}
