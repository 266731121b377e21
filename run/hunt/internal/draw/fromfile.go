package draw

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"schism/nemesis"
)

// fromFile writes the steps of a recipe's file. The system recovers after each round of a theme.
func (e *episode) fromFile(r *Recipe) (all steps) {
	if r.Scope != Episode {
		e.allowAll()
	}
	if !e.has(r.faults) { // an unfit recipe is tried again and again, and parsing its file is slow
		return nil
	}
	if r.Scope == Episode {
		return e.round(r, decks{})
	}
	f, left := e.read(r, decks{}), decks{}
	e.set(f.Set)
	for range f.Times {
		var round steps
		for i := 0; i < mostDraws && round == nil; i++ {
			round = e.round(r, left)
		}
		if round == nil {
			return nil
		}
		all = join(all, round, e.recovery(unnoticed))
	}
	return all
}

// read reads a file with new choices. Survey has reported its mistakes.
func (e *episode) read(r *Recipe, left decks) *recipeFile {
	text, nodes := left.decide(r.Text, e.random), e.victims
	if nodes == nemesis.All && rest().MatchString(text) {
		nodes = nemesis.One
	}
	f, d := decodeRecipe(r.Path, e.fill(text, nodes))
	e.err = cmp.Or(e.err, d.Err())
	return f
}

// round returns the steps of a file, or none if its choices need a fault that the run lacks.
func (e *episode) round(r *Recipe, left decks) steps {
	list := e.read(r, left).Steps
	if !e.has(faultsOf(list)) {
		return nil
	}
	if !e.writesEverywhere() {
		list = withoutWaitsForWrites(list)
	}
	e.nameAll(list)
	if slices.Contains(r.Needs, freeClients) {
		return e.awaitingLeader(list)
	}
	return list
}

// has reports whether the run can have some kinds of faults, and notes the first that it lacks.
func (e *episode) has(kinds []string) bool {
	for _, kind := range kinds {
		if !e.can(kind) {
			e.lacks("it needs the fault %s", kind)
			return false
		}
	}
	return true
}

func faultsOf(list steps) (kinds []string) {
	for _, p := range schedule(list).Faults(0) {
		kinds = append(kinds, p.What.Fault.Kind())
	}
	return kinds
}

func withoutWaitsForWrites(list steps) steps {
	list = filter(list, func(s step) bool { return s.Fault != nil || !waitsForWrite(s) })
	for i := range list {
		list[i].Meanwhile = withoutWaitsForWrites(list[i].Meanwhile)
	}
	return list
}

// nameAll gives each fault a name of this recipe, and replaces the names that the file has: a run
// may have the same recipe twice.
func (e *episode) nameAll(list steps) {
	var own []string
	each(list, func(s *step) {
		switch {
		case s.Ask != nil && s.Ask.Name != "":
			own = append(own, s.Ask.Name)
		case s.Name == "" && s.Fault != nil:
			s.Name = "#" + strconv.Itoa(len(own))
			fallthrough
		case s.Name != "":
			own = append(own, s.Name)
		}
	})
	for _, name := range own { // first out of the way, since one may look like a new name
		schedule(list).Rename(name, "~"+name)
	}
	for _, name := range own {
		schedule(list).Rename("~"+name, e.newName())
	}
}

// set changes the settings that a theme names, as far as the user has left them open. The size of
// values comes last, because the rate limits it.
func (d *draft) set(values settings) {
	const name, mix, largest = "workload.name", "workload.mix", "workload.largest-value"
	if values[name] != "" {
		d.prefer(values[name], values[mix])
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		if path != name && path != largest && (path != mix || values[name] == "") {
			d.propose(path, values[path])
		}
	}
	if size, err := strconv.Atoi(values[largest]); err == nil {
		d.pad(float64(size))
	}
}
