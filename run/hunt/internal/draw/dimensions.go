package draw

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"schism/history"
	"schism/scenario"
	"schism/workload"
)

// dimension is a setting of every scenario that makes a difference.
type dimension struct {
	path string
	draw func(random *rand.Rand, soFar *scenario.Scenario) string // nil: only some runs choose it
}

// dimensions returns what a hunt varies besides faults, in the order in which it chooses. Later
// values must suit the earlier ones, else the setting keeps its default.
func dimensions() []dimension {
	revealing := []string{"append", "list-append", "register"} // these workloads show the most
	return []dimension{
		{"cluster.nodes", oneOf("3", "3", "3", "5")},
		{"cluster.spares", nil},
		{"workload.name", oneOf(append(workload.Names(), slices.Repeat(revealing, 4)...)...)},
		{"workload.mix", drawMix},
		{"workload.clients", oneOf("10", "20", "30", "30", "60")},
		{"workload.watchers", oneOf("true")},
		{"workload.rate", oneOf("60/s", "60/s", "150/s", "150/s", "150/s", "150/s", "600/s")},
		{"workload.keys", oneOf("1", "3", "20")},
		{"workload.timeout", oneOf("500ms", "500ms", "2s", "6s")},
		{"workload.aborts", oneOf("0%", "10%")},
	}
}

func oneOf(values ...string) func(*rand.Rand, *scenario.Scenario) string {
	return func(random *rand.Rand, _ *scenario.Scenario) string { return pick(random, values...) }
}

// drawMix gives a share to each operation of the workload that the driver has, and leaves some out
// if there are many. Reads are mostly few, because the watchers read too.
func drawMix(random *rand.Rand, s *scenario.Scenario) string {
	kind, _ := workload.Find(s.Workload.Name) // Parse has checked the name
	mix := s.Client.Options.Operations().Mix(kind)
	left := len(mix)
	var shares []string
	for _, f := range slices.Sorted(maps.Keys(mix)) {
		share := pick(random, 4, 9)
		if f == history.Read {
			share = pick(random, 1, 1, 1, 4, 20)
		} else if left > 2 && !kind.Optional && random.IntN(3) == 0 {
			share, left = 0, left-1
			if f == history.Write { // a cas may be unable to create a key
				share = 1
			}
		}
		shares = append(shares, fmt.Sprintf("%s: %d", f, share))
	}
	return "{" + strings.Join(shares, ", ") + "}"
}
