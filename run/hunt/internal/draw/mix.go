package draw

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"schism/history"
	"schism/nemesis"
)

// mix writes a run of episodes.
func (e *episode) mix() steps {
	e.someWrittenOnce()
	e.swarm()
	return e.episodes()
}

// someWrittenOnce lets most runs write some keys only once.
func (w *writer) someWrittenOnce() {
	if w.chance(50) {
		w.writeOnce(30)
	} else if float64(w.base.Workload.Rate) >= w.lessons.usualRate() {
		w.writeOnce(10)
	}
}

// swarm leaves some kinds out of the random faults, because faults hide the effects of others.
// Those during which a node may exit hide most. So only the first run and every third have them,
// but more often.
func (w *writer) swarm() {
	all := w.drawn
	exits := w.withoutExits()
	w.drawn = filter(w.drawn, func(nemesis.Kind) bool { return !w.chance(30) })
	if w.chance(33) || w.lessons.Turns[mixed].Due < firstRound {
		w.drawn = slices.Concat(w.drawn, exits, exits, exits)
	}
	if len(w.drawn) == 0 {
		w.drawn = all
	}
}

// episodes writes episodes, with time between them in which the cluster recovers. Sometimes it is
// the same episode again and again, because a race needs many attempts. After each, a write needs
// its victim. What it has left on a disk shows only at the next start, so some end with a crash.
func (w *writer) episodes() (all steps) {
	const most = 8
	// The other kinds of runs grow with the time-outs. Episodes would else get little of a slow
	// system's time. They also take at least as long as the start of their cluster.
	enough := min(max(16*w.beat, 10*time.Second), 25*time.Second)
	enough = max(enough, w.lessons.Startup)
	again, seed := w.chance(10), w.random.Uint64()
	var last *Recipe
	for i := 0; i < most && w.estimate(all) < enough; i++ {
		var one steps
		if again && last != nil {
			one = w.sameEpisode(last, seed)
		} else {
			seed = w.random.Uint64()
			one, last = w.nextEpisode(seed)
		}
		if one == nil {
			break
		}
		all = join(all, one, w.recovery(1), w.relyOnVictimOf(one, last))
		if w.can("kill") && w.chance(20) {
			e := &episode{writer: w, recipe: last.Name}
			all = join(all, e.crash(nemesis.All), w.recovery(1))
		}
	}
	return all
}

// nextEpisode writes the episode whose turn it is, with the random choices of a seed. It writes no
// steps if none applies.
func (w *writer) nextEpisode(seed uint64) (one steps, r *Recipe) {
	random := rand.New(rand.NewPCG(seed, 0))
	r, err := w.choose(Episode, func(r *Recipe) (err error) {
		one, err = w.episode(r, random)
		return err
	})
	w.noteBug(err)
	return one, r
}

// sameEpisode writes an episode again, which takes no turn.
func (w *writer) sameEpisode(r *Recipe, seed uint64) (one steps) {
	random := rand.New(rand.NewPCG(seed, 0))
	w.noteBug(redraw(r, func(r *Recipe) (err error) {
		one, err = w.episode(r, random)
		return err
	}))
	return one
}

func (w *writer) noteBug(err error) {
	if !errors.Is(err, ErrUnfit) {
		w.err = cmp.Or(w.err, err)
	}
}

// episode writes one episode. Some meet an idle system, which has no next write to repair a state,
// and some a busy one, whose windows and queues are full.
func (w *writer) episode(r *Recipe, random *rand.Rand) (steps, error) {
	defer func(ofRun *rand.Rand) { w.random = ofRun }(w.random)
	w.random = random
	e, named := w.newEpisode(w.selector()), w.named
	one, err := w.follow(r, e)
	if slow := w.beatOfCuts(); err == nil && slow > w.beat && silences(one) && w.chance(75) {
		defer func(usual time.Duration) { w.beat = usual }(w.beat)
		w.beat, w.named = slow, named
		return w.episode(r, random)
	}
	if err == nil {
		one = e.underOtherLoad(one)
		_, err = w.accept(one)
	}
	if err != nil {
		w.named = named
		return nil, err
	}
	return one, nil
}

func (e *episode) underOtherLoad(inner steps) steps {
	if e.needsClients(inner) || !e.can("load") || !e.chance(16) {
		return inner
	}
	if now := float64(e.base.Workload.Rate); 0 < now && now <= 300 && e.canRaiseLoad() && e.chance(50) {
		return e.atRate(e.lessons.burst(4*now), wait(e.beats(unnoticed)), inner) // inner may take no time
	}
	return e.atRate(0, wait(e.beats(unnoticed)), inner)
}

// needsClients reports whether steps have no effect or never end without the usual load.
func (w *writer) needsClients(list steps) (needs bool) {
	each(list, func(s *step) {
		_, onDisk := s.Fault.(nemesis.OnDisk)
		traits := kindOf(*s).Traits
		needs = needs || traits.Incidental || onDisk && traits.MayExit || s.Names(history.Clients) ||
			waitsForWrite(*s) || s.Until.Moment() != nil ||
			s.Until == nemesis.UntilLeaderChanged && w.base.Cluster.GuessLeader
	})
	return needs
}

func waitsForWrite(s step) bool {
	return s.Until == nemesis.UntilWritten || s.Until == nemesis.UntilRecovered
}
