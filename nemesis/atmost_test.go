package nemesis

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gopkg.in/yaml.v3"

	"schism/history"
)

func TestAtMost(t *testing.T) {
	for steps, want := range map[string]time.Duration{
		"[{wait: 5s}, {kill: n1}]":                       2 * time.Second,
		"[{wait: 5s}, {end: a}, {kill: n1}]":             2 * time.Second,
		"[{wait: 2s}, {end: a}, {wait: 3s}, {kill: n1}]": 2 * time.Second,
		"[{wait: 1s}, {end: a}, {wait: 4s}, {kill: n1}]": time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			rec := playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"),
				"nemesis: [{at: 1s, partition: leader, name: a, at-most: 2s, meanwhile: "+steps+"}]")
			once := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
			if got := rec.lives()[1]; !slices.Equal(got, once) || !slices.Equal(w.kills, []string{"n1 at 6s"}) {
				t.Errorf("%s: %v, and killed %v", steps, got, w.kills)
			}
			ended := slices.IndexFunc(rec.events, func(e history.Event) bool {
				f, _ := history.FaultOf(e)
				return f.ID == 1 && f.Phase == history.FaultEnd
			})
			if got := rec.at[ended].Sub(rec.at[0]); got != want {
				t.Errorf("%s: the partition lasts %v", steps, got)
			}
		})
	}
}

func TestAtMost_YAML(t *testing.T) {
	s, err := parse(t, "nemesis: [{at: 1s, partition: leader, at-most: 2s, meanwhile: [{kill: n1}]}]")
	if text, _ := yaml.Marshal(s); err != nil || !strings.Contains(string(text), "at-most: 2s") {
		t.Errorf("written as %s: %v", text, err)
	}
	for _, fields := range []string{"for: 1s, at-most: 2s", "at-most: 0s, meanwhile: [{kill: n1}]"} {
		_, err = parse(t, "nemesis: [{at: 1s, partition: leader, "+fields+"}]")
		if err == nil || !strings.Contains(err.Error(), "at-most needs meanwhile") {
			t.Errorf("%s: %v", fields, err)
		}
	}
}
