package draw

import (
	"testing"
	"time"
)

// The failover of a run sets its longest outage, and lets its last check pause the nodes.
func TestLessons_Failover(t *testing.T) {
	s := surveyed(t, store)
	for name, c := range map[string]struct {
		recipe                  string
		startup, failover, want time.Duration
	}{
		"a quick system":         {"kills", time.Second, time.Second, time.Second},
		"five quick starts":      {"kills", 4 * time.Second, time.Second, 2 * time.Second},
		"two slow starts":        {"kills", time.Minute, time.Second, 15 * time.Second},
		"quick, at full speed":   {FullSpeed, time.Second, time.Second, time.Second},
		"too slow to pause them": {FullSpeed, time.Second, 10 * time.Second, 0},
	} {
		l := Lessons{Startup: c.startup, Leader: Leadership{Known: true, Leads: true, Failover: c.failover}}
		if got := byRecipe(t, s, c.recipe, l, 1).Timeouts.Failover; got != c.want {
			t.Errorf("%s: the failover is %v, want %v", name, got, c.want)
		}
	}
}

func TestLessons_DefaultWorkloadFails(t *testing.T) {
	s := surveyed(t, store)
	for n := 1; n <= 30; n++ {
		if w := byRecipe(t, s, "kills", Lessons{Failing: []string{"register"}}, n).Workload; w.Name == "register" {
			t.Errorf("run %d has the workload that fails without a fault", n)
		}
	}
}
