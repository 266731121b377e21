package shrink

import (
	"slices"
	"strings"
	"testing"
)

// A scenario loses only settings that the hunt chose, and none without which a correct system
// fails.
func TestSmallerSettings_Settings(t *testing.T) {
	now := read(t, `
name: found
cluster: {options: {control: true, reads: lease, pre-vote: false, clock-error: 0.5}}
nemesis: [{at: 1s, sequence: [{clock: {at: leader, rate: 0.5}, for: 1s}]}]
`)
	free := func(path string) bool {
		return path == "cluster.options.pre-vote" || path == "cluster.options.clock-error"
	}
	var got []string
	for c := range now.SmallerSettings(free) {
		if strings.HasPrefix(c.What, "without cluster") {
			got = append(got, c.What)
		}
	}
	if want := []string{"without cluster.options.pre-vote"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Each node keeps a client that writes, because any of them may lead.
func TestSmallerSettings_Clients(t *testing.T) {
	for watchers, want := range map[string]int{"false": 5, "true": 10} {
		now := read(t, "name: found\ncluster: {nodes: 5}\nworkload: {clients: 60, watchers: "+watchers+"}")
		fewest := now.Scenario.Workload.Clients
		for c := range now.SmallerSettings(never) {
			fewest = min(fewest, c.Scenario.Workload.Clients)
		}
		if fewest != want {
			t.Errorf("watchers: %s shrinks to %d clients, want %d", watchers, fewest, want)
		}
	}
}
