package draw

import (
	"slices"

	"schism/nemesis"
)

// A correct node may refuse to write from a disk error until its restart. A run that waited for
// such a node could prove nothing. So it restarts the node first, which also shows what the error
// has left on its disk.

// withRestarts returns the steps with those restarts. If only one node has had an error, a system
// with a failover owes a write before that.
func (e *episode) withRestarts(list steps) (all steps) {
	if !e.can("kill") {
		return list
	}
	var erring steps
	restart := func() {
		for _, s := range erring {
			e.recipe = recipeOf(s)
			all = join(all, lasting(e.strike("kill: %s", nodesOf(s)), crashTime))
		}
		erring = nil
	}
	for _, s := range list {
		spared := len(erring) == 1 && isOfOneNode(erring[0]) && e.base.Timeouts.Failover > 0
		owed := spared && s.Until == nemesis.UntilWritten
		if len(erring) > 0 && !owed && waitsForSystem(s) {
			if restart(); s.Until != nemesis.UntilWritten {
				all = join(all, e.untilWritten())
			}
		}
		all = append(all, s)
		each(steps{s}, func(s *step) {
			if _, errs := s.Fault.(*nemesis.DiskError); errs {
				erring = append(erring, *s)
			} else if crashes(kindOf(*s)) {
				erring = slices.DeleteFunc(erring, func(of step) bool { return s.Names(nemesis.All, nodesOf(of)) })
			}
		})
	}
	restart()
	return all
}

func isOfOneNode(s step) bool {
	return len(s.Selectors()) == 1 && s.Names(nemesis.Leader, nemesis.One, nemesis.OneFollower)
}

// waitsForSystem reports whether a step, or one inside it, waits for a write or an election.
func waitsForSystem(outer step) (waits bool) {
	each(steps{outer}, func(s *step) {
		waits = waits || waitsForWrite(*s) || s.Until == nemesis.UntilLeader || s.Until == nemesis.UntilLeaderChanged
	})
	return waits
}
