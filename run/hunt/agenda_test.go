package hunt

import (
	"testing"
	"time"
)

func TestUrgency(t *testing.T) {
	for name, c := range map[string]struct {
		finding *Finding
		spent   time.Duration
		want    int
	}{
		"new":                {&Finding{}, time.Minute, 0},
		"rare":               {&Finding{Missed: 3}, time.Minute, -1},
		"back after misses":  {&Finding{Missed: 3, Share: 0.75}, time.Minute, 0},
		"rare, near the end": {&Finding{Missed: 3}, 50 * time.Minute, 1},
		"ready":              {&Finding{Ready: true}, 50 * time.Minute, -1},
	} {
		c.finding.Runs = []int{1}
		s := State{For: time.Hour, Spent: c.spent, Findings: []*Finding{c.finding}}
		if got := s.urgency(); got != c.want {
			t.Errorf("%s: the urgency is %d, want %d", name, got, c.want)
		}
	}
}

func TestUrgency_Pile(t *testing.T) {
	pile := []*Finding{{Runs: []int{1}}, {Runs: []int{2}}, {Runs: []int{3, 4}, Missed: lastCheck}}
	for spent, want := range map[time.Duration]int{9 * time.Minute: 0, 11 * time.Minute: 1} {
		s := State{For: time.Hour, Spent: spent, Findings: pile}
		if got := s.urgency(); got != want {
			t.Errorf("after %v, the urgency is %d, want %d", spent, got, want)
		}
	}
}

// Even a finding that will not be ready in time gains more than one that is only polished.
func TestNext_PolishingComesLast(t *testing.T) {
	ready := &Finding{Name: "ready", Anomalies: []string{"stale-read"}, Runs: []int{1}, Ready: true, Share: 1}
	slow := &Finding{Name: "slow", Anomalies: []string{"lost-write"}, Runs: []int{2}, Took: time.Minute}
	s := State{For: 5 * time.Minute, Findings: []*Finding{ready, slow}}
	if s.urgent(slow) || s.next() != slow {
		t.Errorf("the hunt examines %s; the slow one is urgent: %v", s.next().Name, s.urgent(slow))
	}
}
