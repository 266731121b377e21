package hunt

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// tries returns how many runs usually show an anomaly four times, if this share of them shows it.
func tries(share float64) int { return int(min(12, math.Ceil(4/share))) }

// misses returns how many runs in a row seldom all miss an anomaly, if this share of runs shows it.
func misses(share float64) int {
	const seldom = 0.1
	return min(tries(share), max(2, int(math.Ceil(math.Log(seldom)/math.Log(1-share)))))
}

// Attempt identifies a change while the rest of the scenario changes.
type Attempt struct {
	What  string `json:"what"`            // "without kill: leader"
	Nth   int    `json:"nth"`             // of the changes with these words
	Steps bool   `json:"steps,omitempty"` // it changes which faults there are
}

func attemptOf(c shrink.Change) Attempt { return Attempt{c.What, c.Nth, c.Steps} }

// includes reports whether an attempt makes all changes of another one.
func (a Attempt) includes(other Attempt) bool {
	return a == other || a.Nth == other.Nth && strings.HasPrefix(a.What, shrink.AtOnce) &&
		causes.Subset(other.parts(), a.parts())
}

func (a Attempt) parts() []string {
	return strings.Split(strings.TrimPrefix(a.What, shrink.AtOnce), "; ")
}

// narrow notes that a change is made. If it was a part of one that failed, the other parts would
// now lead to the very scenario that failed.
func (f *Finding) narrow(made Attempt) {
	for i, a := range f.Rejected {
		rest := slices.DeleteFunc(a.parts(), func(part string) bool { return slices.Contains(made.parts(), part) })
		if len(rest) == 1 {
			f.Rejected[i].What = rest[0]
		} else if len(rest) > 1 {
			f.Rejected[i].What = shrink.AtOnce + strings.Join(rest, "; ")
		}
	}
	f.Rejected = union(nil, f.Rejected)
}

// shrinkOnce tries one change that makes the faults or the settings of a finding smaller. If none
// is left, the hunt knows which of them the finding needs.
//
// Settings of the user stay. Without `fsync: always`, a system loses writes for another reason.
func (e *examiner) shrinkOnce(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	changes := now.SmallerSettings(e.Free)
	if f.Stage == shrinkingFaults {
		changes = now.FewerFaults(e.Free, e.needless(f))
	}
	for c := range changes {
		if !slices.ContainsFunc(f.Rejected, attemptOf(c).includes) {
			return e.attempt(ctx, f, c)
		}
	}
	if f.Stage == shrinkingFaults && !f.Rechecked && !(f.stuck() && f.Share == 1) { // its count comes next
		return e.recheck(ctx, f, now)
	}
	has := causes.Essential(e.traits(now))
	switch same := e.state.causes().Same(slices.Index(e.state.Findings, f), has); {
	case same < 0:
		f.endStage(has)
		if now.Scenario.Nemesis.OnDisk() { // under other faults, these often have causes of their own
			f.Aliases = union(f.Aliases, causes.Consequences(f.Shows, nil))
		}
	case f.Split:
		e.merge(f, e.state.Findings[same])
	default: // the other finding must not hide a second cause
		return e.split(ctx, f, has)
	}
	return nil
}

// needless returns the faults of a finding's scenario that some of its runs have lacked.
func (e *examiner) needless(f *Finding) (faults []string) {
	if common := e.state.causes().LikelyNeeds(slices.Index(e.state.Findings, f)); len(common) > 0 {
		faults = besides(causes.OfFaults(causes.Essential(f.Has)), common)
	}
	return faults
}

// endStage ends a stage of shrinking, after which the scenario has these traits. A slow finding
// keeps its settings: a smaller scenario would need minutes for another proof. A stuck system needs
// no files, because the error that it repeats already sets it apart.
func (f *Finding) endStage(has []string) {
	f.Needs = has
	if f.Stage == shrinkingFaults {
		f.Needs = causes.WithoutOptions(has)
	}
	f.Stage, f.Shows, f.Rejected = f.Stage+1, union(f.Shows, f.Anomalies[:1]), nil
	if f.slow() {
		f.Stage = counting
	}
	if f.stuck() {
		f.Needs = causes.WithoutFiles(f.Needs)
	}
}

// patience returns how long a run of a smaller scenario may take; 0: there is no limit. Without one
// of its faults, a scenario may wait in vain for a new leader, or show a slow anomaly instead.
func (s *State) patience(f *Finding) time.Duration {
	if s.took(f) == 0 {
		return 0
	}
	return 2*s.took(f) + 8*time.Second
}

// patienceOfWaits returns how long such a run may wait for the system at a time; 0: there is no
// limit. If the runs with the anomaly never waited so long, this one has met another problem.
func (s *State) patienceOfWaits(f *Finding) time.Duration {
	calm := f.Calm
	if first := s.Seen[f.Runs[0]]; f.Share == 0 && first != nil && !s.needsStuckProof() {
		calm = first.Calm // without a stuck system so far, a long wait may prove the first one
	}
	if calm == 0 || f.slow() {
		return 0
	}
	return (2*max(calm, s.Learned.Leader.AfterCut, s.Learned.Pace.Recovery) + 5*time.Second).Round(time.Second)
}

// took returns how long a run needs to show a finding; 0: that is unknown.
func (s *State) took(f *Finding) time.Duration {
	if first := s.Seen[f.Runs[0]]; f.Took == 0 && first != nil && first.Took > 0 {
		return first.Took + s.Learned.Startup
	}
	return f.Took
}

// attempt adopts a change if the anomaly still comes back about as often.
func (e *examiner) attempt(ctx context.Context, f *Finding, c shrink.Change) error {
	next, t, err := e.asOften(ctx, f, c, 0)
	if err != nil {
		return err
	}
	done := false
	if next == nil {
		err = e.keepIfOther(f, c, t)
	} else {
		done, err = e.improve(ctx, f, next, t)
	}
	if done {
		e.o.Say("%s is smaller: %s", f.Name, strings.TrimPrefix(c.What, shrink.AtOnce))
		f.narrow(attemptOf(c))
	} else if err == nil {
		f.Rejected = append(f.Rejected, attemptOf(c))
	}
	return err
}

// recheck is the control of the rejected changes: the scenario without a change must still show the
// anomaly often. It may have come so far by luck, or because the machine was busy. It would then
// seem to need all that it has, and claim the runs of other causes. So it starts again.
func (e *examiner) recheck(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	spare := tries(f.Share) / 2 // a miss or two must not cost all the work
	e.ends.apart = "again"
	same, t, err := e.asOften(ctx, f, shrink.Change{Scenario: now.Scenario, What: "whether it still comes back"}, spare)
	if err != nil {
		return err
	}
	if same != nil {
		err = e.adopt(f, now, t.after(f))
		f.Rechecked = err == nil
		return err
	}
	e.o.Say("%s is rarer than it seemed; the hunt looks for a better scenario", f.Name)
	f.Share, f.Rechecked, f.Rejected = 0, true, nil
	e.startOver(f)
	return nil
}

// asOften returns the scenario after a change, or nil unless it shows the anomaly about as often as
// the first one, with some spare runs. A single run is not enough: the anomaly would become rarer
// with each lucky step. The first two are enough as long as recheck has yet to follow. Most
// changes remove the cause, so a few misses without any hit reject one.
func (e *examiner) asOften(
	ctx context.Context, f *Finding, c shrink.Change, spare int,
) (*shrink.Candidate, tally, error) {
	times := tries(f.Share)
	enough := max(2, int(math.Round(0.7*f.Share*float64(times))))
	e.ends.limit, e.ends.calm = e.state.patience(f), e.state.patienceOfWaits(f)
	next, t, err := e.sample(ctx, f, c, func(t tally) int {
		if f.Stage == shrinkingFaults && !f.Rechecked && (t.runs < 2 || t.found == t.runs) {
			return 2 - t.runs
		}
		if t.found == 0 && t.runs >= misses(f.Share)+spare {
			return 0
		}
		return t.missing(enough, times+spare)
	})
	if t.found < min(enough, t.runs) {
		next = nil
	}
	return next, t, err
}
