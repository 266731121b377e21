package hunt

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/run/hunt/internal/draw"
)

// The second night takes the recipes that the first has not come to.
func TestMemory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "memory.json")
	var nights [2]*State
	for i := range nights {
		nights[i] = &State{For: 45 * time.Second, Seed: 1, File: "store.yaml", Text: store}
		if err := nights[i].Remember(file); err != nil {
			t.Fatal(err)
		} else if nights[i].Learned.Leader.Spared > 0 {
			t.Error("the second night would not take each node away again")
		} else if nights[i].Learned.Clients > 0 {
			t.Error("the second night relies on the clients of the first")
		}
		if hunted(t, nights[i], buggy(), ""); nights[i].Learned.Clients == 0 {
			t.Error("the hunt has not learned how many clients the system takes")
		}
		nights[i].Learned.Leader.Spared = time.Second
		if err := nights[i].SaveMemory(file); err != nil {
			t.Fatal(err)
		}
	}
	var themes []string
	for _, r := range surveyed(t, store).Selected() {
		for _, night := range nights {
			if r.Scope == draw.Theme && night.Recipes[r.Name] != nil {
				themes = append(themes, r.Name)
			}
		}
	}
	if len(themes) < 2 || len(slices.Compact(slices.Clone(themes))) < len(themes) {
		t.Errorf("the two nights have the themes %s", themes)
	}
	if err := (&State{File: "other.yaml"}).Remember(file); err == nil {
		t.Error("a hunt of another scenario takes the memory")
	}

	l := experience{Earlier: &earlier{Failover: time.Second, Capacity: 100}, Leader: leadership{Failover: time.Second},
		Pace: pace{Capacity: 100}}
	if said := l.compare(); said != "" {
		t.Errorf("before it has measured, it says %s", said)
	}
	l.Leader.Failover, l.Pace.Capacity = 3*time.Second, 120
	if said := l.compare(); strings.Count(said, "has become slower") != 1 || l.compare() != "" {
		t.Errorf("it says %q", said)
	}
}
