package draw

import (
	"cmp"
	"time"

	"schism/nemesis"
)

// limitStrains ends each strain under which the system keeps a step waiting, and lets that step
// wait longer. No check blames a system for an outage under slow links or disks, so an election
// that is stuck for good would only make the run vacuous.
func (w *writer) limitStrains(list steps) {
	if w.base.LivenessLimits().Outage == 0 {
		return
	}
	each(list, func(s *step) {
		if !w.excusesOutage(*s) {
			return
		}
		ample := 2*(w.estimate(s.Meanwhile)+w.lessons.Startup) + max(5*time.Second, 5*w.beatOfCuts())
		limit := cmp.Or(s.AtMost, ample.Round(time.Second)) // a recipe may have its own
		ended := false
		each(s.Meanwhile, func(inner *step) {
			if ended = ended || inner.End == s.Name && s.Name != ""; needsService(*inner) && !ended {
				// The check allows twice the length of a fault for the nodes to try each other again.
				s.AtMost, inner.For = limit, max(inner.For, limit+max(w.patience(), limit*5/2))
			}
		})
	})
}

// excusesOutage reports whether a step is a strain that may keep a correct system from serving.
func (w *writer) excusesOutage(s step) bool {
	if load, ok := s.Fault.(*nemesis.Load); ok {
		return load.Rate == 0 || load.Rate > w.base.Workload.Rate
	}
	kind := kindOf(s)
	return kind.Form.Class == nemesis.StrainsLinks || kind.Form.Class == nemesis.StrainsNodes && !kind.Traits.MayExit
}

func needsService(s step) bool {
	return s.Until == nemesis.UntilWritten || s.Until == nemesis.UntilLeader || s.Until == nemesis.UntilLeaderChanged
}
