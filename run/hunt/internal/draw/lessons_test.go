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
		"a quick system":       {"kills", time.Second, time.Second, time.Second},
		"five quick starts":    {"kills", 4 * time.Second, time.Second, 2 * time.Second},
		"two slow starts":      {"kills", time.Minute, time.Second, 15 * time.Second},
		"quick, at full speed": {FullSpeed, time.Second, time.Second, time.Second},
		"slow, at full speed":  {FullSpeed, time.Second, 10 * time.Second, 10 * time.Second},
	} {
		l := Lessons{Startup: c.startup, Leader: Leadership{Known: true, Leads: true, Failover: c.failover}}
		if got := byRecipe(t, s, c.recipe, l, 1).Timeouts.Failover; got != c.want {
			t.Errorf("%s: the failover is %v, want %v", name, got, c.want)
		}
	}
}

// A hunt of ten minutes must be able to prove an outage of a system with long leases. A correct one
// must have the time to start.
func TestLessons_LongestOutage(t *testing.T) {
	s := surveyed(t, store)
	for name, c := range map[string]struct{ startup, failover, want time.Duration }{
		"ten failovers":         {time.Second, 5 * time.Second, 50 * time.Second},
		"ten slow elections":    {time.Second, 15 * time.Second, 150 * time.Second},
		"three and two minutes": {time.Second, 30 * time.Second, 210 * time.Second},
		"two slow starts":       {time.Minute, time.Second, 150 * time.Second},
		"two very slow starts":  {2 * time.Minute, time.Second, 270 * time.Second},
	} {
		l := Lessons{Startup: c.startup, Leader: Leadership{Known: true, Leads: true, Failover: c.failover}}
		run := byRecipe(t, s, "kills", l, 1)
		if got := run.LivenessLimits().Outage; got != c.want || run.Slowest() > c.want {
			t.Errorf("%s: an outage may last %v, and a recovery %v; want %v", name, got, run.Slowest(), c.want)
		}
	}
}

// To empty twenty queues took minutes on a broker whose consumers wait for messages.
func TestDraw_FewQueues(t *testing.T) {
	s := surveyed(t, `
name: broker
cluster: {binary: /bin/true, ports: [client]}
client: {exec: /bin/true, workloads: [broker]}
`)
	most := 0
	for n := 1; n <= 30; n++ {
		most = max(most, byRecipe(t, s, "kills", Lessons{Ease: n % 2}, n).Workload.Keys)
	}
	if most != 3 {
		t.Errorf("runs have up to %d queues, want 3", most)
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

// If no run could time a failover, the recipes that need one still get their turn. But their runs
// demand no limit that the hunt has only assumed.
func TestLessons_AssumedFailover(t *testing.T) {
	s := surveyed(t, `
name: own
cluster: {binary: /bin/true, ports: [client], leader: {http: GET /leader}}
client:
  read: {http: "GET /{{.Key}}", absent: 404}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: 200}
`)
	if _, err := tryRecipe(t, s, "longer-log", Lessons{Leader: Leadership{Tries: 1}}, 1); err == nil {
		t.Error("the recipe has a run while the hunt still times the failover")
	}
	one := byRecipe(t, s, "longer-log", Lessons{Leader: Leadership{Tries: mostTries}}, 1)
	if one.Timeouts.Failover != 0 {
		t.Errorf("the run demands a failover within %v", one.Timeouts.Failover)
	}
}
