package sequential

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// checkMisses judges each cas that failed without saying what it found. It may have seen the last
// value of its client again, unless it expected that one. Then it has seen a newer value, so there
// must be one, and the client cannot see the old one again.
//
// If only one value is possible, checkMisses returns a copy of ops in which the cas has found it.
// It does not try the combinations of several possible values.
func (r *register) checkMisses(ops []*history.Operation, sessions []edge) (inferred []*history.Operation) {
	const proof = "a cas that does not find the newest value of its client must have seen a newer value."
	older := make(map[*version][]*version)
	for _, e := range sessions {
		older[e.to] = append(older[e.to], e.from)
	}
	type place struct {
		*version                    // the newest one that the client must have seen
		by       *history.Operation // which showed that
	}
	type step struct {
		client history.Process
		from   *version
	}
	places, left := make(map[history.Process]place), make(map[step]*history.Operation)
	for i, o := range ops {
		at := cmp.Or(places[o.Process], place{version: r.versions[0]})
		saw, shown := checker.Shown(o)
		if miss := left[step{o.Process, r.byValue[history.Text(saw)]}]; shown && miss != nil {
			r.found.Add(checker.MonotonicReads, proof, func() string {
				return fmt.Sprintf("%s saw %s, although %s had no longer found it", engine.ShowAt(o), checker.ShowValue(saw),
					engine.ShowAt(miss))
			}, o, miss, at.by)
			return nil
		}
		if wrote, writes, _ := checker.Written(o); writes && o.Outcome == history.OK {
			saw, shown = wrote, true
		}
		if v := r.byValue[history.Text(saw)]; shown && (v != at.version || at.by == nil) {
			places[o.Process] = place{v, o}
		}
		expected, missed := checker.Missed(o)
		if !missed || r.byValue[history.Text(expected)] != at.version {
			continue
		}
		left[step{o.Process, at.version}] = o
		switch next, only := r.successor(at.version, o.Return, older); {
		case next == nil:
			name := checker.MonotonicReads
			if at.by == nil {
				name = checker.DirtyRead
			} else if at.by == at.write {
				name = checker.ReadYourWrites
			}
			r.found.Add(name, proof, func() string {
				return fmt.Sprintf("%s did not find %s, although that was the newest value of this client, and no write of a "+
					"newer value had begun", engine.ShowAt(o), checker.ShowValue(expected))
			}, o, at.by)
			return nil
		case only:
			if inferred == nil {
				inferred = slices.Clone(ops)
			}
			cas := *o
			cas.Rare = &history.Rare{Found: history.Value(history.Text(next.value))}
			inferred[i], places[o.Process] = &cas, place{next, o}
		}
	}
	return inferred
}

// farBack limits how many versions successor tries once it has found one.
const farBack = 64

// successor returns a version that can come right after v, and whose write began before an event,
// or nil. only says that there is no other one.
func (r *register) successor(v *version, event int64, older map[*version][]*version) (next *version, only bool) {
	if v.next != nil && v.next.since < event {
		return v.next, true
	}
	if v.next != nil {
		return nil, true
	}
	// The walk back from v ends at versions that real time puts before it anyway.
	before, since := map[*version]bool{v: true}, v.since
	for walk := []*version{v}; len(walk) > 0; walk = walk[1:] {
		since = max(since, walk[0].since)
		for _, u := range append(slices.Clip(older[walk[0]]), walk[0].after) {
			if u != nil && !before[u] && u.until > v.since {
				before[u], walk = true, append(walk, u)
			}
		}
	}
	begun := sort.Search(len(r.versions), func(i int) bool { return r.versions[i].since > event })
	for i, w := range slices.Backward(r.versions[:begun]) {
		if next != nil && begun-i > farBack {
			return next, false
		}
		if before[w] || w.until < since {
			continue
		}
		expected, _, _ := history.SplitPair(w.write.Input)
		switch {
		case w.write.F == history.CAS && r.byValue[history.Text(expected)] != v:
		case next != nil:
			return next, false
		default:
			next = w
		}
	}
	return next, true
}
