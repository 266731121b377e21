package draw

import (
	"cmp"
	"time"

	"schism/nemesis"
)

// A cut or a pause makes a node silent. Unlike a kill, that closes no connection, so many systems
// notice it only after many beats.

func isSilence(s step) bool { return makesSilent(kindOf(s)) }

func makesSilent(kind nemesis.Kind) bool {
	return kind.Form.Class == nemesis.CutsLinks || deposes(kind) && !crashes(kind)
}

// tooEarly reports whether a kind of fault must wait for the run that times a cut. The limits that
// follow from a kill alone could make the usual failover after a cut a finding.
func (l Lessons) tooEarly(name string) bool {
	if known := l.Leader; l.Running[Failovers] == 0 || known.Failover == 0 || known.AfterCut > 0 || known.Missed != "" {
		return false
	}
	kind, _ := nemesis.Find(name)
	return makesSilent(kind)
}

// silences reports whether one of some steps makes a node silent.
func silences(list steps) (found bool) {
	each(list, func(s *step) { found = found || isSilence(*s) })
	return found
}

// beatOfCuts returns the beat for faults that make a node silent. It is the usual one, unless the
// system notices those much later.
func (w *writer) beatOfCuts() time.Duration {
	l := w.lessons.Leader
	if slow := min(cmp.Or(l.QuickestCut, l.AfterCut)/2, 10*time.Second); slow > w.beat*3/2 {
		return slow.Round(10 * time.Millisecond)
	}
	return w.beat
}

// prolongSilences lets each silence that is meant to outlast a failover do so. That is for themes:
// with beatOfCuts in all their steps, they would take most of a short hunt.
func (w *writer) prolongSilences(list steps) {
	prolong := func(s *step) {
		if s.For >= w.beats(failover) && s.Until == (nemesis.Condition{}) {
			s.For = max(s.For, w.beats(failover*float64(w.beatOfCuts())/float64(w.beat)))
		}
	}
	each(list, func(s *step) {
		if !isSilence(*s) {
			return
		}
		prolong(s)
		for i, inner := range s.Meanwhile {
			if inner.Fault == nil {
				prolong(&s.Meanwhile[i])
			}
		}
	})
}
