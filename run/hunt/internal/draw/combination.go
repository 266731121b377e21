package draw

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// Choice returns the values that the nth run has for the settings below vary, by their paths.
func (s *Space) Choice(seed uint64, n int) map[string]string {
	return s.combinations[s.combination(seed, s.Shard.group((n-1)/GroupSize))]
}

// combination returns the combination of a group. Each one has its turn before any comes again, and
// the next one is least like those before it. So a short hunt meets most pairs of values.
func (s *Space) combination(seed uint64, group int) (next int) {
	left := rand.New(rand.NewPCG(seed+3, uint64(group/len(s.combinations)))).Perm(len(s.combinations))
	paths := slices.Compact(slices.Sorted(slices.Values(s.varied)))
	having := make(map[[2]string]float64) // how many combinations have a value, or lack the setting
	for _, c := range s.combinations {
		for _, path := range paths {
			having[[2]string{path, c[path]}]++
		}
	}
	likeness := make([]float64, len(left))
	for range group%len(left) + 1 {
		next = slices.MinFunc(left, func(a, b int) int { return cmp.Compare(likeness[a], likeness[b]) })
		left = slices.DeleteFunc(left, func(c int) bool { return c == next })
		for _, c := range left {
			shared := 0.0
			for _, path := range paths {
				if value := s.combinations[c][path]; value == s.combinations[next][path] {
					shared += 1 / having[[2]string{path, value}]
				}
			}
			likeness[c] += shared * shared
		}
	}
	return next
}
