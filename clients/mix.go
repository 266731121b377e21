package clients

import (
	"maps"
	"slices"

	"schism/history"
	"schism/workload"
)

// Mix returns the default mix of a workload without the operations that the driver lacks. It is nil
// if the rest would test nothing: registers need reads and one way to write, and other workloads
// need all their operations.
func (o Operations) Mix(kind workload.Kind) map[string]int {
	mix := maps.Clone(kind.Mix)
	maps.DeleteFunc(mix, func(f string, _ int) bool { return !slices.Contains(o[kind.Model], f) })
	if len(mix) < len(kind.Mix) && (len(mix) < 2 || mix[history.Read] == 0) {
		return nil
	}
	return mix
}
