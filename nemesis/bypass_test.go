package nemesis

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// bypassed is a network in which n1 reaches n2 on a way of its own, from some time on.
type bypassed struct {
	*lossy
	from time.Time
}

func (b bypassed) Bypass(links []cluster.Link, _ time.Duration) (bool, string) {
	return time.Now().After(b.from) && slices.Contains(links, link("n1", "n2")), ""
}

// Probes alone prove no fault of links, if the nodes go around it.
func TestBypass(t *testing.T) {
	for fault, after := range map[string]map[time.Duration][2]string{
		"partition: [n1, rest]":             {0: {"false", "false"}, 3 * time.Second: {"true", "false"}},
		"delay: {by: 100ms, links: n1->n2}": {0: {"false", "false"}},
		"cut: n1<->n3":                      {0: {"true", "true"}},
		"kill: n1":                          {0: {"true", "true"}},
	} {
		for wait, proofs := range after {
			synctest.Test(t, func(t *testing.T) {
				env := &Env{Cluster: bypassed{&lossy{world: newWorld()}, time.Now().Add(wait)}}
				got := playIn(t.Context(), t, env, fixedLeader("n2"), "nemesis: [{at: 1s, for: 4s, "+fault+"}]").lives()[1]
				want := []string{"start", "active", "proof=" + proofs[0], "proof=" + proofs[1], "end", "healed=true"}
				if !slices.Equal(got, want) {
					t.Errorf("%s, bypassed after %v: got %v, want %v", fault, wait, got, want)
				}
			})
		}
	}
}
