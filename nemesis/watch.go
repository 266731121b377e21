package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/history"
	"schism/internal/nodeset"
)

// watch is one wait for a moment. It lasts until the next step has struck.
type watch struct {
	n         *Nemesis
	moment    *Moment
	random    *rand.Rand
	nodes     []string // in a random order, because several may reach the moment at once
	detectors map[string]detector

	node, saw string    // the node that reached the moment, and how; saw is "" if none did
	at        time.Time // when the detector saw it
	lapsed    bool      // the call went on before the kill
	taken     bool      // the next fault has taken the call over
	took      time.Duration
}

// awaitMoment waits for the moment of a step, and leaves it to the next one. If the step ends a
// fault, this happens during the wait: the start of a node must not be over before the wait begins.
func (r *round) awaitMoment(ctx context.Context, step Step, random *rand.Rand) error {
	w := &watch{n: r.n, moment: step.Until.moment, random: random, detectors: make(map[string]detector)}
	r.moment = w
	if err := w.begin(ctx, &step); err != nil {
		return err
	}
	if r.watching != nil {
		r.watching()
	}
	if l := r.around[step.End]; step.End != "" {
		if err := l.ending.Wait(); err != nil {
			return err
		}
		l.ending.Go(func() error { return l.endEarly(ctx) })
	}
	if err := w.await(ctx, step.For); err != nil {
		return err
	}
	if step.Fault == nil {
		r.n.Env.chosen.add(step.Name, map[string][]string{step.Name: {w.node}})
	}
	if !w.came() {
		r.n.announce("▌ until %s: it did not come within %v, and is optional", step.Until, step.For)
	}
	_, err := r.n.Recorder.Record(history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.Awaited, Node: w.node,
		Value: history.Encode(history.Moment{Until: step.Until.String(), Saw: w.saw}),
	})
	return err
}

// begin starts a detector at each node of the moment.
func (w *watch) begin(ctx context.Context, step *Step) error {
	ctx, cancel := context.WithTimeout(ctx, w.n.Env.aimBound())
	defer cancel()
	at := w.moment.At
	if at == nil {
		at = Group{All}
	}
	var err error
	if w.nodes, err = w.n.picker(step, w.random).Nodes(ctx, at); err != nil {
		return err
	}
	w.random.Shuffle(len(w.nodes), func(i, j int) { w.nodes[i], w.nodes[j] = w.nodes[j], w.nodes[i] })
	for _, node := range w.nodes {
		l, err := w.n.newDetector(ctx, w.moment, node)
		if err != nil {
			return err
		}
		w.detectors[node] = l
	}
	return nil
}

// await waits until a node has reached the moment, and then lets the others go on.
func (w *watch) await(run context.Context, within time.Duration) (err error) {
	ctx, cancel := clock.WithTimeout(run, within)
	defer cancel()
	interval, missing := linePoll, "wrote such a line"
	if w.moment.call() != "" {
		interval, missing = callPoll, "made such a call"
	}
	for ; ctx.Err() == nil; clock.Sleep(ctx, interval) {
		for _, node := range w.nodes {
			w.saw, err = w.detectors[node].saw(ctx)
			if w.saw != "" {
				w.node, w.at = node, time.Now()
				return w.closeExcept(run, node)
			} else if err != nil && ctx.Err() == nil {
				return err
			}
		}
	}
	missing = "none of " + strings.Join(slices.Sorted(slices.Values(w.nodes)), ", ") + " " + missing
	switch {
	case run.Err() != nil:
		return fmt.Errorf("the run ended before this became true: %s", missing)
	case !w.moment.Optional:
		return fmt.Errorf("not true within %v: %s", within, missing)
	}
	runs := func(node string) bool { return !w.n.Env.KeepsDown(node) && !w.n.Env.paused.holds(node) }
	w.node = w.nodes[max(0, slices.IndexFunc(w.nodes, runs))]
	return w.closeExcept(run, "")
}

func (w *watch) closeExcept(ctx context.Context, kept string) (err error) {
	for node, l := range w.detectors {
		if node != kept {
			delete(w.detectors, node)
			err = errors.Join(err, l.close(ctx))
		}
	}
	return err
}

// end ends the watch, which may be nil. A disk that cannot be reached ends its trap by itself.
func (w *watch) end(ctx context.Context) {
	if w == nil {
		return
	}
	if err := w.closeExcept(ctx, ""); err != nil {
		w.n.announce("▌ a disk may still hold a call: %v", err)
	}
}

// takeTrap hands over the trap that holds the call. The caller must close it.
func (w *watch) takeTrap() *trap {
	defer delete(w.detectors, w.node)
	w.taken = true
	return w.detectors[w.node].(*callDetector).trap
}

// file returns the file of the call that has come, or "". The watch may be nil.
func (w *watch) file() string {
	if !w.came() || w.moment.call() == "" {
		return ""
	}
	return w.detectors[w.node].(*callDetector).file
}

// came reports whether there is a watch, and its moment has come.
func (w *watch) came() bool { return w != nil && w.saw != "" }

// killer is a strike that begins with a kill.
type killer interface{ killed() []string }

func (k *killNodes) killed() []string { return k.nodes }

// holdsFor reports whether a disk holds its call until this strike has killed its nodes.
func (w *watch) holdsFor(s Strike) bool {
	_, kills := s.(killer)
	return kills && w.came() && w.moment.call() != ""
}

// apply applies the strike that follows the moment. It kills ahead of Apply, which would first wait
// until another fault has started its nodes.
func (w *watch) apply(ctx context.Context, s Strike) error {
	e := w.n.Env
	k, kills := s.(killer)
	if !kills {
		w.end(ctx)
		defer func() { w.took = time.Since(w.at) }()
		return s.Apply(ctx, e)
	}
	killing := nodeset.Each(k.killed(), func(node string) error { return e.Cluster.KillNode(ctx, node) })
	w.took = time.Since(w.at)
	if w.holdsFor(s) {
		still, _ := w.detectors[w.node].saw(ctx) // without an answer, there is no proof
		w.lapsed = still != w.saw
	}
	w.end(ctx)
	return errors.Join(killing, s.Apply(ctx, e))
}

// prove adds the moment to the proof of the fault that follows it.
func (w *watch) prove(s Strike, seen string) (bites bool, proof string) {
	switch {
	case w.lapsed:
		return false, seen + ", but not " + w.saw + ": the disk had already released the call"
	case w.holdsFor(s), w.taken:
		return true, seen + "; the disk stood still " + w.saw
	case w.moment.call() != "":
		seen += "; " + w.saw + ", the call went on"
		return true, fmt.Sprintf("%s, and the fault struck within %v", seen, w.took.Round(time.Millisecond))
	}
	return true, fmt.Sprintf("%s; %v %s", seen, w.took.Round(time.Millisecond), w.saw)
}
