package engine

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"schism/checker"
	"schism/checker/search"
	"schism/history"
)

// Key is everything that a history records about one key, as a model sees it.
type Key interface {
	// State returns the judgement so far. A model gets this method by embedding Judgement.
	State() *Judgement
	// Decide judges the key as far as this needs no search. A key that stays Unknown goes to
	// Porcupine, unless Decide sets Why because a search would be useless.
	Decide(context.Context)
	// Explain returns the anomalies of a judged key, at most one of each name. It may find more than
	// Decide, such as writes that the nodes have lost by the end.
	Explain(Budget) []*Finding
}

// Judgement is the state of the decision about one key. Its Problem holds the verdict and the
// Porcupine model. A model that Porcupine cannot check leaves Problem.Model empty.
type Judgement struct {
	search.Problem
	Name       string
	Operations int            // in the history, on this key
	Figures    map[string]int // counts for the result

	confirmed bool // Porcupine agreed
}

// State implements Key.
func (j *Judgement) State() *Judgement { return j }

// Budget bounds the search for the proof of a finding.
type Budget struct {
	Guard *search.Guard
	Time  time.Duration
}

// The default limits of a check.
const (
	DefaultTime   = 60 * time.Second
	DefaultMemory = 2 << 30
)

// explainTime is the time for explanations after the time of the check is over.
const explainTime = time.Second

// Check judges every key of a history. It returns within three seconds after its time or ctx
// ends.
// Keys that are undecided by then are Unknown. Noun is the kind of object: "register".
func Check(
	ctx context.Context, l checker.Limits, h *history.History, noun string, keys func(*history.History) []Key,
) checker.Check {
	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(l.Time, DefaultTime))
	defer cancel()
	guard := search.Watch(cmp.Or(l.Memory, DefaultMemory))
	defer guard.Close()
	decided := context.AfterFunc(ctx, guard.StopAll)
	early := checker.NewEarly(ctx)
	defer early.Close()

	all := keys(h)
	slices.SortFunc(all, func(a, b Key) int { return strings.Compare(a.State().Name, b.State().Name) })
	pool := &search.Pool{Jobs: l.Jobs, Guard: guard, Broken: func(one *search.Problem) {
		at := slices.IndexFunc(all, func(k Key) bool { return &k.State().Problem == one })
		early.Broken(fmt.Sprintf("the %s %s is not linearizable", noun, checker.ShowKey(all[at].State().Name)))
	}}
	decide(ctx, pool, all, !l.Once)
	decided() // keys decided by now are explained, even if the time is over
	check := checker.Check{Name: "linearizable", Figures: make(map[string]float64)}
	check.Anomalies = Explain(h, noun, all, guard, time.Now().Add(search.UntilEnd(ctx)+explainTime))

	verdicts := []checker.Verdict{checker.Valid} // of a history without keys
	end := time.Now().Add(longestTime)
	for i, k := range all {
		j := k.State()
		verdicts = append(verdicts, j.Verdict)
		one := checker.KeyCheck{Key: j.Name, Verdict: j.Verdict, Operations: j.Operations, Message: j.Why}
		if l.Longest && j.Verdict != checker.Valid {
			one.Longest = j.longest(time.Now().Add(time.Until(end) / time.Duration(len(all)-i)))
		}
		check.Keys = append(check.Keys, one)
		check.Figures["keys_"+j.Verdict.String()]++
		if j.confirmed {
			check.Figures["keys_confirmed_by_porcupine"]++
		}
		for name, n := range j.Figures {
			check.Figures[name] += float64(n)
		}
	}
	check.Verdict, check.Message = checker.Compose(verdicts...), sentence(noun, check.Keys)
	check.Figures["operations"], check.Figures["keys"] = float64(len(h.Operations)), float64(len(all))
	check.Figures["seconds"] = math.Round(time.Since(started).Seconds()*1e3) / 1e3
	return check
}

// longestTime is the time for the longest linearizable beginnings of all keys.
const longestTime = time.Second

// longest returns the longest linearizable beginning, as far as a search comes in the time.
func (j *Judgement) longest(until time.Time) *checker.Beginning {
	if j.Own == nil && j.NewOwn != nil {
		if j.Own = j.NewOwn(); j.Own != nil {
			j.Own.Continue(&search.Problem{Size: j.Size}, until)
		}
	}
	if j.Own == nil {
		return nil
	}
	return j.Own.Longest(until)
}

func decide(ctx context.Context, p *search.Pool, all []Key, confirmed bool) {
	search.Each(p, all, func(k Key) {
		if j := k.State(); ctx.Err() != nil {
			j.Why = cmp.Or(j.Why, "there was no time left to begin with this key")
		} else {
			k.Decide(ctx)
			p.Report(&j.Problem)
		}
	})
	var quick []*Judgement
	var rest []*search.Problem
	for _, k := range all {
		switch j := k.State(); {
		case j.Verdict != checker.Unknown:
			quick = append(quick, j)
		case j.Why == "":
			rest = append(rest, &j.Problem)
		}
	}
	p.Decide(ctx, rest)
	if confirmed {
		var unanswered atomic.Int64
		search.Each(p, quick, func(j *Judgement) { j.confirm(ctx, p.Guard, &unanswered) })
	}
}

// The limits for a second opinion from Porcupine: the size of the key, and the time. The verdict
// stands without it. The keys of one history are alike, so each key that gets no answer halves the
// time for the next.
const (
	confirmOps       = 5000
	confirmTime      = 250 * time.Millisecond
	leastConfirmTime = 5 * time.Millisecond
)

// confirm compares a verdict that needed no search with Porcupine's, where that is cheap. The two
// must never differ. If they do, one of them is wrong, and the key becomes Unknown.
func (j *Judgement) confirm(ctx context.Context, g *search.Guard, unanswered *atomic.Int64) {
	limit := min(max(confirmTime>>unanswered.Load(), leastConfirmTime), search.UntilEnd(ctx))
	if j.Model.Step == nil || j.Size > confirmOps || limit <= 0 {
		return
	}
	linearizable, ok, _ := g.Ask(ctx, j.Model, j.Beginning(j.Size), limit)
	if !ok {
		unanswered.Add(1)
		return
	}
	if j.confirmed = linearizable == (j.Verdict == checker.Valid); !j.confirmed {
		j.Why = fmt.Sprintf("the check without a search says %v and Porcupine says the opposite: one of them is wrong, "+
			"please report this history", j.Verdict)
		j.Verdict = checker.Unknown
	}
}

func sentence(noun string, keys []checker.KeyCheck) string {
	var invalid []string
	unknown := 0
	for _, k := range keys {
		switch k.Verdict {
		case checker.Invalid:
			invalid = append(invalid, checker.ShowKey(k.Key))
		case checker.Unknown:
			unknown++
		}
	}
	switch {
	case len(keys) == 0:
		return "The history has no operations on any key."
	case len(invalid) == 1:
		return fmt.Sprintf("1 key of %d is not linearizable: %s.", len(keys), invalid[0])
	case len(invalid) > 0:
		return fmt.Sprintf("%d keys of %d are not linearizable: %s.", len(invalid), len(keys), checker.ShowKeys(invalid))
	case unknown > 0:
		return checker.ShowUndecided(keys, "The others are linearizable")
	}
	return fmt.Sprintf("Every operation on %s fits one order that a single %s allows.",
		checker.ShowCount(len(keys), "key"), noun)
}
