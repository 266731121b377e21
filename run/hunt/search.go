package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/internal/logline"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// runGroup runs the scenarios of one group, until its job is wanted elsewhere. They use one cluster
// in turn, as long as no fault can have left something behind in it. A cluster that was slow to
// start keeps its job.
func (h *hunt) runGroup(ctx context.Context, wanted func() bool) (err error) {
	first := h.begin()
	on := &reuse{dir: h.path(fmt.Sprintf("%s%d", clusters, first)), instead: h.o.Run.Start}
	end := func() {
		if err := on.end(context.WithoutCancel(ctx)); err != nil {
			h.o.Say("! a cluster could not be removed: %v; `schism clean` tries again", err)
		}
	}
	n, nodes := first, 0
	defer func() {
		end()
		err = errors.Join(err, h.over(first, n))
	}()
	precious := func() (yes bool) {
		h.locked(func() { yes = on.runs > 0 && h.state.Learned.Startup >= draw.SlowStart })
		return yes
	}
	for ; n <= lastOfGroup(first) && !ended(ctx) && (n == first || precious() || !wanted()); n++ {
		one, err := h.choose(ctx, n)
		if err != nil {
			return err
		} else if one.Scenario == nil {
			continue
		}
		if needsNewCluster(one.Scenario) || len(one.Nodes()) != nodes {
			end()
		}
		nodes = len(one.Nodes())
		r, err := h.search(ctx, n, one, on)
		if err != nil {
			return err
		}
		// After any other verdict, the cluster may not work. A theme or a burst may leave much data.
		const smallBurst = 2000 // operations
		clean := r != nil && r.Verdict == checker.Valid && (one.Recipe.Name != draw.FullSpeed || r.Stats.OK <= smallBurst)
		if !clean || lingers(one.Scenario) || one.Recipe.Scope == draw.Theme {
			end()
		}
	}
	return nil
}

func lastOfGroup(n int) int { return (n + draw.GroupSize - 1) / draw.GroupSize * draw.GroupSize }

// clusters begins the names of the folders of clusters that several runs use.
const clusters = "cluster-"

// search plays a run of the search and records it. The result is nil if there is no verdict, or a
// node has crashed as in a finding. Many runs in a row without a verdict are an error.
func (h *hunt) search(ctx context.Context, n int, one draw.Run, on *reuse) (*checker.Result, error) {
	const mostFailures = 5
	s := one.Scenario
	on.played = nil
	defer h.hasPlayed.Store(true)
	if one.Recipe.Scope == draw.Opening {
		on.played = sync.OnceFunc(func() { h.opened(n, one) })
		defer on.played()
	}
	var ease int
	h.locked(func() { h.running[n], ease = one.Recipe.Name, h.state.Learned.Ease })
	earlier, began := on.runs, time.Now()
	r, again, err := h.playUnlessStuckAgain(ctx, n, one, on)
	h.ahead.Add(int64(time.Since(began)))
	if again != nil {
		h.charge(one, nil, h.historyOf(n), time.Since(began))
		return nil, h.countStuckAgain(n, s, again)
	}
	if ended(ctx) && (!troubled(r) || h.onlyCutShort(n, s, r)) {
		h.update(func() { h.state.Cut = n })
		return nil, nil
	}
	if errors.Is(err, cluster.ErrNoVolume) && len(h.Faults()) > 0 {
		if h.GiveUpDisks() {
			h.o.Say("the hunt leaves out disk faults, because a node has no volume in the compose file")
		}
		return nil, os.RemoveAll(h.runDir(n))
	}
	past := h.historyOf(n)
	h.firstStart.note(past)
	r = h.state.withIgnoredCrash(ctx, r, past)
	crashed, failures := false, 0
	h.locked(func() { crashed = h.state.countCrashes(s, past) })
	if crashed && r != nil && r.Verdict != checker.Valid && r.Verdict != checker.Invalid {
		h.charge(one, nil, past, time.Since(began))
		h.update(func() {
			h.state.Learned.Moments.learn(s, history.RunDir(h.runDir(n)))
			h.state.Verdicts[crashedAgain]++
		})
		return nil, nil
	}
	h.charge(one, r, past, time.Since(began))
	h.locked(func() {
		h.state.noteWaste(n, s, r, err)
		h.state.Learned.learnStart(s, past, err)
		if err != nil {
			failures = h.failures + 1
		} else {
			h.learn(s, r, ease)
			h.state.Learned.learnRejoins(past, r)
			h.state.Learned.Moments.learn(s, history.RunDir(h.runDir(n)))
			h.state.Learned.Pace.learnLatency(past)
			h.sayIfSilent(s)
		}
		h.failures = failures
	})
	if failures >= mostFailures {
		return nil, fmt.Errorf("%d runs in a row had no verdict; the last one: %w", mostFailures, err)
	} else if err != nil {
		h.sayError(n, err)
	}
	if h.judged(n, earlier, r); crashed {
		return nil, nil
	}
	return r, nil
}

// sayError says why a run has no verdict. Only the first error of a kind keeps its details.
func (h *hunt) sayError(n int, err error) {
	brief, _, _ := strings.Cut(firstLine(err), "; last seen: ")
	text, kind := err.Error(), logline.Kind(brief)
	h.locked(func() {
		if slices.Contains(h.noted, kind) {
			text = brief
		}
		h.noted = union(h.noted, []string{kind})
	})
	h.o.Say("! run %d has no verdict: %s", n, text)
}

// historyOf returns the history of a run so far. It is empty if the clients have not begun.
func (h *hunt) historyOf(n int) *history.History {
	past, err := history.Load(history.RunDir(h.runDir(n)).History())
	if err != nil {
		return new(history.History)
	}
	return past
}

// playAgain plays a scenario for the examiner.
func (h *hunt) playAgain(ctx context.Context, s *scenario.Scenario, dir string, ends shortcuts) (
	*checker.Result, error,
) {
	began := time.Now()
	r, err := h.once(ctx, s, dir, &setup{ends: ends})
	h.ahead.Add(-int64(time.Since(began)))
	return r, err
}

// addRun makes a repetition a run of the search.
func (h *hunt) addRun(dir string, r *checker.Result) error {
	n := h.begin()
	err := move(dir, h.runDir(n))
	if err == nil {
		h.judged(n, 0, r)
	}
	return errors.Join(err, h.over(n, n+1))
}

// begin returns the number of the next run: of a group that had to stop, or else of a new one. The
// runs of a group differ in kind, so none of them may be left out.
func (h *hunt) begin() (first int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.stopped) > 0 {
		first, h.stopped = h.stopped[0], h.stopped[1:]
	} else {
		first = h.state.Runs + 1
		h.state.Runs = lastOfGroup(first)
	}
	for n := first; n <= lastOfGroup(first); n++ {
		h.running[n] = ""
	}
	return first
}

// over stops a group before its next run. Until then all its runs keep their directories: a later
// one may need them to explain its finding.
func (h *hunt) over(first, next int) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for n := first; n <= lastOfGroup(first); n++ {
		delete(h.running, n)
	}
	if next <= lastOfGroup(first) {
		h.stopped = append(h.stopped, next)
	}
	return h.tidy()
}
