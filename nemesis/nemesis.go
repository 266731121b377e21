package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
)

// Limits on the work around a fault. The length of the fault itself counts from the moment it is
// applied.
const (
	applyBound = 15 * time.Second
	undoBound  = 20 * time.Second // to undo the fault; then again, to measure that it is gone
	gonePoll   = 50 * time.Millisecond
)

// aimBound limits the wait for a leader. An earlier step may just have ended the last one, and an
// election may take several rounds.
func (e *Env) aimBound() time.Duration { return max(10*time.Second, 3*max(e.Election, e.Failover)) }

// Nemesis carries out a schedule.
type Nemesis struct {
	Schedule Schedule
	Seed     uint64
	Length   time.Duration // of the run; a fault that repeats does so until the end
	Env      *Env
	Leaders  Leadership
	Recorder Recorder
	// Announce prints messages for people. It may be nil.
	Announce func(format string, args ...any)

	lastID  atomic.Int64
	lastAsk atomic.Int64
	late    atomic.Int64 // faults that did not strike because the run ended first
	tokens  tokens
	played  sync.Map // the places of the faults that are over
	blocked sync.Map // the entries that wait for a write or a leader, each with its round
}

// Run carries out the schedule. When ctx ends, Run undoes the active faults, with a time limit of
// its own, and records the faults that did not strike. It returns an error only if the history
// cannot be written. A fault that failed is in the history.
func (n *Nemesis) Run(ctx context.Context) error {
	began := clock.Now(ctx)
	inTurn := make([][]Planned, len(n.Schedule)) // the first step of each round
	for _, p := range n.Schedule.Plan(n.Seed, n.Length) {
		if p.Step == 0 {
			inTurn[p.Entry] = append(inTurn[p.Entry], p)
		}
	}
	errs := make([]error, len(n.Schedule))
	var entries sync.WaitGroup
	for i, rounds := range inTurn {
		entries.Go(func() { errs[i] = n.entry(ctx, began, rounds) })
	}
	entries.Wait()
	return errors.Join(errs...)
}

// Late returns the number of faults that did not strike because the run ended first.
func (n *Nemesis) Late() int64 { return n.late.Load() }

// StartsNodes is like that of the schedule, but leaves out the faults that are over. A step after a
// condition mostly comes long before the time of the plan. It also leaves out the faults that
// come only after the system has written or elected a leader, which it cannot without its nodes.
func (n *Nemesis) StartsNodes(after time.Duration) bool {
	return slices.ContainsFunc(n.Schedule.Plan(n.Seed, n.Length), func(p Planned) bool {
		_, over := n.played.Load(p.Place())
		round, blocked := n.blocked.Load(p.Entry)
		blocked = blocked && (round == p.Round || n.Schedule[p.Entry].Every == 0)
		return !over && !blocked && p.At >= after && p.startsNodes()
	})
}

// entry carries out the rounds of one entry. A round begins late if the previous one took too long.
// Rounds without Every are like one long sequence.
func (n *Nemesis) entry(ctx context.Context, began time.Time, rounds []Planned) error {
	var unmet error
	for _, p := range rounds {
		r := &round{n: n, entry: n.Schedule[p.Entry], place: p, around: make(map[string]*life)}
		if p.Round == 0 || r.entry.Every > 0 {
			clock.Sleep(ctx, p.At-clock.Since(ctx, began))
		} else {
			r.unmet = unmet
		}
		if err := r.play(ctx); err != nil {
			return err
		}
		unmet = r.unmet
	}
	return nil
}

// life is one fault from its start to its end.
type life struct {
	n       *Nemesis
	kind    string
	text    string
	step    Step
	place   string // position of a fault in the schedule
	id      int
	random  *rand.Rand
	known   knownLeaders
	strike  Strike
	facts   history.Fault // the nodes that it strikes, and how
	active  time.Time     // when it was applied, on the clock of the run
	await   func(ctx context.Context, c Condition, within time.Duration, known knownLeaders) (knownLeaders, error)
	unmet   error        // why its condition did not become true
	over    bool         // a step inside, or its time limit, has ended it
	early   sync.Once    // ends it so
	skipped bool         // an earlier step has failed, and has said why
	code    history.Code // why it has no effect
	bypass  bypass
	moment  *watch         // the wait for the moment at which it strikes; nil if there is none
	ending  errgroup.Group // a step inside that ends it while it waits for a moment
	proving errgroup.Group // the first proof, if the steps inside do not wait for it
	// beginWork starts the work of a strike that is a worker, once. working waits for it.
	beginWork func()
	working   sync.WaitGroup
	// meanwhile carries out the steps during which the fault lasts; nil: there are none.
	meanwhile func(context.Context) error
	aimed     func() // runs when the nodes are chosen, before the fault strikes; may be nil
}

func (l *life) run(ctx context.Context) error {
	if ctx.Err() != nil {
		return l.missed(errEnded)
	}
	if err := l.aim(ctx); err != nil {
		return l.missed(err)
	}
	if l.aimed != nil {
		l.aimed()
	}
	if err := l.record(history.Invoke, history.FaultStart, nil, "", nil); err != nil {
		return err
	}
	l.say("▌ %s %s", l.kind, l.facts.What)
	l.n.Env.busy.add(ctx, +1)
	struck, err := l.apply(ctx)
	if err != nil {
		return err
	}
	if struck {
		if err := l.stay(ctx); err != nil {
			return errors.Join(err, l.end(ctx))
		}
	}
	return l.end(ctx)
}

// stay lets the fault last, and then measures it again. If that took no time, a second measurement
// would show nothing new, and stay skips it. So it does if the first one took most of the fault's
// time, which would else grow by more than half.
func (l *life) stay(ctx context.Context) error {
	if w, ok := l.strike.(worker); ok {
		l.beginWork = sync.OnceFunc(func() { l.working.Go(func() { w.work(ctx, l.n.Env) }) })
		defer l.working.Wait()
		if l.meanwhile == nil || l.step.Meanwhile[0].Until.moment == nil { // else the wait must begin first
			l.beginWork()
		}
	}
	_, goes := l.strike.(Course)
	_, later := l.strike.(Latent)
	lasted := l.meanwhile != nil
	if !lasted && !goes && !later && l.step.fixedLength() > 0 && clock.Since(ctx, l.active) > l.step.For/2 {
		l.last(ctx)
		return l.proveLinksUsed(ctx)
	}
	if lasted {
		if err := errors.Join(l.playInside(ctx), l.proving.Wait()); err != nil || l.over {
			return err
		}
	} else {
		lasted = l.last(ctx)
	}
	if !lasted && !later {
		return nil
	}
	return l.prove(ctx, "at its end: ")
}

// playInside carries out the steps inside the fault, and ends the fault if they take too long.
func (l *life) playInside(ctx context.Context) error {
	if l.step.AtMost == 0 {
		return l.meanwhile(ctx)
	}
	var limit errgroup.Group
	playing, done := context.WithCancel(ctx)
	limit.Go(func() error {
		if clock.Sleep(playing, l.step.AtMost-clock.Since(ctx, l.active)); playing.Err() != nil {
			return nil
		}
		return l.endEarly(ctx)
	})
	err := l.meanwhile(ctx)
	done()
	return errors.Join(err, limit.Wait())
}

// endEarly measures the fault once more and ends it, while the steps inside it go on.
func (l *life) endEarly(ctx context.Context) (err error) {
	l.early.Do(func() {
		err = errors.Join(l.proving.Wait(), l.prove(ctx, "at its end: "), l.end(ctx))
		l.over = true
	})
	return err
}

// last lets the fault last for a time, or until its condition is true. It returns false if that
// took no time.
func (l *life) last(ctx context.Context) bool {
	course, goes := l.strike.(Course)
	if goes {
		if err := course.Go(ctx, l.n.Env, l.step.For); err != nil {
			if errors.Is(err, errNotBack) {
				l.code = history.CodeWaited
			}
			l.say("▌ %s failed on the way: %v", l.kind, err)
		}
	}
	left := l.step.For - clock.Since(ctx, l.active) // the proof took some of the time
	if l.step.Until != (Condition{}) {
		l.known, l.unmet = l.await(ctx, l.step.Until, left, l.known)
	} else {
		clock.Sleep(ctx, left)
	}
	return goes || l.step.For > 0
}

// missed records a fault that did not strike. It makes the run vacuous.
func (l *life) missed(why error) error {
	no, how := false, "did not strike"
	if l.step.Ask != nil {
		how = "did not go as planned"
	}
	if err := l.record(history.Invoke, history.FaultStart, nil, "", nil); err != nil {
		return err
	}
	if errors.Is(why, errEnded) {
		l.n.late.Add(1)
	} else if l.skipped {
		l.say("▌ %s %s either", l.text, how)
	} else {
		l.say("▌ %s %s: %v", l.text, how, why)
	}
	return l.record(history.Info, history.FaultProof, &no, "it "+how+": "+why.Error(), nil)
}

func (l *life) aim(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.n.Env.aimBound())
	defer cancel()
	pick := l.n.picker(&l.step, l.random)
	pick.moment, pick.nests = l.moment, l.meanwhile != nil
	file := l.moment.file() // the fault may take the call over
	strike, err := l.step.Fault.Aim(ctx, pick)
	if err != nil {
		if ctx.Err() != nil {
			l.code = history.CodeWaited
		}
		return err
	}
	l.known = knownLeaders{leader: cmp.Or(pick.leader, l.known.leader), region: cmp.Or(pick.region, l.known.region)}
	l.strike, l.facts = strike, strike.Describe()
	l.facts.File = file
	if l.moment.holdsFor(strike) {
		l.facts.What += ", " + l.moment.saw
	}
	l.n.Env.chosen.add(l.step.Name, pick.Targets())
	return nil
}

func (n *Nemesis) picker(step *Step, random *rand.Rand) *Picker {
	p := NewPicker(n.Env.Cluster.Nodes(), n.Leaders, random)
	p.steps, p.offers, p.length = &n.Env.chosen, n.Env.Offers, step.fixedLength()
	p.within(n.Env.Layout, step)
	p.prefer(n.Env.roster(), step)
	if step.needsLiveNode() {
		p.up = n.Env.down.free
	}
	return p
}

// needsLiveNode reports whether the step asks its node, or stops it.
func (s *Step) needsLiveNode() bool {
	if s.Fault == nil {
		return s.Ask != nil
	}
	kind, _ := Find(s.Fault.Kind())
	return kind.Form.Class == StopsNodes || slices.Contains(kind.Effects(), "kill")
}

// apply brings the fault into effect and measures its effect. struck is false if it could not be
// applied. It must be undone even then, because a part of it may be active.
func (l *life) apply(ctx context.Context) (struck bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyBound)
	defer cancel()
	no := false
	if err := l.strike.Before(ctx, l.n.Env); err != nil {
		if err := l.record(history.Info, history.FaultProof, &no, "cannot be measured: "+err.Error(), nil); err != nil {
			return false, err
		}
	}
	if l.moment.came() {
		err = l.moment.apply(ctx, l.strike)
	} else {
		err = l.strike.Apply(ctx, l.n.Env)
	}
	if err != nil {
		l.say("▌ %s could not be applied: %v", l.kind, err)
		return false, l.record(history.Info, history.FaultProof, &no, "could not be applied: "+err.Error(), err)
	}
	l.active = clock.Now(ctx)
	if err := l.record(history.Info, history.FaultActive, nil, "", nil); err != nil {
		return false, err
	}
	if _, later := l.strike.(Latent); later {
		return true, nil
	}
	if l.step.AtOnce && l.meanwhile != nil {
		l.proving.Go(func() error { return l.prove(ctx, "") })
		return true, nil
	}
	return true, l.prove(ctx, "")
}

func (l *life) prove(ctx context.Context, prefix string) error {
	_, works := l.strike.(worker)
	if works {
		l.beginWork() // the wait for a moment may have failed before it began
		l.working.Wait()
		prefix = ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyBound)
	defer cancel()
	bites, seen, err := l.strike.Bites(ctx, l.n.Env)
	if err != nil {
		seen = "could not be measured: " + err.Error()
	}
	if bites {
		bites, seen = l.verifyLinksUsed(ctx, seen, prefix != "")
	}
	if bites && prefix == "" && l.moment.came() {
		bites, seen = l.moment.prove(l.strike, seen)
	}
	if !bites {
		l.say("▌ %s has no effect: %s", l.kind, seen)
	} else if prefix == "" {
		l.say("▌   %s", seen)
	}
	return l.record(history.Info, history.FaultProof, &bites, prefix+seen, nil)
}

// end undoes the fault and measures that it is gone, even if the run has ended.
func (l *life) end(ctx context.Context) error {
	if l.over {
		return nil
	}
	defer l.n.Env.busy.add(ctx, -1)
	ctx, cancel := forUndo(ctx)
	defer cancel()
	if err := l.record(history.Info, history.FaultEnd, nil, "", nil); err != nil {
		return err
	}
	gone, seen := false, ""
	err := l.strike.Undo(ctx, l.n.Env)
	if err == nil {
		gone, seen, err = l.awaitGone(ctx)
	}
	kind := history.OK
	if !gone {
		kind = history.Fail
		if err != nil {
			seen = strings.TrimSuffix(strings.ReplaceAll(err.Error(), "\n", "; ")+"; "+seen, "; ")
		}
		l.say("▌ %s could not be undone: %s", l.kind, seen)
	} else {
		l.say("▌ %s over: %s", l.kind, seen)
	}
	return l.record(kind, history.FaultHealed, &gone, seen, err)
}

// forUndo returns a context for one step of ending a fault. Each step has the whole limit: a
// runtime completes a start or a kill even if that takes longer, and the node is not to blame.
func forUndo(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), undoBound)
}

// awaitGone measures until the effect is gone. It ignores measurements that fail, because a node
// that is just starting refuses connections for a while.
func (l *life) awaitGone(ctx context.Context) (gone bool, seen string, err error) {
	ctx, cancel := forUndo(ctx)
	defer cancel()
	for {
		gone, seen, err = l.strike.Gone(ctx, l.n.Env)
		if gone && err == nil {
			return true, seen, nil
		}
		if errors.Is(err, errExited) {
			return false, seen, err
		}
		clock.Sleep(ctx, gonePoll)
		if ctx.Err() != nil {
			return false, seen, errors.Join(fmt.Errorf("still not gone after %v", undoBound), err)
		}
	}
}

func (l *life) record(kind history.Kind, phase history.Phase, bit *bool, proof string, failure error) error {
	f := history.Fault{ID: l.id, Phase: phase, Text: l.text, Bit: bit, Proof: strictyaml.Mask(proof)}
	if phase == history.FaultStart {
		f = l.facts
		f.ID, f.Phase, f.Text, f.Step = l.id, phase, l.text, l.place
	}
	if s, ok := l.strike.(interface{ met() []string }); ok {
		f.Met = s.met()
	}
	if phase == history.FaultProof && !*bit {
		f.Code, f.Bypass = l.code, strictyaml.Mask(l.bypass.way)
	}
	e := history.Event{Process: history.Nemesis, Kind: kind, F: l.kind, Value: history.Encode(f)}
	if failure != nil {
		e.Error = strictyaml.Mask(failure.Error())
	}
	_, err := l.n.Recorder.Record(e)
	return err
}

func (l *life) say(format string, args ...any) { l.n.announce(format, args...) }

func (n *Nemesis) announce(format string, args ...any) {
	if n.Announce != nil {
		n.Announce(format, args...)
	}
}
