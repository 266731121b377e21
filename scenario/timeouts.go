package scenario

import (
	"cmp"
	"time"

	"schism/configs/strictyaml"
	"schism/systems"
)

// Timeouts are those of the system under test. They do not configure it: they say what it does.
type Timeouts struct {
	// Election is how long the nodes wait for their leader before they choose another one.
	Election time.Duration `yaml:"election,omitempty"`
	// Failover is how long writes stop when the leader fails. It says that the system can spare any
	// one node.
	Failover time.Duration `yaml:"failover,omitempty"`
	// Slowest is the longest time after which a node gives up, tries again, or drops another node.
	Slowest time.Duration `yaml:"slowest,omitempty"`
}

// longestTimeout keeps the runs of a hunt within the limit of their duration.
const longestTimeout = time.Hour

// ElectionTimeout returns the election time-out that the scenario names, or else that of a system
// that schism knows. It is 0 if there is neither.
func (s *Scenario) ElectionTimeout() time.Duration {
	if system, ok := s.Cluster.Options.(systems.Elector); ok {
		return cmp.Or(s.Timeouts.Election, system.LeastElectionTimeout())
	}
	return s.Timeouts.Election
}

// Slowest returns the longest time that the system may take for one thing: to start, to elect a
// leader in several rounds, or to reach a time-out.
func (s *Scenario) Slowest() time.Duration {
	const rounds = 10
	start := time.Minute
	if _, known := s.Cluster.Options.(systems.Elector); known {
		start = 30 * time.Second
	}
	start = cmp.Or(s.Cluster.Options.Program("schism").Ready.Within, start)
	return max(30*time.Second, start, rounds*s.ElectionTimeout(), s.Timeouts.manyFailovers(), s.Timeouts.Slowest)
}

// manyFailovers returns how long a failover may take if it needs several attempts. Elections
// with a time-out of 10 s may need all ten. A much slower failover waits until a lease ends, and
// that does not happen ten times in a row.
func (t Timeouts) manyFailovers() time.Duration {
	return min(10*t.Failover, 3*t.Failover+2*time.Minute)
}

// longestOutage returns for how long a healthy majority may serve no write; 0: there is no limit.
func (s *Scenario) longestOutage() time.Duration {
	switch size, _ := s.Workload.Size(); {
	case s.Timeouts.Failover == 0:
		return 0
	case size > 0: // a node may need a large snapshot first
		return 2 * s.Slowest()
	}
	return max(20*time.Second, s.Timeouts.manyFailovers(), 2*s.Timeouts.Slowest)
}

func (t *Timeouts) check(d *strictyaml.Document) {
	for _, span := range []*time.Duration{&t.Election, &t.Failover, &t.Slowest} {
		if d.Has(span) && (*span <= 0 || *span > longestTimeout) {
			d.Errorf("write 1s, or leave it out", []any{span}, "a time-out must be greater than 0, and at most %v",
				longestTimeout)
		}
	}
	if t.Slowest > 0 && t.Slowest < t.Election {
		d.Errorf("raise it, or leave it out", []any{&t.Slowest},
			"the slowest time-out is shorter than the election time-out, %v", t.Election)
	}
}
