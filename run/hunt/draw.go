package hunt

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"schism/scenario"
)

// maxDraws limits how many schedules are drawn until one fits the system. Most of them do.
const maxDraws = 1000

// groupSize is how many runs in turn use one cluster.
const groupSize = 4

// draw returns the scenario of the nth run of a hunt. It depends on nothing but the seed and n. All
// runs of a group have the same cluster.
func (s *space) draw(seed uint64, n int) (*scenario.Scenario, error) {
	random := rand.New(rand.NewPCG(seed, uint64(n)))
	ofGroup := rand.New(rand.NewPCG(seed+1, uint64((n-1)/groupSize)))
	combination := ofGroup.IntN(s.combinations)
	set := []string{fmt.Sprintf("name=%s-%d", s.name, n), fmt.Sprintf("seed=%d", 1+random.IntN(1_000_000))}
	calm, err := s.parse(combination, set...)
	if err != nil {
		return nil, err
	}
	for _, d := range s.open {
		if d.decidedBy(slices.Collect(maps.Keys(calm.Choice))) {
			continue
		}
		of := random
		if strings.HasPrefix(d.path, "cluster.") {
			of = ofGroup
		}
		next := append(slices.Clip(set), d.path+"="+d.draw(of, calm))
		if with, err := s.parse(combination, next...); err == nil {
			set, calm = next, with
		}
	}
	kinds := s.kinds
	// Disks that can fail make the whole run slower, so only half of the groups have them.
	if ofGroup.IntN(2) == 0 && !s.diskless.Load() || len(kinds) == 0 {
		kinds = slices.Concat(kinds, s.ofDisks)
	}
	for range maxDraws {
		var one *scenario.Scenario
		one, err = s.parse(combination, append(slices.Clip(set), "nemesis="+s.schedule(random, calm, kinds))...)
		if err == nil {
			return one, nil
		}
	}
	return nil, fmt.Errorf("no random schedule suits the system; the last one: %w", err)
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
