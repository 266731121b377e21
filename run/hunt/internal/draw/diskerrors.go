package draw

import (
	"cmp"
	"slices"
	"strings"

	"schism/cluster"
	"schism/nemesis"
)

// aimAtCalls lets disk errors and hangs strike a call that the system makes for its clients. Some
// systems never fsync, and others write only to mapped files.
func (l Lessons) aimAtCalls(list steps) {
	other := map[string]string{cluster.CallWrite: cluster.CallFsync, cluster.CallFsync: cluster.CallWrite}
	misses := func(call, files string) bool { return files == "" && !l.often(call) && l.often(other[call]) }
	each(list, func(s *step) {
		switch f := s.Fault.(type) {
		case *nemesis.DiskError:
			if call := cmp.Or(f.Call, cluster.CallWrite); misses(call, f.Files) {
				f.Call, f.Partial = other[call], false
			}
		case *nemesis.DiskHang:
			if call := cmp.Or(f.Call, cluster.CallFsync); misses(call, f.Files) {
				f.Call = other[call]
			}
		}
	})
}

// waitsInVain reports whether a step waits for any write or fsync, although runs have shown that
// the system serves its clients without either. Other recipes aim at its rare calls.
func (l Lessons) waitsInVain(list steps) (found bool) {
	seen := slices.ContainsFunc(l.Moments, func(m Moment) bool { return m.Call != "" && m.Runs > 1 })
	if !seen || max(l.perRun(cluster.CallWrite), l.perRun(cluster.CallFsync)) >= leastCalls/2 {
		return false
	}
	each(list, func(s *step) {
		switch f := s.Fault.(type) {
		case *nemesis.DiskError:
			found = found || f.Files == "" && !f.Held
		case *nemesis.DiskHang:
			found = found || f.Files == "" && !f.Held
		}
	})
	return found
}

// leastCalls is more than the starts of nodes make of one kind of call in a run.
const leastCalls = 20

// often reports whether runs have shown a call more often than the starts of nodes explain. Those
// may write much, but a log that is written with calls has a write for each fsync.
func (l Lessons) often(call string) bool {
	return l.perRun(call) >= max(leastCalls, l.perRun(cluster.CallFsync)/5)
}

// perRun returns how often a run makes a steady call to the files that get it most.
func (l Lessons) perRun(call string) (most int) {
	for _, m := range l.steadyCalls() {
		if strings.HasPrefix(m.Call, call+" ") {
			most = max(most, m.perRun())
		}
	}
	return most
}

// steadyCalls returns the writes and fsyncs that runs mostly show even before their first fault. A
// snapshot may take more writes than the log, but a step would wait in vain for the next one.
func (l Lessons) steadyCalls() []Moment {
	calls, calmest := filter(l.Moments, func(m Moment) bool {
		name, _, _ := strings.Cut(m.Call, " ")
		return name == cluster.CallWrite || name == cluster.CallFsync
	}), 0
	for _, m := range calls {
		calmest = max(calmest, m.Calm)
	}
	return filter(calls, func(m Moment) bool { return 4*m.Calm >= calmest })
}

func (m Moment) perRun() int { return m.Count / max(1, m.Runs) }

// withRestarts restarts the nodes that have had a disk error, before the steps wait for them. A
// correct node may refuse to write until then, and the restart shows what the error has left on its
// disk. If only one node has had an error, a system with a failover owes a write before that.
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
