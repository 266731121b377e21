package hunt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// Base is the scenario from which a hunt starts.
//
// Deprecated: No function takes it. State has the same fields.
type Base draw.Base

// Shard is the part of a hunt that one machine does. The zero value is the whole hunt.
type Shard draw.Shard

// ParseShard reads a text such as 3/20.
func ParseShard(text string) (s Shard, err error) {
	const most = 1000
	index, of, _ := strings.Cut(text, "/")
	s.Index, _ = strconv.Atoi(strings.TrimSpace(index)) // 0 is refused
	s.Of, _ = strconv.Atoi(strings.TrimSpace(of))
	if s.Index--; s.Index < 0 || s.Index >= s.Of || s.Of > most {
		return s, fmt.Errorf("%q is not a shard: write 3/20 for the third of twenty, from 1 and with at most %d", text, most)
	}
	return s, nil
}

func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Index+1, s.Of) }

// Scenario reads the scenario of a hunt, without its faults and what it expects of them.
func (s *State) Scenario() (*scenario.Scenario, error) {
	return draw.Base{Path: s.File, Text: []byte(s.Text), Variant: s.Variant, Set: s.Set}.Plain()
}

// choose returns the nth run, or one without a scenario if that run is left out. A recipe may need
// five nodes, disks that can fail, or a leader that the hunt has yet to find. So it is an error
// only if no recipe applies to many runs in a row.
func (h *hunt) choose(ctx context.Context, n int) (draw.Run, error) {
	const mostSkipped = 32 * draw.GroupSize
	one, measured, err := h.drawRun(n)
	if errors.Is(err, draw.ErrUnfit) && measured != nil {
		done := h.jobs.prepare()
		select {
		case <-measured:
			done()
			return h.choose(ctx, n)
		case <-ctx.Done():
			done()
		}
	}
	if !errors.Is(err, draw.ErrUnfit) {
		h.skipped.Store(0)
		return one, err
	}
	if h.skipped.Add(1) < mostSkipped {
		return draw.Run{}, nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	var reasons []string
	for _, r := range h.Selected() {
		if why := h.state.Learned.Turns[r.Name].Unfit; why != "" && (len(h.Only) == 0 || slices.Contains(h.Only, r.Name)) {
			reasons = append(reasons, fmt.Sprintf("\n  %s: %s", r.Name, why))
		}
	}
	return one, fmt.Errorf("no recipe applies to this system; change --only or --without%s", strings.Join(reasons, ""))
}

// drawRun draws the nth run so that it suits what the hunt has learned. If runs of an opening go
// on, measured closes when one of them is over.
func (h *hunt) drawRun(n int) (one draw.Run, measured chan struct{}, err error) {
	h.choosing.Lock()
	defer h.choosing.Unlock()
	random := rand.New(rand.NewPCG(h.state.Seed+2, uint64(n)))
	learned, l := &h.state.Learned, draw.Lessons{Turns: make(draw.Turns)}
	var futile []string
	var shunned bool
	h.locked(func() {
		shunned = h.shuns(n)
		if random.IntN(seldom) > 0 {
			futile = learned.seldomUsed()
		}
		maps.Copy(l.Turns, learned.Turns)
		l.Startup, l.Slower, l.Seconds = learned.Startup, learned.Slower, h.state.secondsOfTurns()
		l.Leader, l.Moments = draw.Leadership(learned.Leader), learned.Moments.due(h.Shard)
		l.Ease, l.Pace, l.Without, l.Avoided = learned.Ease, draw.Pace(learned.Pace), futile, h.avoided(n, random)
		if len(h.state.Known) > 0 && !h.state.lasts(h.state.For/2) { // not even for a theme: see avoided
			l.Without = slices.Concat(futile, l.Avoided)
		}
		l.Failing, l.Running, measured = learned.Failing, maps.Clone(h.openings), h.measured
	})
	if shunned {
		return draw.Run{}, measured, nil
	}
	one, err = h.Draw(l, h.state.Seed, n)
	if err == nil && one.Recipe.Name != draw.FullSpeed && slices.Contains(futile, one.Workload.Name) &&
		h.Chooses("workload.name") {
		return draw.Run{}, measured, nil // its recipe keeps its turn
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	learned.Turns = l.Turns
	if err != nil {
		return draw.Run{}, measured, err
	}
	h.state.ignoreIn(one.Scenario)
	one.Scenario.Expect.Exits = slices.Clone(h.Exits)
	h.state.allowCrashes(one.Scenario, nil)
	learned.Moments.plan(one.Scenario)
	if one.Recipe.Scope == draw.Opening {
		if h.measured == nil {
			h.openings, h.measured = make(map[string]int), make(chan struct{})
		}
		h.openings[one.Recipe.Name]++
	}
	return one, measured, nil
}

// opened learns from the nth run, which belongs to an opening, as soon as its faults are over.
func (h *hunt) opened(n int, one draw.Run) {
	past, recipe := h.historyOf(n), one.Recipe.Name
	h.mu.Lock()
	defer h.mu.Unlock()
	if learned := h.state.Learned.measure(one, past); learned != "" {
		h.o.Say("run %d: %s", n, learned)
	}
	close(h.measured)
	h.measured = nil
	h.hasPlayed.Store(true)
	if h.openings[recipe]--; slices.Max(slices.Collect(maps.Values(h.openings))) > 0 {
		h.measured = make(chan struct{})
	}
}
