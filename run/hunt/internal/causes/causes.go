// Package causes tells apart the causes of the anomalies that a hunt finds. It only judges, and
// changes nothing.
//
// A hunt sees no causes, only what a run had and what it showed. So a finding explains an anomaly
// if it causes one like it, and the run had by then every trait that its smallest scenario needs. A
// second cause with the same anomaly shows in a run that lacks one of these. These rules refine
// that:
//
//   - Faults with the same effect count as one, and a fault has the effects of those that it
//     includes. Incidental faults do not count beside others. nemesis.Traits has all three.
//   - Anomalies that differ only by the workload count as one, such as dirty-read and G1a.
//   - A finding that needs a feature of the workload, such as retry, is matched by that alone.
//     The size of values is no such feature.
//   - A finding that needs a fault at a call on one file explains no run without that. Each file
//     has its own code for saving it.
//   - A finding that loses writes through its disk also explains the Consequences of that loss.
//   - If a node crashes with an error, its last words decide instead, without numbers, paths and
//     values. Another error is another cause, and the same error is the same cause, unless only one
//     of the two needs a power loss or a disk error: an error does not say what has damaged a file.
//     An exit whose last line names no error has another cause than one with an error.
//   - A finding that needs no fault explains either crashes and outages, or wrong answers.
//   - If the system has sent a write again, and it took effect twice, the faults do not matter.
//   - If clients have only seen unanswered writes that vanish, the name of the anomaly and the
//     files do not matter. Such a finding explains no loss of an acknowledged write.
//   - A stale read also explains an old value at a node that was cut off or paused, if only a
//     read at another node shows the newer one. The same holds for a node with a stale read in that
//     run, and for any node if the finding needs no fault.
//   - If a system does not come back, its nodes mostly repeat an error, or log a new one after
//     the last fault. Two runs with only different errors have different causes, and so has a run
//     without any. An outage in such a run has the same cause.
//   - Until its needs are known, a finding gets the runs that show its first anomaly, and share a
//     fault with its scenario, unless that only raises the load. They move on when it turns out to
//     need what they lack. Outages with and without large values stay apart until then.
//   - A finding that needs a kill gets runs with a power loss or a disk error only after one of
//     them has shrunk to that kill. Likewise, one that needs no fault gets runs with faults only
//     after one has shrunk to it, and the same again for those two. A stuck system need not wait
//     for that if it has the errors of the finding, and no valid run has logged those.
//   - Two findings are one if they need the same faults, and share an anomaly. If one needs more
//     faults than the other, both stay. A loss joins only a finding that misses acknowledged
//     writes.
//
// So a bug that both a partition and a kill can show is two findings. And two bugs with the same
// anomaly are one finding if one of them needs all faults of the other, until the hunt has repeated
// its run.
package causes

import (
	"slices"
	"time"

	"schism/checker"
)

// Sighting is what a run of the search has found.
type Sighting struct {
	Anomalies []string          `json:"anomalies"` // the worst first
	Messages  map[string]string `json:"messages"`
	LastWords []string          `json:"last_words,omitempty"` // of the nodes that crashed
	Repeats   []string          `json:"repeats,omitempty"`    // the errors of the nodes that did not come back
	Once      bool              `json:"once,omitempty"`       // they have not gone on logging those
	Resends   []string          `json:"resends,omitempty"`    // the anomalies for which IsResend holds
	Early     []string          `json:"early,omitempty"`      // see EarlyReads
	Old       []string          `json:"old,omitempty"`        // see OldReads
	Lagging   []string          `json:"lagging,omitempty"`    // see LaggingReads
	Live      []string          `json:"live,omitempty"`       // the anomalies that came before the check recovery
	Has       []string          `json:"has,omitempty"`        // the traits of its scenario
	Earlier   []int             `json:"earlier,omitempty"`    // the runs that had used its cluster
	After     time.Duration     `json:"after"`                // the time of the hunt
	Took      time.Duration     `json:"took,omitempty"`       // until it had shown its anomalies
	Calm      time.Duration     `json:"calm,omitempty"`       // its longest wait for a fault or for those
	Recipe    string            `json:"recipe,omitempty"`     // of the whole run
	// Before has the traits up to an anomaly, if other faults struck after it.
	Before map[string][]string `json:"before,omitempty"`
	// Fixed runs have given a finding its scenario, and stay with it while they have its faults.
	// The others move whenever the hunt learns what the findings need.
	Fixed bool `json:"fixed,omitempty"`
	// Undecided is true if repetitions could not show whether it needs more than its finding.
	Undecided bool `json:"undecided,omitempty"`
	// Lags is true if its final reads waited long for missing writes.
	Lags bool `json:"lags,omitempty"`
	// LongOutage is true if it was unavailable with large values. That proof takes minutes.
	LongOutage bool `json:"long_outage,omitempty"`
}

// Until returns the traits that can have caused an anomaly.
func (s *Sighting) Until(anomaly string) []string {
	if has, fewer := s.Before[anomaly]; fewer {
		return has
	}
	return s.Has
}

// Finding is what this package needs of a hunt.Finding, which describes the fields.
type Finding struct {
	Anomalies, Has, Needs, Shows, Aliases, LastWords []string

	Runs     []int
	Stage    int // from stage 1 on, its needs are known
	Examined bool
	Early    bool
}

func (f Finding) known() bool { return f.Stage > 0 }

// Findings are those of a hunt, the oldest first. Methods name one by its index.
type Findings struct {
	All []Finding
	// Seen returns what a run found. That is nil for runs of an earlier version.
	Seen func(run int) *Sighting
	// Harmless has the errors that the nodes of valid runs have logged. Without any, no error is
	// known to name a cause.
	Harmless []string
}

// Explains reports whether the finding may be the cause of an anomaly in a run with these traits.
// As long as its needs are unknown, it may be the cause of all anomalies of its run.
func (f Finding) Explains(anomaly string, lastWords, has []string) bool {
	ours := !f.known() && !f.Examined || slices.Contains(f.shows(), anomaly)
	if same, sure := SameCrash(f.LastWords, lastWords); sure && ours && anomaly == checker.CrashedNode {
		return same && !f.NeedsOtherDamage(has)
	}
	switch {
	case f.known():
		// Weak isolation needs nothing, and must not hide the stale reads of a partition for good.
		like := func(own string) bool {
			return own == anomaly || own == symptom(anomaly) || len(f.Needs) > 0 && symptom(own) == symptom(anomaly)
		}
		return slices.ContainsFunc(slices.Concat(f.shows(), f.Aliases), like) && Subset(f.Needs, has) ||
			like(f.Anomalies[0]) && f.ofFeature(has)
	case f.Examined: // it did not come back
		return anomaly == f.Anomalies[0] && f.Fits(has)
	}
	return slices.Contains(f.Anomalies, anomaly) && f.Fits(has)
}

// Fits reports whether a run with these traits may have what the finding needs.
func (f Finding) Fits(has []string) bool {
	if f.known() {
		return Subset(OfFaults(f.Needs), has) || f.ofFeature(has)
	}
	ours, theirs := Strongest(f.Has), Strongest(has)
	return len(ours) == 0 || len(theirs) == 0 || OnlyLoad(ours) || Overlap(ours, theirs)
}

// SameError reports whether an anomaly is a crash with the very error of the finding.
func (f Finding) SameError(anomaly string, lastWords []string) bool {
	same, sure := SameCrash(f.LastWords, lastWords)
	return same && sure && anomaly == checker.CrashedNode
}

// NeedsOtherDamage reports whether the finding needs a fault that damages data, and a run lacks it.
func (f Finding) NeedsOtherDamage(has []string) bool {
	needed := damage(f.Needs)
	return f.known() && len(needed) > 0 && !Overlap(needed, has)
}

// ofFeature reports whether the finding needs clients that do something special, and a run has such
// clients. Then faults and options of the cluster do not matter: any of them makes a client retry.
// Large values are not special in this way: each fault of a disk has its own bugs with them.
func (f Finding) ofFeature(has []string) bool {
	features := slices.DeleteFunc(slices.Clone(f.Needs), func(need string) bool {
		return !IsFeature(need) || need == "workload.largest-value" || need == "workload.value-size"
	})
	return len(features) > 0 && Subset(features, has)
}

// Cause returns the finding that explains an anomaly, or -1. Of several, it takes the one that is
// known to need most, and then the one that the hunt knows best.
func (fs Findings) Cause(anomaly string, in *Sighting) int {
	if anomaly == checker.Unavailable && slices.Contains(in.Anomalies, checker.NoRecovery) {
		anomaly = checker.NoRecovery
	}
	best := -1
	rank := func(f Finding) []int { return []int{min(f.Stage, 1), len(OfFaults(f.Needs)), f.Stage} }
	for i, f := range fs.All {
		explains := f.Explains(anomaly, in.LastWords, in.Until(anomaly)) && f.mayClaim(anomaly, in) &&
			!fs.mayHide(f, anomaly, in)
		explains = explains || fs.resembles(f, anomaly, in) || fs.SameResend(f, anomaly, in) || f.sameEarlyRead(anomaly, in)
		explains = explains && !fs.stuckOtherwise(f, anomaly, in) && !fs.otherValues(f, anomaly, in) &&
			!f.losesMore(anomaly, in)
		if explains && (best < 0 || slices.Compare(rank(f), rank(fs.All[best])) > 0) {
			best = i
		}
	}
	if best < 0 && in != nil {
		return fs.asStaleRead(anomaly, in)
	}
	return best
}

// otherValues reports whether a finding with unknown needs is an outage with large values and a run
// has one without them, or the other way round. The first is mostly a full window or frame, and the
// second an election.
func (fs Findings) otherValues(f Finding, anomaly string, in *Sighting) bool {
	if anomaly != checker.Unavailable || f.known() || len(f.Runs) == 0 {
		return false
	}
	first := fs.Seen(f.Runs[0])
	return first != nil && first.LongOutage != in.LongOutage
}

// mayHide reports whether a run has a harsher fault than the finding needs, and no run with that
// fault has shrunk to the finding yet. The first run of another finding has not.
func (fs Findings) mayHide(f Finding, anomaly string, in *Sighting) bool {
	has, tried := in.Until(anomaly), slices.Clone(f.Needs)
	for i, n := range f.Runs {
		starts := func(other Finding) bool { return len(other.Runs) > 0 && other.Runs[0] == n }
		if s := fs.Seen(n); s != nil && s.Fixed && (i == 0 || !slices.ContainsFunc(fs.All, starts)) {
			tried = append(tried, s.Until(anomaly)...)
		}
	}
	harsher := func(milder string) bool { return !Subset(beyond(milder, has), tried) }
	switch {
	case !f.known() || fs.stuckAlike(f, anomaly, in) || f.ofFeature(has):
		return false
	case f.SameError(anomaly, in.LastWords):
		return !Subset(f.Needs, has) && !Subset(damage(has), tried)
	case len(OfFaults(f.Needs)) == 0:
		return len(OfFaults(has)) > 0 && len(OfFaults(tried)) == 0 || slices.ContainsFunc(has, harsher)
	}
	return slices.ContainsFunc(f.Needs, harsher)
}

// mayClaim keeps a finding with unknown needs from the runs that lack its own anomaly. Its first
// run may have met two bugs, and all later runs with the second one would wait for its examination.
func (f Finding) mayClaim(anomaly string, in *Sighting) bool {
	return f.known() || f.hasSymptom(anomaly) || slices.ContainsFunc(in.Anomalies, f.hasSymptom)
}

func (f Finding) hasSymptom(anomaly string) bool { return symptom(anomaly) == symptom(f.Anomalies[0]) }

// resembles reports whether a run shows in another workload what a finding with unknown needs
// shows, and has all faults of its run.
func (fs Findings) resembles(f Finding, anomaly string, in *Sighting) bool {
	first := fs.Seen(f.Runs[0])
	return !f.known() && !f.Examined && f.Anomalies[0] != anomaly && f.hasSymptom(anomaly) &&
		first != nil && Subset(OfFaults(Essential(first.Until(f.Anomalies[0]))), in.Until(anomaly))
}

// Same returns another finding that has the cause of finding i, or -1. The smallest scenario of i
// has these traits. Both must need the same faults, unless an error or a feature decides. Any of
// its anomalies is enough then: a cause often has several.
func (fs Findings) Same(i int, has []string) int {
	f := fs.All[i]
	for k, other := range fs.All {
		if k == i || !other.known() || len(f.Runs) > 0 && fs.stuckOtherwise(other, f.Anomalies[0], fs.Seen(f.Runs[0])) {
			continue
		}
		if other.Early && f.Early && other.Fits(has) {
			return k
		} else if other.Early && fs.BeyondEarlyReads(f) {
			continue
		}
		explained := func(anomaly string) bool { return other.Explains(anomaly, f.LastWords, has) }
		sameFaults := Subset(OfFaults(has), other.Needs)
		decided := other.ofFeature(has) || other.SameError(f.Anomalies[0], f.LastWords) &&
			(Subset(other.Needs, has) || Subset(damage(has), other.Needs))
		if (sameFaults || decided) && explained(f.Anomalies[0]) ||
			sameFaults && len(other.Needs) > 0 && slices.ContainsFunc(f.typical(), explained) {
			return k
		}
	}
	return -1
}

// typical returns the anomalies by which another finding can stand for this one. For a loss, that
// finding must miss acknowledged writes too. Reads of writes that are not yet durable also look
// reordered after a crash, and that milder bug must not hide the loss.
func (f Finding) typical() []string {
	if f.Anomalies[0] != checker.LostWrite {
		return f.Shows
	}
	return slices.DeleteFunc(slices.Clone(f.Shows), func(name string) bool { return symptom(name) != checker.StaleRead })
}

// Suspects returns the findings of which f, at index i, may be only another symptom. While its
// needs are unknown, each of its runs has theirs. Later, they came first and need the same faults,
// or they show its anomaly with a part of its faults. A crash with another error is none of them.
func (fs Findings) Suspects(f Finding, i int) []int {
	var all []int
	for k, other := range fs.All {
		lacks := func(n int) bool { return fs.Seen(n) == nil || !Subset(other.Needs, fs.Seen(n).Has) }
		switch same, sure := SameCrash(other.LastWords, f.LastWords); {
		case !other.known() || !other.mayLeadTo(f.Anomalies[0]):
		case sure && !same && f.Anomalies[0] == checker.CrashedNode && other.Anomalies[0] == checker.CrashedNode:
		case !f.known() && !slices.ContainsFunc(f.Runs, lacks), f.known() && k < i && sameNeeds(other, f),
			f.known() && other.partOf(f):
			all = append(all, k)
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(one int) bool { // a power loss says more than its kill
		return slices.ContainsFunc(all, func(other int) bool {
			less, more := fs.All[one].Needs, fs.All[other].Needs
			return Subset(less, more) && !Subset(more, less)
		})
	})
}

// mayLeadTo reports whether an anomaly may be a further symptom of the finding. Lost data can do
// anything. But outages and crashes seldom share a cause with wrong answers. And every run has the
// faults of a finding that needs none, so only its own anomalies count, by any name.
func (f Finding) mayLeadTo(anomaly string) bool {
	return slices.ContainsFunc(f.shows(), func(own string) bool {
		if len(f.Needs) == 0 {
			return symptom(own) == symptom(anomaly) || slices.Contains(otherNames[own], anomaly)
		}
		return own == checker.LostWrite || stops(own) == stops(anomaly)
	})
}

// stops reports whether an anomaly is a crash or an outage, and no wrong answer.
func stops(anomaly string) bool {
	return slices.Contains([]string{checker.CrashedNode, checker.NoRecovery, checker.Unavailable,
		checker.StuckFollower, checker.StuckChange}, anomaly)
}

// shows returns the anomalies of its scenario that the finding stands for. A scenario without
// faults has every bug that needs none, so nothing links its crashes to its wrong answers.
func (f Finding) shows() []string {
	if !f.known() || len(OfFaults(f.Needs)) > 0 {
		return f.Shows
	}
	own := stops(f.Anomalies[0])
	return slices.DeleteFunc(slices.Clone(f.Shows), func(name string) bool { return stops(name) != own })
}

// partOf reports whether the finding shows an anomaly of another one with fewer of its faults.
func (f Finding) partOf(other Finding) bool {
	ours, theirs := Strongest(f.Needs), Strongest(other.Needs)
	explained := func(anomaly string) bool { return f.Explains(anomaly, other.LastWords, other.Needs) }
	return len(ours) < len(theirs) && Subset(ours, theirs) && slices.ContainsFunc(other.Shows, explained)
}

// sameNeeds reports whether two findings need the same faults and features, and at least one.
func sameNeeds(a, b Finding) bool {
	ours, theirs := WithoutFiles(WithoutOptions(a.Needs)), WithoutFiles(WithoutOptions(b.Needs))
	return len(ours) > 0 && Subset(ours, theirs) && Subset(theirs, ours)
}

// LikelyNeeds returns the faults that finding i needs. While those are unknown, it returns the
// faults that all of its runs have, if it has several.
func (fs Findings) LikelyNeeds(i int) []string {
	f := fs.All[i]
	if f.known() || len(f.Runs) < 2 {
		return OfFaults(f.Needs)
	}
	return fs.CommonFaults(i)
}

// CommonFaults returns the faults of the scenario of finding i that all of its runs have.
func (fs Findings) CommonFaults(i int) []string {
	f := fs.All[i]
	common := OfFaults(Essential(f.Has))
	for _, n := range f.Runs {
		if s := fs.Seen(n); s != nil {
			common = slices.DeleteFunc(common, func(fault string) bool { return !slices.Contains(s.Has, fault) })
		}
	}
	return common
}

// otherNames has the names that an anomaly gets if the newer write had no answer, or if the run
// does not wait for the proof.
var otherNames = map[string][]string{
	checker.StaleRead:  {checker.Reordered, checker.NonLinearizable},
	checker.Reordered:  {checker.StaleRead, checker.NonLinearizable},
	checker.NoRecovery: {checker.Unavailable, checker.StuckFollower},
}

// Unlike reports whether an anomaly is new, whatever the faults: no finding has it, or one from
// which it follows. A crash is also new if it names another error.
func (fs Findings) Unlike(anomaly string, lastWords []string) bool {
	like := func(other string) bool {
		return symptom(other) == symptom(anomaly) || slices.Contains(otherNames[other], anomaly)
	}
	return !slices.ContainsFunc(fs.All, func(f Finding) bool {
		if same, sure := SameCrash(f.LastWords, lastWords); sure && anomaly == checker.CrashedNode {
			return same
		}
		return slices.ContainsFunc(slices.Concat(f.Anomalies, f.Aliases, Consequences(f.Anomalies, f.Has)), like)
	})
}

// Odds estimates how many findings like finding i the hunt examines for one new cause. They are
// worse if each of its runs has what a known cause needs, if a known cause has its symptom, and if
// an earlier stuck system has repeated the same error. A crash with a new error is a new cause.
func (fs Findings) Odds(i int) int {
	f, odds, earlier := fs.All[i], 1, Findings{All: fs.All[:i]}
	if f.known() || NameAnError(f.LastWords) && f.Anomalies[0] == checker.CrashedNode &&
		earlier.Unlike(checker.CrashedNode, f.LastWords) {
		return odds
	}
	if len(fs.Suspects(f, i)) > 0 {
		odds *= 3
	}
	if fs.StuckLike(i) >= 0 {
		odds *= 4
	}
	for _, other := range fs.All {
		if other.known() && slices.ContainsFunc(slices.Concat(other.shows(), other.Aliases), f.hasSymptom) &&
			(f.Early || !other.Early) && !fs.stuckOtherwise(other, f.Anomalies[0], fs.Seen(f.Runs[0])) {
			return 4 * odds // a second one only shows that this symptom has many causes
		}
	}
	return odds
}

// Consequences returns the anomalies that follow from those of a cause with these needs. Clients
// that meet lost data read old values, miss records, and see another order than before. And a
// follower whose disk has dropped what it acknowledged may never get that again. The reverse does
// not hold: stale reads explain no loss.
func Consequences(anomalies, needs []string) (all []string) {
	if !slices.Contains(anomalies, checker.LostWrite) {
		return nil
	}
	if len(damage(needs)) > 0 {
		all = []string{checker.StuckFollower}
	}
	return append(all, checker.StaleRead, checker.SkippedRecord, checker.Reordered, checker.OutOfOrder,
		checker.Fractured, checker.NonLinearizable, checker.LostUpdate)
}

// symptom returns one name for anomalies that differ only in the workload that shows them. A read
// that misses a write is a cycle among transactions, for example.
func symptom(anomaly string) string {
	switch anomaly {
	case checker.GSingle, checker.Resurrected, checker.ReadYourWrites, checker.MonotonicReads:
		return checker.StaleRead
	case checker.G1a:
		return checker.DirtyRead
	case checker.IncompatibleOrder, checker.OffsetConflict:
		return checker.Reordered
	case checker.Diverged:
		return checker.Fractured
	}
	return anomaly
}
