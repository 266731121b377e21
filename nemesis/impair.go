package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
)

// combine returns the joint effect of two impairments of the same link.
func combine(i, j cluster.Impairment) cluster.Impairment {
	sum := cluster.Impairment{
		Loss: 1 - (1-i.Loss)*(1-j.Loss), Rate: min(i.Rate, j.Rate), Delay: i.Delay + j.Delay, Jitter: i.Jitter + j.Jitter,
		Corrupt: 1 - (1-i.Corrupt)*(1-j.Corrupt), Hold: max(i.Hold, j.Hold), Reset: i.Reset || j.Reset,
	}
	if i.Rate == 0 || j.Rate == 0 {
		sum.Rate = max(i.Rate, j.Rate)
	}
	return sum
}

// impairments holds the strikes that impair links at the moment.
type impairments struct {
	mu      sync.Mutex
	strikes []*impairLinks
}

// impair adds a strike or removes it, and then applies the combination of all strikes to the links.
func (e *Env) impair(ctx context.Context, s *impairLinks, on bool) error {
	e.impairing.mu.Lock()
	defer e.impairing.mu.Unlock()
	e.impairing.strikes = slices.DeleteFunc(e.impairing.strikes, func(o *impairLinks) bool { return o == s })
	if on {
		e.impairing.strikes = append(e.impairing.strikes, s)
	}
	state := make(map[cluster.Link]cluster.Impairment)
	for _, o := range e.impairing.strikes {
		for _, l := range o.links {
			state[l] = combine(state[l], o.how)
		}
	}
	return e.Cluster.Impair(ctx, state)
}

// lateness returns how much later messages arrive over the links because of delays, not counting
// one strike.
func (e *Env) lateness(links []cluster.Link, but *impairLinks) time.Duration {
	e.impairing.mu.Lock()
	defer e.impairing.mu.Unlock()
	late := make(map[cluster.Link]time.Duration)
	for _, o := range e.impairing.strikes {
		for _, l := range o.links {
			if o != but {
				late[l] += o.how.Delay + o.how.Jitter
			}
		}
	}
	most := time.Duration(0)
	for _, l := range links {
		most = max(most, late[l])
	}
	return most
}

// unaffected returns those of the links that neither a cut nor another strike affects.
func (e *Env) unaffected(links []cluster.Link, but *impairLinks) []cluster.Link {
	e.impairing.mu.Lock()
	defer e.impairing.mu.Unlock()
	held := make(map[cluster.Link]bool)
	for _, o := range e.impairing.strikes {
		for _, l := range o.links {
			held[l] = held[l] || o != but
		}
	}
	return slices.DeleteFunc(e.cuts.free(links), func(l cluster.Link) bool { return held[l] })
}

// impairLinks is the strike of all faults that impair links.
type impairLinks struct {
	fault history.Fault
	links []cluster.Link
	how   cluster.Impairment
	load  cluster.Load
	// bites reports whether a link over which these messages arrived is as bad as it should be.
	bites  func(cluster.Arrivals) bool
	proved bool // by the last measurement
	// healed are the links that have carried the whole load since Undo.
	healed []cluster.Link
}

func (s *impairLinks) Describe() history.Fault { return s.fault }

// Before checks that the whole load arrives over every link: a link that was bad already would seem
// to prove the fault. Each link must do so once, and not all of them at the same time.
func (s *impairLinks) Before(ctx context.Context, e *Env) error {
	unproven := e.unaffected(s.links, s)
	if len(unproven) < len(s.links) {
		return errors.New("another fault already affects some of the links")
	}
	for began := clock.Now(ctx); ; {
		bad, came, err := s.notWhole(ctx, e, unproven)
		unproven = bad
		if err != nil || len(bad) == 0 {
			return err
		}
		if clock.Since(ctx, began) > beforeBound {
			return fmt.Errorf("some links do not work properly even before the fault: %s", came)
		}
	}
}

// beforeBound is how long a link gets to prove that it works properly. On a loaded machine,
// messages may be late.
const beforeBound = 5 * time.Second

func (s *impairLinks) Apply(ctx context.Context, e *Env) error { return e.impair(ctx, s, true) }

// Bites checks that each link is as bad as it should be. Once that is proved, it leaves out the
// links that a later fault has cut.
func (s *impairLinks) Bites(ctx context.Context, e *Env) (bool, string, error) {
	links := s.links
	if s.proved {
		links = e.cuts.free(links)
	}
	if len(links) == 0 {
		return true, "another fault has cut its links", nil
	}
	came, err := s.send(ctx, e, links)
	if err != nil {
		return false, "", err
	}
	bad := 0
	for _, l := range links {
		if s.bites(came[l]) {
			bad++
		}
	}
	s.proved = bad == len(links)
	return s.proved, fmt.Sprintf("%d of %d links impaired: %s", bad, len(links), s.arrivedText(came)), nil
}

func (s *impairLinks) Undo(ctx context.Context, e *Env) error { return e.impair(ctx, s, false) }

// Gone checks that the links are whole again, except those that another fault affects. As in
// Before, each link must show that once: a busy machine may never carry the load of all together.
func (s *impairLinks) Gone(ctx context.Context, e *Env) (bool, string, error) {
	sound := e.unaffected(s.links, s)
	unproven := exceptLinks(sound, s.healed)
	bad, came, err := s.notWhole(ctx, e, unproven)
	if err == nil {
		s.healed = append(s.healed, exceptLinks(unproven, bad)...)
	}
	return len(bad) == 0 && err == nil, fmt.Sprintf("%d of %d links measured: %s", len(sound), len(s.links), came), err
}

func exceptLinks(links, others []cluster.Link) []cluster.Link {
	return slices.DeleteFunc(slices.Clone(links), func(l cluster.Link) bool { return slices.Contains(others, l) })
}

// notWhole returns the links over which the load does not arrive whole and in time.
func (s *impairLinks) notWhole(
	ctx context.Context, e *Env, links []cluster.Link,
) (bad []cluster.Link, seen string, err error) {
	if len(links) == 0 {
		return nil, "other faults still affect them", nil
	}
	came, err := s.send(ctx, e, links)
	if err != nil {
		return nil, "", err
	}
	for _, l := range links {
		if a := came[l]; a.Messages < s.load.Messages || s.how.Delay > 0 && a.Fastest >= (s.how.Delay-s.how.Jitter)/2 {
			bad = append(bad, l)
		}
	}
	return bad, s.arrivedText(came), nil
}

// send sends the load, with more time if other faults delay it.
func (s *impairLinks) send(
	ctx context.Context, e *Env, links []cluster.Link,
) (map[cluster.Link]cluster.Arrivals, error) {
	load := s.load
	load.Wait += e.lateness(links, s)
	return e.Cluster.SendLoad(ctx, links, load)
}

// arrivedText says how much of the load arrived, from the worst link to the best: "22 to 38 of 64
// messages arrived". For a delay, it also says how long they took.
func (s *impairLinks) arrivedText(came map[cluster.Link]cluster.Arrivals) string {
	worst, best := s.load.Messages, 0
	fastest, slowest := s.load.Wait, time.Duration(0)
	for _, a := range came {
		worst, best = min(worst, a.Messages), max(best, a.Messages)
		if a.Messages > 0 {
			fastest, slowest = min(fastest, a.Fastest), max(slowest, a.Slowest)
		}
	}
	text := fmt.Sprintf("%d to %d of %d messages arrived", worst, best, s.load.Messages)
	if worst == best {
		text = fmt.Sprintf("%d of %d messages arrived", worst, s.load.Messages)
	}
	if s.how.Delay > 0 && best > 0 {
		text += fmt.Sprintf(" after %v to %v", fastest.Round(time.Millisecond), slowest.Round(time.Millisecond))
	}
	return text
}

// missProbability is the highest accepted probability that a lossy link shows no loss.
const missProbability = 1e-9

// enoughToLose returns how many messages are needed to show a loss of this share. It is also enough
// that, with the same certainty, not all of them are lost.
func enoughToLose(share float64) int {
	least := math.Log(missProbability) / math.Log(1-share)
	some := math.Log(missProbability) / math.Log(share)
	return int(math.Ceil(max(least, some)))
}
