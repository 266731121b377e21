package nemesis

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
)

// holdingWorld is a world whose link from n2 to n1 has one count during a hold, and one after it.
type holdingWorld struct {
	*world
	during, after cluster.Held
	holds         bool
	silentUntil   time.Time
}

func (w *holdingWorld) Impair(_ context.Context, links map[cluster.Link]cluster.Impairment) error {
	w.holds = links[link("n2", "n1")].Hold > 0
	return nil
}

func (w *holdingWorld) CountHeld(context.Context) (map[cluster.Link]cluster.Held, error) {
	if time.Now().Before(w.silentUntil) {
		return nil, nil
	}
	if w.holds {
		return map[cluster.Link]cluster.Held{link("n2", "n1"): w.during}, nil
	}
	return map[cluster.Link]cluster.Held{link("n2", "n1"): w.after}, nil
}

func TestLateData(t *testing.T) {
	two := cluster.Held{Connections: 2, Overtaken: 1}
	for _, c := range []struct {
		cluster           cluster.Cluster
		proof, over, says string
	}{
		{&holdingWorld{world: newWorld(), during: two, after: two.Plus(cluster.Held{Delivered: 1, Closed: 1})},
			"proof=true", "healed=true",
			"1 of 2 connections delivered late; newer data had passed 1; the receiver had closed 1"},
		{&holdingWorld{world: newWorld(), during: two, after: two}, "proof=true", "healed=false", "0 of 2 connections"},
		{&holdingWorld{world: newWorld()}, "proof=false", "healed=true", "has sent data"},
	} {
		synctest.Test(t, func(t *testing.T) {
			rec := playIn(t.Context(), t, &Env{Cluster: c.cluster}, fixedLeader("n2"),
				"nemesis: [{at: 1s, for: 1s, late-data: {links: leader->rest}}]")
			if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", c.proof, "end", c.over}) {
				t.Errorf("%s: %v", c.says, got)
			}
			if !slices.ContainsFunc(rec.events, func(e history.Event) bool {
				return strings.Contains(string(e.Value), c.says)
			}) {
				t.Errorf("no event says %q", c.says)
			}
		})
	}
}
