package scenario

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/checker/liveness"
	"schism/checker/staleness"
	"schism/configs/strictyaml"
	"schism/workload"
)

// LivenessLimits returns the scenario's limits, with the default stall for its system. If the
// machine stands still for half an election timeout, it may cause an election by itself.
func (s *Scenario) LivenessLimits() liveness.Limits {
	l := s.Limits
	l.Stall = cmp.Or(l.Stall, s.ElectionTimeout()/2, liveness.UsualStall)
	l.Outage = s.longestOutage()
	return l
}

func checkLimits(s *Scenario, d *strictyaml.Document) {
	s.Timeouts.check(d)
	l := &s.Limits
	if !d.Has(l) {
		return
	}
	if !slices.Contains(s.Checks, "liveness") {
		d.Errorf("add liveness to checks", []any{l}, "limits are set, but no check uses them")
	}
	for _, span := range []*time.Duration{&l.Unavailable, &l.Stall} {
		if d.Has(span) && *span == 0 {
			d.Errorf("write 2s, or leave it out", []any{span}, "the limit must be greater than 0")
		}
	}
	for i := range l.Service {
		checkService(s, &l.Service[i], d)
	}
	missing := s.lacks("one-leader") // a limit needs the same abilities
	for _, n := range []*int{l.LeaderChanges, l.TermGrowth} {
		if n != nil && missing != "" {
			d.Errorf(s.wayOut(missing, "leave it out"), []any{n, l},
				"a limit on leaders, and the system %s %s", s.Cluster.Name(), missing)
		}
		if n != nil && *n < 0 {
			d.Errorf("0 allows none", []any{n, l}, "the limit cannot be negative: %d", *n)
		}
	}
}

func checkService(s *Scenario, of *liveness.Service, d *strictyaml.Document) {
	if of.Unavailable <= 0 {
		d.Errorf("write unavailable: 2s", []any{&of.Unavailable, of}, "the limit must be greater than 0")
	}
	if places := append(s.Nodes(), liveness.Each); of.At != "" && !slices.Contains(places, of.At) {
		d.Errorf(strictyaml.DidYouMean(of.At, places), []any{&of.At, of}, "there is no node %q", of.At)
	} else if of.At != "" && of.At != liveness.Each && !s.Layout().Serves(of.At) {
		d.Errorf("choose from "+strings.Join(s.serving(), ", "), []any{&of.At, of}, "%s serves no clients", of.At)
	}
	kind, known := workload.Find(s.Workload.Name)
	if _, asked := kind.Mix[of.F]; known && of.F != "" && !asked {
		d.Errorf("it has "+strings.Join(slices.Sorted(maps.Keys(kind.Mix)), ", "), []any{&of.F, of},
			"the workload %s has no operation %s", kind.Name, of.F)
	}
}

// checkStaleness reports useless limits, and limits that no check uses.
func checkStaleness(s *Scenario, d *strictyaml.Document) {
	l := &s.Staleness
	if !d.Has(l) {
		return
	}
	if !slices.Contains(s.Checks, staleness.Checker{}.Name()) {
		d.Errorf("add staleness to checks", []any{l}, "a limit is set, but no check uses it")
	}
	if d.Has(&l.Time) && l.Time <= 0 {
		d.Errorf("write 500ms; to allow no stale reads, use the check linearizable", []any{&l.Time},
			"the limit must be greater than 0")
	}
	if d.Has(&l.Versions) && l.Versions <= 0 {
		d.Errorf("to allow no stale reads, use the check linearizable", []any{&l.Versions},
			"the limit must be 1 version or more, found %d", l.Versions)
	}
}
