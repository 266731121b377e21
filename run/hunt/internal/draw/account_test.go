package draw

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// The time of a run belongs to the recipes whose faults struck. One whose fault failed is listed
// too, but not those that a failed condition has skipped.
func TestTimeOfRecipes(t *testing.T) {
	for last, want := range map[string]string{
		"{until: leader == n3, within: 1s}":      "a-b c",
		"{pause: former-leader, name: failed-4}": "a-b c failed last",
	} {
		one, err := inMemory(t, "memory", "").Parse(`nemesis=[{at: 1s, sequence: [
  {pause: n2, name: a-b-1, for: 2s}, {wait: 1s}, {pause: n2, name: c-2, for: 5s}, {pause: n3, name: a-b-3, for: 4s},
  ` + last + `, {pause: n1, name: last-5, for: 1s}]}]`)
		if err != nil {
			t.Fatal(err)
		}
		_, h := runInMemory(t, one)
		got := TimeOfRecipes(one, h)
		if strings.Join(slices.Sorted(maps.Keys(got)), " ") != want || got["c"].Truncate(time.Second) != 5*time.Second ||
			got["a-b"] < 8*time.Second || got["a-b"]+got["c"] > h.End-time.Second {
			t.Errorf("of %v, the recipes had %v; want %s", h.End, got, want)
		}
	}
}
