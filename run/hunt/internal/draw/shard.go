package draw

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/workload"
)

// Shard is the part of a hunt that one machine does. The zero value is the whole hunt.
type Shard struct {
	Index int `json:"index"` // from 0
	Of    int `json:"of"`
}

// group returns the number in the whole hunt of a group of this shard.
func (s Shard) group(own int) int { return own*max(1, s.Of) + s.Index }

// Distance returns how many shards come before this one to the nth of some tasks. It is 0 for the
// shard that owns the task.
func (s Shard) Distance(n int) int {
	of := max(1, s.Of)
	return (n%of + of - s.Index) % of
}

// owns reports whether this shard gives a fault, a workload or a recipe its first turn. The order
// depends neither on the seed nor on the machine, so the shards agree without talking.
func (s *Space) owns(name string) bool {
	if s.Shard.Of <= 1 {
		return true
	}
	all := slices.Concat(nemesis.KindNames(), workload.Names(), names(s.recipes))
	return s.Shard.Distance(max(0, slices.Index(all, name))) == 0
}

// Continue returns the turns with which a hunt goes on after an earlier one. It measures the system
// again. A system that has changed also gets the whole opening again, if that was over.
func (s *Space) Continue(earlier Turns, changed bool, seed uint64) Turns {
	turns, again := maps.Clone(earlier), changed && earlier[plainFaults].Unfit != ""
	maps.DeleteFunc(turns, func(name string, t Turn) bool {
		recipe, part, isPart := strings.Cut(name, "/")
		return isPart && (again || recipe == Failovers || part == measuring) || !isPart && t.Due < firstRound
	})
	random := rand.New(rand.NewPCG(seed, uint64(s.Shard.Index)))
	for _, r := range s.recipes {
		if t, known := turns[r.Name]; known && s.Shard.Of > 1 { // else all shards would take the same recipes
			turns[r.Name] = Turn{t.Due + random.Float64()/float64(r.Weight), t.Unfit}
		}
	}
	return turns
}

// Add adds the turns of another shard. used reports whether any shard has used a recipe.
func (turns Turns) Add(other Turns, used func(recipe string) bool) {
	for name, t := range other {
		if own, known := turns[name]; !strings.Contains(name, "/") && !used(name) {
			turns[name] = Turn{Unfit: t.Unfit} // it has yet to have its first turn
		} else if !known || t.Due > own.Due {
			turns[name] = t
		}
	}
}
