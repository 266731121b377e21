package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/final"
	"schism/scenario"
	"schism/workload"
)

// experience is what a hunt has learned about its system.
type experience struct {
	// Client has the settings that limit a client program to what it can do.
	Client []string `json:"client,omitempty"`
	// Startup is how long the last new cluster took until it served.
	Startup time.Duration `json:"startup,omitempty"`
	// Pace is how fast the system is.
	Pace pace `json:"pace,omitzero"`
	// Clients is the largest number of clients in a valid run.
	Clients int `json:"clients,omitempty"`
	// Ease is how often the load was halved, because the system or the machine did not take it.
	// Calm counts the runs since it last changed, or operations last starved.
	Ease int `json:"ease,omitempty"`
	Calm int `json:"calm,omitempty"`
	// Slower is how often a run was vacuous because the system needed longer to recover than it
	// waited.
	Slower int `json:"slower,omitempty"`
	// Used counts the runs with each workload and each kind of fault. InVain counts those that were
	// vacuous because of it.
	Used   map[string]int `json:"used,omitempty"`
	InVain map[string]int `json:"in_vain,omitempty"`
	// Errors has the last error of those whose runs did not start, because the scenario is wrong.
	Errors map[string]string `json:"errors,omitempty"`
	// Stuck says with which values of the settings below vary the system gets stuck.
	Stuck stuckCounts `json:"stuck,omitempty"`
	// Failing has the workloads that were invalid at full speed, without a failure.
	Failing []string `json:"failing,omitempty"`
	// Moments are the kinds of lines and calls that its runs have shown.
	Moments moments `json:"moments,omitempty"`
	// Leader is what happens when the leader fails.
	Leader leadership `json:"leader,omitzero"`
	// Earlier is nil unless the hunt goes on from the memory of another one.
	Earlier *earlier `json:"earlier,omitempty"`
	// Turns says which recipes come next.
	Turns draw.Turns `json:"turns,omitempty"`
}

const (
	mostEase   = 4
	mostSlower = 4
	calmRuns   = 30 // after which the hunt tries twice the load
	provenLoad = 8  // calm runs, after which a single one in which operations starve is chance
	seldom     = 16 // one of so many runs may still have what is mostly in vain
)

// futile reports whether a workload or a kind of fault makes many of its runs vacuous.
func (l *experience) futile(name string) bool {
	return l.InVain[name] >= 2 && 3*l.InVain[name] > l.Used[name]
}

// measure learns the times of the system from a run, and says what is new.
func (l *experience) measure(one draw.Run, past *history.History) string {
	l.Pace.learnLatency(past)
	switch retry := one.Workload.Retry; one.Recipe.Name {
	case draw.Failovers:
		if slices.Contains(one.Opens, draw.Failovers+"/"+draw.EachNode) {
			return l.Leader.learnFromEachNode(past, one.Layout().Founders(one.Nodes()).Nodes)
		}
		return l.Leader.learn(past, retry != "" && retry != workload.RetryNone) + l.compare()
	case draw.FullSpeed:
		if len(past.UnexpectedExits()) > 0 { // it has served less than it can
			return ""
		}
		remembered := l.Pace.Capacity
		if l.Earlier != nil && remembered == l.Earlier.Capacity {
			l.Pace.Capacity = 0
		}
		said := l.Pace.learnCapacity(past)
		l.Pace.Capacity = cmp.Or(l.Pace.Capacity, remembered)
		return said + l.compare()
	}
	return ""
}

// learn notes why a run of the search was vacuous, and whether its workload fails by itself. ease
// is the Ease at the start of the run.
func (h *hunt) learn(s *scenario.Scenario, r *checker.Result, ease int) {
	l := &h.state.Learned
	for _, name := range union([]string{s.Workload.Name}, faults(s)) {
		countOne(&l.Used, name)
	}
	if r.Verdict == checker.Valid {
		l.Clients = max(l.Clients, s.Workload.Clients)
	}
	l.Stuck.add(s.Choice, proofOf(r, checker.NoRecovery) != nil)
	if len(h.state.news(r)) > 0 && draw.LastRecipe(s.Nemesis) == draw.FullSpeed {
		l.Failing = union(l.Failing, []string{s.Workload.Name})
	}
	impatient := func(w checker.Worth) bool {
		return w.Code == history.CodeLateRecovery || w.Code == history.CodeNotServed
	}
	if r.Verdict == checker.Vacuous && slices.ContainsFunc(r.Worth, impatient) {
		l.Slower = min(l.Slower+1, mostSlower)
	}
	starved, culprit := blame(s, r)
	if culprit != "" {
		countOne(&l.InVain, culprit)
	}
	if ease != l.Ease { // the run says nothing about the present load
		return
	}
	l.Calm++
	switch {
	case starved && l.Leader.Known && draw.LastRecipe(s.Nemesis) == draw.Failovers:
		// No later run has so many writes to one key.
	case starved && l.Calm > provenLoad:
		l.Calm = 0
	case starved && !l.futile(s.Workload.Name):
		h.ease("a kind of operation never succeeded")
	case l.Calm >= calmRuns && l.Ease > 0:
		l.Ease, l.Calm = l.Ease-1, 0
	}
}

// learnStart notes whether a run has failed before its first operation, and why. The requests of
// one workload may be wrong, or the list of members. Or a system does not start on disks that can
// fail, which half of all runs would have.
func (l *experience) learnStart(s *scenario.Scenario, past *history.History, failure error) {
	if _, wrong := errors.AsType[*clients.TrialError](failure); wrong {
		l.cannotStart(failure, s.Workload.Name)
	} else if _, wrong := errors.AsType[*final.ListError](failure); wrong {
		l.cannotStart(failure, memberChanges...)
	} else if s.Nemesis.OnDisk() {
		countOne(&l.Used, draw.Disks)
		if failure != nil && len(past.Operations) == 0 {
			countOne(&l.InVain, draw.Disks)
		}
	} else if failure != nil && len(past.Operations) == 0 && l.InVain[draw.Disks] > 0 {
		l.InVain[draw.Disks]-- // the system fails so on other disks too
	}
}

// cannotStart notes that an error has kept a run with some workloads or faults from starting.
func (l *experience) cannotStart(failure error, names ...string) {
	if l.Errors == nil {
		l.Errors = make(map[string]string)
	}
	for _, name := range names {
		countOne(&l.Used, name)
		countOne(&l.InVain, name)
		l.Errors[name] = firstLine(failure)
	}
}

// doubtOfScenario names what the hunt has left out because of such errors, if anything.
func (l *experience) doubtOfScenario() (text string) {
	var errs []string
	names := make(map[string][]string)
	for _, name := range l.seldomUsed() {
		if why := l.Errors[name]; why != "" {
			errs, names[why] = union(errs, []string{why}), append(names[why], name)
		}
	}
	for _, why := range errs {
		text += fmt.Sprintf(" The hunt has hardly tested %s, because such runs do not start: %s.",
			checker.ShowList(names[why]), why)
	}
	return strings.TrimSpace(text)
}

// learnRejoins notes whether a run has added a removed node again in vain. Some systems never take
// an identity back, and each such step would wait until its time is up.
func (l *experience) learnRejoins(past *history.History, r *checker.Result) {
	var removed []string
	tried, worked := false, false
	for _, m := range past.MemberChanges {
		tried = tried || slices.ContainsFunc(removed, func(node string) bool { return !slices.Contains(m.Removed, node) })
		worked = worked || slices.ContainsFunc(removed, m.Has)
		removed = union(removed, m.Removed)
	}
	if tried {
		countOne(&l.Used, draw.Rejoins)
	}
	if tried && !worked && r.Verdict != checker.Invalid { // an anomaly may have ended the run first
		countOne(&l.InVain, draw.Rejoins)
	}
}

func countOne(counts *map[string]int, name string) {
	if *counts == nil {
		*counts = make(map[string]int)
	}
	(*counts)[name]++
}

// ease halves the load of the next runs, if the hunt chooses any part of it.
func (h *hunt) ease(why string) {
	l := &h.state.Learned
	l.Calm = 0
	paths := []string{"workload.clients", "workload.rate", "workload.keys", "workload.timeout"}
	if l.Ease < mostEase && slices.ContainsFunc(paths, func(p string) bool { return h.Chooses(p) && !h.Varies(p) }) {
		l.Ease++
		h.o.Say("%s, so the next runs have fewer clients, more keys and longer time-outs", why)
	}
}

// overloaded eases the load once. More would not help if other programs keep the machine busy.
func (h *hunt) overloaded() {
	h.locked(func() {
		if h.state.Learned.Ease == 0 {
			h.ease("the machine is busy")
		}
	})
}

// blame reports whether a run is vacuous because a kind of operation never succeeded. culprit is
// the workload if none did, or the fault that had no effect.
func blame(s *scenario.Scenario, r *checker.Result) (starved bool, culprit string) {
	unmet := firstUnmet(r)
	switch {
	case r.Verdict != checker.Vacuous || unmet == nil:
		return false, ""
	case unmet.Code == checker.CodeNoSuccess && r.Stats.OK == 0:
		return true, s.Workload.Name
	case unmet.Code == checker.CodeNoSuccess || unmet.Code == history.CodeNotServed:
		return true, ""
	case slices.Contains(faults(s), unmet.Fault):
		return false, unmet.Fault
	}
	return false, ""
}

// seldomUsed returns the workloads and faults that most runs leave out, because they test nothing.
func (l *experience) seldomUsed() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.InVain)), func(name string) bool { return !l.futile(name) })
}

// avoided returns kinds of faults without which known findings do not show in the nth run. The more
// runs a finding takes, the more often it is avoided. But a third of the runs keep a fault for
// other causes, however many findings need it.
//
// A finding of an earlier hunt gets that third only in the first half. A later run with its faults
// and another anomaly would have no time to shrink, so the hunt could not say whether it is new.
func (h *hunt) avoided(n int, random *rand.Rand) (kinds []string) {
	runs := 0
	for _, count := range h.state.Verdicts {
		runs += count
	}
	stuckElsewhere := len(h.state.Learned.Stuck.blamed()) > 0 && !h.likelyStuck(n)
	found, kept := h.state.causes(), make(map[string]bool)
	for _, kind := range nemesis.KindNames() {
		kept[kind] = random.IntN(3) == 0
	}
	for _, i := range random.Perm(len(h.state.Findings)) {
		f := h.state.Findings[i]
		needs := found.LikelyNeeds(i) // settings vary anyway
		if len(needs) == 0 && f.Again > 0 {
			needs = causes.OfFaults(causes.Essential(f.Has))
		}
		share := float64(len(f.Runs)+f.Again) / float64(runs)
		if h.state.allowedErrors(f) != nil {
			continue
		}
		if len(needs) == 0 || f.Known == "" && (random.Float64() >= 6*share || stuckElsewhere && f.stuck()) {
			continue
		}
		need := needs[random.IntN(len(needs))]
		for _, kind := range nemesis.Kinds() { // without a power loss, kills remain possible
			if kind.Form.Text != "" && kind.Traits.Includes != "" && slices.Contains(needs, kind.Name) {
				need = kind.Name
			}
		}
		if kept[need] && (f.Known == "" || h.state.lasts(h.state.For/2)) {
			continue
		}
		more := append(slices.DeleteFunc(nemesis.KindNames(), func(kind string) bool {
			k, _ := nemesis.Find(kind)
			return k.Traits.Worsens != need && !slices.Contains(k.Effects(), need)
		}), kinds...)
		if slices.ContainsFunc(h.Faults(), func(k nemesis.Kind) bool { return !slices.Contains(more, k.Name) }) {
			kinds = more
		}
	}
	return kinds
}
