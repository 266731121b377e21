package draw

import (
	"cmp"
	"slices"
	"strings"

	"schism/history"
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
	alone := e.dueAtOneNode(kinds)
	if len(alone) == 0 {
		if kinds = e.nextKinds(kinds); len(kinds) == 0 {
			return e.lacks("each fault has had its turn")
		}
	}
	if !e.lessons.Leader.Known && len(e.base.Nodes()) >= FewestNodes {
		e.guess()
	}
	e.writeOnce(30)
	if len(alone) > 0 {
		return e.firstAccepted(func() steps { return e.atOneNode(alone[0]) })
	}
	for _, k := range kinds {
		if !e.lessons.Turns.onlyAtAll(k.Name, e.base.Nodes()) {
			all = join(all, e.firstAccepted(func() steps { return e.atOneNode(k) }))
		}
		all = join(all, e.firstAccepted(func() steps { return e.atAllNodes(k) }))
	}
	return all
}

// ofOneNode ends the entry in Turns for a kind that has struck one node in a run without all nodes.
const ofOneNode = "/one"

// onlyAtAll reports whether the turn of a kind leaves out the fault at one node.
func (turns Turns) onlyAtAll(kind string, nodes []string) bool {
	_, done := turns[plainFaults+"/"+kind+ofOneNode]
	return done || strikesApart(kind, nodes)
}

// The damage of a power loss at one node often shows only when a write needs that node, and the
// damage at all nodes would hide it. So it has a run of its own. That waits until a failover is
// timed, because only then the check recovery makes writes depend on each node.

func strikesApart(kind string, nodes []string) bool { return kind == "power-loss" && len(nodes) > 1 }

// dueAtOneNode returns such a kind if its run comes now.
func (e *episode) dueAtOneNode(kinds []nemesis.Kind) []nemesis.Kind {
	return filter(kinds, func(k nemesis.Kind) bool {
		return strikesApart(k.Name, e.base.Nodes()) && e.lessons.Running[Failovers] == 0 && e.owns(k.Name) &&
			e.opens(k.Name+ofOneNode)
	})
}

// Unplayed returns those of a run's Opens whose plain faults the run has skipped, because an
// earlier one has ended it. A kind that has already struck one node will only strike all.
func (turns Turns) Unplayed(one Run, struck []history.FaultLife) (opens []string) {
	for _, key := range one.Opens {
		kind, plain := strings.CutPrefix(key, plainFaults+"/")
		if !plain || len(struck) == 0 {
			continue
		}
		planned, played := 0, len(filter(struck, func(f history.FaultLife) bool { return f.F == kind }))
		one.Nemesis.Each(func(s *step) {
			if kindOf(*s).Name == kind {
				planned++
			}
		})
		if played == 1 && planned > 1 && !turns.onlyAtAll(kind, one.Nodes()) {
			turns[key+ofOneNode], played = Turn{}, 0
		}
		if played == 0 && planned > 0 {
			opens = append(opens, key)
		}
	}
	return opens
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
