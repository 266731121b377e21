package nemesis

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gopkg.in/yaml.v3"

	"schism/cluster"
)

// waitingWorld is a world whose probes wait for silent links, as real ones do.
type waitingWorld struct{ *world }

func (w waitingWorld) Probe(
	ctx context.Context, links []cluster.Link, wait time.Duration,
) (map[cluster.Link]bool, error) {
	answered, err := w.world.Probe(ctx, links, wait)
	if slices.ContainsFunc(links, func(l cluster.Link) bool { return !answered[l] }) {
		time.Sleep(wait)
		return w.world.Probe(ctx, links, wait) // a link that has healed meanwhile answers
	}
	return answered, err
}

func TestAtOnce(t *testing.T) {
	proved := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
	for name, c := range map[string]struct {
		fields string
		noCut  bool
		killed string
		want   []string
	}{
		"without it":     {"meanwhile: [{kill: n1}]", false, "n1 at 1.3s", proved},
		"with it":        {"at-once: true, meanwhile: [{kill: n1}]", false, "n1 at 1s", proved},
		"ended too soon": {"at-once: true, name: a, meanwhile: [{kill: n1}, {end: a}]", false, "n1 at 1s", proved},
		"without effect": {"at-once: true, meanwhile: [{kill: n1}]", true, "n1 at 1s",
			[]string{"start", "active", "proof=false", "proof=false", "end", "healed=true"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			w.noCut = c.noCut
			rec := playIn(t.Context(), t, &Env{Cluster: waitingWorld{w}}, fixedLeader("n2"),
				"nemesis: [{at: 1s, partition: leader, "+c.fields+"}]")
			if got := rec.lives()[1]; !slices.Equal(got, c.want) || !slices.Equal(w.kills, []string{c.killed}) {
				t.Errorf("%s: %v, and killed %v; want %v and %s", name, got, w.kills, c.want, c.killed)
			}
		})
	}
}

func TestAtOnce_YAML(t *testing.T) {
	s, err := parse(t, "nemesis: [{at: 1s, partition: leader, at-once: true, meanwhile: [{kill: n1}]}]")
	if text, _ := yaml.Marshal(s); err != nil || !strings.Contains(string(text), "at-once: true") {
		t.Errorf("written as %s: %v", text, err)
	}
	_, err = parse(t, "nemesis: [{at: 1s, for: 1s, partition: leader, at-once: true}]")
	if err == nil || !strings.Contains(err.Error(), "at-once needs meanwhile") {
		t.Errorf("without meanwhile: %v", err)
	}
}
