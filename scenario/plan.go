package scenario

import (
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/txn"
	"schism/history"
	"schism/nemesis"
	"schism/workload"
)

// keepsRealTime reports whether the promised order of transactions must agree with real time.
func (s *Scenario) keepsRealTime() bool {
	return s.Model().At != nil && txn.Isolation(s.Isolation).Level().Order == txn.RealTime
}

// Model is the model of the workload, with what its transactions are promised.
func (s *Scenario) Model() judge.Model {
	m, _ := judge.FindModel(s.ModelName()) // TestModels_Workloads proves that there is one
	at, _ := m.AtLevel(s.Isolation)        // Parse has checked it
	return at
}

// promise is what the system must keep.
func (s *Scenario) promise() judge.Promise {
	return judge.Promise{Model: s.Model(), Liveness: s.LivenessLimits(), Staleness: s.Staleness}
}

// LiveChecks returns the checks that can judge the beginning of a history for certain.
func (s *Scenario) LiveChecks() []checker.Checker {
	if s.ModelName() == history.ModelSetFull {
		return nil // an element may still show up later
	}
	var all []checker.Checker
	for _, c := range judge.Checks() {
		for _, name := range s.Checks {
			if c.Name == name && c.Live && (name != judge.Isolation || s.keepsRealTime()) {
				all = append(all, c.New(s.promise(), LiveLimits()))
			}
		}
	}
	return all
}

func LiveLimits() checker.Limits {
	return checker.Limits{Time: 10 * time.Second, Memory: 512 << 20, Jobs: 1, Once: true}
}

// ModelName is the model of the workload, such as history.ModelSet.
func (s *Scenario) ModelName() string { return s.Workload.kind().Model }

func (w WorkloadSpec) Options() workload.Options {
	return workload.Options{Keys: w.Keys, Mix: w.Mix.byF(), Aborts: int(w.Aborts), WriteOnce: int(w.WriteOnce)}
}

func (s *Scenario) Plan() judge.Plan {
	p := judge.Plan{
		Kinds: s.Workload.generator().Kinds(), Whole: true,
		Aborts:  s.Workload.Aborts > 0,
		Require: s.Require.forChecker(),
		Expect:  s.Expect, Choice: s.Choice,
		Pace: s.pace(), Timings: make(map[string]judge.Timing),
	}
	untimed := make(map[[2]int]bool) // changes and maintenance take as long as the system needs
	for _, f := range s.Nemesis.Plan(s.Seed, s.Workload.Duration) {
		if step := f.What; step.Fault != nil {
			round := [2]int{f.Entry, f.Round}
			if untimed[round] {
				f.At = s.Workload.Duration
			}
			switch step.Fault.(type) {
			case *nemesis.Change, *nemesis.Upgrade, *nemesis.Maintain:
				untimed[round] = true
			}
			p.Faults = append(p.Faults, judge.Ordered{Kind: step.Fault.Kind(), Step: f.Place()})
			p.Timings[f.Place()] = judge.Timing{At: f.At, For: step.For, Instant: step.For == 0 && len(step.Meanwhile) == 0}
		}
	}
	for _, c := range judge.Checks() {
		for _, name := range s.Checks {
			if c.Name == name {
				p.Checkers = append(p.Checkers, c.New(s.promise(), judge.Limits()))
			}
		}
	}
	return p
}

// pace is the load of the workload. The operations of the schedule and of watchers come on top.
func (s *Scenario) pace() judge.Pace {
	w, first, watchers := s.Workload, s.FirstProcess(), 0
	if w.Watchers {
		watchers = len(s.Readers())
	}
	return judge.Pace{Rate: float64(w.Rate), For: s.Shortest(), Limit: w.Duration, Paced: func(p history.Process) bool {
		return p >= first && int(p-first)%max(1, w.Clients) >= watchers
	}}
}

func (r *Require) forChecker() judge.Require {
	return judge.Require{
		OKRate: float64(r.OKRate), Retried: r.Retried, During: r.During, Changes: r.Changes,
		Holders: r.Holders, Fired: r.Fired, Answers: r.Answers, Refused: r.Refused,
	}
}
