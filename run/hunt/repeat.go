package hunt

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// How often a scenario runs.
const (
	confirm   = 3  // runs that find an anomaly again are enough to estimate how often it comes back
	lastCheck = 10 // of the smallest scenario, and at most of the first one
)

// tally counts the runs of one scenario.
type tally struct {
	wanted    string   // the anomaly
	lastWords []string // that it has had before, if it is a crash
	unproved  bool     // some runs only seemed to have it: see seemsStuck

	found, valid, vacuous, runs int
	cut                         int           // of the runs: they took longer than shrinking waits
	failedBefore, before        int           // see after
	shortest                    time.Duration // of the runs that did not find it
	longest                     time.Duration // of those that did, with the start of the cluster
	calm                        time.Duration // see Finding
	spoiled                     string        // what the last run showed that was invalid or unknown

	last   *checker.Result            // of the last run that found the anomaly; nil if its files are gone
	dir    string                     // of that run
	early  bool                       // see Finding
	shows  []string                   // the anomalies of the runs that found it
	latest map[string]*checker.Result // the last of these runs that had each
	times  map[string]int             // how many of these runs had each
}

// share is the part of the runs that found the anomaly.
func (t tally) share() float64 { return float64(t.found) / float64(t.runs) }

// after adds the earlier runs of a finding's scenario to the count.
func (t tally) after(f *Finding) tally {
	t.failedBefore, t.before = f.Failed, f.Of
	return t
}

// usual returns the anomalies of at least half of the runs that found the wanted one. The others
// may have other causes.
func (t tally) usual() []string {
	return slices.DeleteFunc(slices.Clone(t.shows), func(name string) bool { return 2*t.times[name] < t.found })
}

// missing returns how many more runs may decide whether enough of so many find the anomaly.
func (t tally) missing(enough, times int) int {
	if t.found >= enough || t.found+times-t.runs < enough {
		return 0
	}
	return times - t.runs
}

// series names runs that count together: those of one scenario, whichever step needed them. So a
// step that had to wait goes on where it was, and a control has the runs that kept its fault.
type series struct {
	text  string
	apart string
	guess bool
}

// tallyOf returns the runs of a scenario so far.
func (e *examiner) tallyOf(f *Finding, s *scenario.Scenario) (*tally, error) {
	text, err := shrink.Identity(s)
	key := series{text, e.ends.apart, e.ends.guess || e.ends.lag > 0}
	if f.tallies == nil {
		f.tallies = make(map[series]*tally)
	}
	if f.tallies[key] == nil {
		f.tallies[key] = &tally{latest: make(map[string]*checker.Result), times: make(map[string]int)}
	}
	return f.tallies[key], err
}

// dropRuns removes the files of the repetitions of a finding. The runs still count.
func (e *examiner) dropRuns(f *Finding) {
	for _, t := range f.tallies {
		if t.last != nil {
			e.remove(t.dir)
			t.last, t.dir = nil, ""
		}
	}
}

// errLater means that a step must wait: the hunt is over, or another finding comes first.
var errLater = errors.New("the step is not finished")

// shortcuts end repetitions early. With the zero value, they run as `schism run` would run them.
type shortcuts struct {
	anomaly string        // ends a run
	limit   time.Duration // of a whole run
	calm    time.Duration // limits each wait for the system; a run that it ends counts as cut
	giveUp  time.Duration // see run.Options
	guess   bool          // a run that gives up counts as one that is stuck
	lag     time.Duration // see hooks.Hunt; the verdict then proves nothing
	live    bool          // the anomaly comes before the check recovery: see pausing
	apart   string        // names runs that do not count with the earlier ones of their scenario
}

// trial is a repetition that is over. It has no result if it has no verdict.
type trial struct {
	dir    string
	result *checker.Result
	took   time.Duration
	cut    bool          // by one of the limits
	early  bool          // it has the wanted anomaly only as an early read
	calm   time.Duration // see Finding
}

// repeat runs a scenario as long as more returns a number above 0, and at most that many times at
// once. It counts the runs that show the first anomaly of the finding. A run without a verdict
// counts as one that does not.
func (e *examiner) repeat(
	ctx context.Context, f *Finding, s *scenario.Scenario, why string, more func(tally) int,
) (_ tally, err error) {
	defer func() { e.ends = shortcuts{} }()
	t, err := e.tallyOf(f, s)
	if err != nil {
		return tally{}, err
	}
	f.doing, e.since, t.wanted, t.lastWords = why, time.Now(), f.Anomalies[0], f.LastWords
	e.ends.giveUp = cmp.Or(e.ends.calm, e.state.waitForStuck(f, s), e.ends.giveUp)
	needed, enough := context.WithCancel(ctx)
	over, begun, running := make(chan trial), 0, 0
	defer e.unlocked(func() {
		enough()
		for range running {
			e.remove((<-over).dir)
			e.jobs.giveBack(repeating)
		}
	})
	for more(*t) > 0 && err == nil && !ended(ctx) {
		yield, atOnce := e.mustWait(f)
		if atOnce || yield && running == 0 {
			return *t, errLater
		}
		changed := e.jobs.next()
		if !yield && running < more(*t) && e.jobs.take(repeating) {
			e.unlocked(func() { err = e.catchUp(ctx) })
			go func(dir, wanted string) { over <- e.try(needed, s, dir, wanted) }(e.trialDir(f, begun), t.wanted)
			begun, running = begun+1, running+1
			continue
		}
		var one trial
		e.unlocked(func() {
			select {
			case one = <-over:
			case <-changed:
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		})
		if one.dir != "" {
			e.jobs.giveBack(repeating)
			running--
			err = e.note(f, t, one)
		}
	}
	if ended(ctx) {
		return *t, errLater
	}
	return *t, err
}

// mustWait charges a finding for its time. It reports whether another finding needs its place. The
// runs that have begun may then finish, unless that finding has much shorter ones, or explains it.
func (e *examiner) mustWait(f *Finding) (yield, atOnce bool) {
	most := e.jobs.steps()
	f.Spent, e.since = f.Spent+time.Since(e.since), time.Now()
	yield = e.state.underway() >= most && e.state.outranked(f)
	atOnce = yield && 3*e.state.took(e.state.next()) <= e.state.took(f) || e.state.explaining(f) != nil
	e.jobs.urge(e.state.urgency())
	return yield || e.state.ahead(f) >= most, atOnce
}

// try plays one repetition.
func (e *examiner) try(ctx context.Context, s *scenario.Scenario, dir, wanted string) trial {
	if e.ends.limit > 0 {
		var stop func()
		ctx, stop = context.WithTimeout(ctx, e.ends.limit)
		defer stop()
	}
	if ended(ctx) {
		return trial{dir: dir}
	}
	began := time.Now()
	r, err := e.playAgain(ctx, s, dir, e.ends)
	if err != nil && !ended(ctx) {
		e.o.Say("! a repetition has no verdict: %v", err)
	}
	gaveUp := e.ends.calm > 0 && r != nil && (r.Verdict == checker.Unknown || waitsInVain(r))
	one := trial{dir: dir, result: r, took: time.Since(began), cut: ended(ctx) || gaveUp}
	if r == nil || proofOf(r, wanted) == nil {
		return one
	}
	if stored, err := shrink.Load(history.RunDir(dir), r); err == nil {
		one.calm = stored.LongestCalm(proofOf(r, wanted))
	}
	if past, err := history.Load(history.RunDir(dir).History()); err == nil {
		one.early = slices.Contains(causes.EarlyReads(past, r), wanted)
	}
	return one
}

// note counts a repetition. It keeps the directory of the last one that proves the anomaly.
func (e *examiner) note(f *Finding, t *tally, one trial) (err error) {
	t.runs++
	old, hasty := *t, e.ends.lag > 0
	switch {
	case one.result == nil, one.early && e.state.causes().BeyondEarlyReads(f.asCause()):
	case e.ends.guess && seemsToHave(one.result, t.wanted),
		hasty && slices.Contains(e.state.news(one.result), t.wanted):
		t.found, t.unproved, t.longest = t.found+1, true, max(t.longest, one.took)
	case t.add(one.result, e.state.news(one.result)):
		t.longest, t.calm, t.early = max(t.longest, one.took), max(t.calm, one.calm), one.early
		if t.dir == "" {
			t.dir, err = os.MkdirTemp(e.path(trials), "found")
		}
		if err != nil {
			return err
		}
		return move(one.dir, t.dir)
	}
	if t.found == old.found && one.cut {
		t.cut, t.valid, t.vacuous = t.cut+1, old.valid, old.vacuous
	}
	if t.found == old.found && f.Share == 0 {
		f.Missed++
	}
	if !hasty && e.surprises(f, one.result) || e.firstStuck(one) {
		e.unlocked(func() { err = e.addRun(one.dir, one.result) })
		return err
	}
	return os.RemoveAll(one.dir)
}

// sample is repeat for a scenario that the finding may adopt, which it returns. Its runs end as
// soon as they have the anomaly.
func (e *examiner) sample(
	ctx context.Context, f *Finding, c shrink.Change, more func(tally) int,
) (*shrink.Candidate, tally, error) {
	e.ends.anomaly = f.Anomalies[0]
	if first := e.state.Seen[f.Runs[0]]; first != nil {
		e.ends.live = slices.Contains(first.Live, f.Anomalies[0])
	}
	switch usual := e.state.Learned.usualRecovery(c.Scenario); {
	case f.stuck():
		e.ends.giveUp, e.ends.guess = usual, true
		shrink.Hurry(c.Scenario, usual)
	case f.Lags && isLoss(f.Anomalies[0]):
		e.ends.giveUp, e.ends.lag = 5*usual, usual
	case f.Lags:
		e.ends.giveUp, e.ends.guess = usual, true
	}
	shrink.Fit(c.Scenario, e.state.Learned.Startup)
	var s *shrink.Candidate
	var err error
	e.unlocked(func() { s, err = shrink.Brief(c.Scenario) }) // it parses the scenario for each setting
	if err == nil && e.ends.guess {
		c.Scenario, err = shrink.Impatient(c.Scenario, max(briefOutage, 2*e.ends.giveUp))
	} else if err == nil && e.ends.calm > 0 {
		c.Scenario, err = shrink.Impatient(c.Scenario, e.ends.calm)
	}
	if err != nil {
		return nil, tally{}, err
	}
	t, err := e.repeat(ctx, f, c.Scenario, c.What, more)
	return s, t, err
}

// took returns the length of a run's history.
func took(r *checker.Result) time.Duration {
	return time.Duration(r.Stats.Seconds * float64(time.Second))
}

// add counts a run with these anomalies, and reports whether the wanted one is among them.
func (t *tally) add(r *checker.Result, anomalies []string) bool {
	if len(anomalies) > 0 && !r.AsExpected {
		t.spoiled = message(r, anomalies[0])
	} else if r.Verdict == checker.Unknown {
		t.spoiled = strings.Join(r.Why, "; ")
	}
	switch same, sure := causes.SameCrash(t.lastWords, causes.LastWords(r)); {
	case slices.Contains(anomalies, t.wanted) && (same || !sure || t.wanted != checker.CrashedNode):
		t.found, t.last, t.shows = t.found+1, r, union(t.shows, anomalies)
		for _, name := range anomalies {
			t.latest[name] = r
			t.times[name]++
		}
		return true
	case r.Verdict == checker.Valid || r.AsExpected: // apart from what its scenario allows
		t.valid++
	case r.Verdict == checker.Vacuous:
		t.vacuous++
	}
	t.shortest = min(cmp.Or(t.shortest, took(r)), took(r))
	return false
}

// trials is the folder of the repetitions that go on. It is removed after them.
const trials = "trials"

// trialDir is the directory of one of the repetitions of a scenario.
func (e *examiner) trialDir(f *Finding, i int) string {
	return filepath.Join(e.o.Dir, trials, f.Name+"."+strconv.Itoa(i))
}
