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
	draw func(random *rand.Rand, soFar *draft) string // nil: only some runs choose it
}

// dimensions returns what a hunt varies besides faults, in the order in which it chooses. Later
// values must suit the earlier ones, else the setting keeps its default.
func dimensions() []dimension {
	return []dimension{
		{"cluster.nodes", oneOf("3", "3", "3", "5")},
		{"cluster.spares", nil},
		{"workload.name", drawWorkload},
		{"workload.mix", drawMix},
		{"workload.clients", drawClients},
		{"workload.watchers", oneOf("true")},
		{"workload.rate", drawRate},
		{"workload.keys", drawKeys},
		{"workload.timeout", drawTimeout},
		{"workload.aborts", oneOf("0%", "25%")},
	}
}

func oneOf(values ...string) func(*rand.Rand, *draft) string {
	return func(random *rand.Rand, _ *draft) string { return pick(random, values...) }
}

// drawWorkload chooses among the workloads that the client supports. A short hunt gives most
// recipes only one turn, so workloads that hide losses come only after those turns.
func drawWorkload(random *rand.Rand, d *draft) string {
	var hiding []string // in these, the next operation covers a lost write, or another anomaly comes first
	if d.waits(Theme, d.lessons.Turns) || d.waits(Episode, d.lessons.Turns) {
		hiding = append([]string{"multi-register", "mutex"}, d.lessons.Failing...)
	}
	revealing := []string{"append", "list-append", "register"} // these show the most
	names := filter(append(workload.Names(), slices.Repeat(revealing, 4)...), func(name string) bool {
		return name == d.base.Workload.Name || slices.Contains(d.workloads, name)
	})
	if showing := filter(names, func(name string) bool { return !slices.Contains(hiding, name) }); len(showing) > 0 {
		names = showing
	}
	return pick(random, names...)
}

// drawMix gives a share to each operation of the workload that the driver has, and leaves some out
// if there are many. Reads are mostly few, because the watchers read too.
func drawMix(random *rand.Rand, d *draft) string {
	kind, _ := workload.Find(d.base.Workload.Name) // Parse has checked the name
	left := len(d.base.Client.Options.Operations().Mix(kind))
	return mixOf(d.base, func(f string) int {
		share := pick(random, 4, 9)
		if f == history.Read {
			share = pick(random, 1, 1, 1, 4, 20)
		} else if left > 2 && !kind.Optional && random.IntN(3) == 0 {
			share, left = 0, left-1
			if f == history.Write { // a cas may be unable to create a key
				share = 1
			}
		}
		return share
	})
}

// mixOf returns the text of a mix for the operations of the workload that the driver has.
func mixOf(s *scenario.Scenario, share func(f string) int) string {
	kind, _ := workload.Find(s.Workload.Name)
	var shares []string
	for _, f := range slices.Sorted(maps.Keys(s.Client.Options.Operations().Mix(kind))) {
		shares = append(shares, fmt.Sprintf("%s: %d", f, share(f)))
	}
	return "{" + strings.Join(shares, ", ") + "}"
}
