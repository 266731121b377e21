package draw

import (
	"cmp"
	"slices"
	"strings"

	"schism/nemesis"
)

const plainFaults = "plain-faults"

// plainFaults strikes with the next kind of fault at the leader, and then at all nodes.
func (e *episode) plainFaults() (all steps) {
	e.forTheme()
	e.allowAll()
	kinds := filter(e.allowed, func(k nemesis.Kind) bool {
		return k.Form.Class != nemesis.Changes && k.Name != "load" && (e.drift >= leastDrift || !drifts(k))
	})
	slices.SortStableFunc(kinds, func(a, b nemesis.Kind) int { return cmp.Compare(urgency(b), urgency(a)) })
	if kinds = e.nextKinds(kinds); len(kinds) == 0 {
		return e.lacks("each fault has had its turn")
	}
	if !e.lessons.Leader.Known && len(e.base.Nodes()) >= FewestNodes {
		e.guess()
	}
	e.writeOnce(30)
	for _, k := range kinds {
		all = join(all, e.firstAccepted(func() steps { return e.atOneNode(k) }),
			e.firstAccepted(func() steps { return e.atAllNodes(k) }))
	}
	return all
}

// nextKinds returns the first kind that has not had its turn. A run has only one, so a bug that is
// easy to find hides no other. But if clusters start slowly, the mild kinds share their runs.
func (e *episode) nextKinds(kinds []nemesis.Kind) (next []nemesis.Kind) {
	most := min(1+int(e.lessons.Startup/SlowStart), 4)
	mild := func(k nemesis.Kind) bool { return !crashes(k) && !k.Traits.MayExit }
	for _, k := range kinds {
		fits := len(next) == 0 || mild(k) && mild(next[0]) && k.Traits.Lingers == next[0].Traits.Lingers
		if fits && len(next) < most && e.owns(k.Name) && e.opens(k.Name) {
			next = append(next, k)
		}
	}
	return next
}

// urgency puts crashes first. They need no knowledge of the time-outs, which the first runs have
// yet to measure.
func urgency(k nemesis.Kind) int {
	if crashes(k) {
		return 100 + k.Form.Weight
	}
	return k.Form.Weight
}

func crashes(k nemesis.Kind) bool {
	return k.Form.Class == nemesis.StopsNodes && !k.Traits.MayExit && slices.Contains(k.Effects(), "kill")
}

// firstAccepted draws steps until the run can have them. The system recovers after them.
func (e *episode) firstAccepted(write func() steps) steps {
	for range mostDraws {
		if one := write(); one != nil {
			if _, err := e.accept(one); err == nil {
				return join(one, e.recovery(1))
			}
		}
	}
	return nil
}

// atOneNode strikes the leader, if the run can aim at it. A failure stays until the others write,
// and then for the reads that may miss that write.
func (e *episode) atOneNode(k nemesis.Kind) steps {
	victim := e.leaderOr(nemesis.One, 100)
	if deposes(k) {
		return during(e.fault(isolating(k.Name), victim), e.takeover(), wait(e.beats(unnoticed)))
	}
	return e.plain(e.fault(formOf(k), victim))
}

// atAllNodes strikes all nodes or all links. A crash comes twice: the first one meets busy nodes,
// and the second the files that a start has just written.
func (e *episode) atAllNodes(k nemesis.Kind) steps {
	if crashes(k) {
		crash := func() step { return e.fault(formOf(k), nemesis.All) }
		return join(e.inBurst(crash()), e.recovery(unnoticed), lasting(crash(), crashTime))
	}
	everywhere := k
	everywhere.Form.Text = strings.NewReplacer("rest", "all", "random(1)", "all").Replace(k.Form.Text)
	all := e.plain(e.fault(formOf(everywhere), nemesis.All))
	if _, err := e.accept(all); err != nil { // a partition has sides
		return e.plain(e.fault(formOf(k), nemesis.One))
	}
	return all
}

func (e *episode) plain(fault step) steps {
	if kindOf(fault).Form.Class == nemesis.Maintains {
		return during(fault)
	}
	return lasting(fault, min(e.beats(failover), enoughTime))
}
