package draw

import (
	"cmp"
	"slices"
	"strings"

	"schism/history"
	"schism/nemesis"
)

const plainFaults = "plain-faults"

// plainFault is a kind of fault at one node or at all. Each has its own entry in Turns.
type plainFault struct {
	nemesis.Kind
	atOne bool
}

func (f plainFault) turn() string {
	if f.atOne {
		return f.Name + "/one"
	}
	return f.Name
}

// plainFaults strikes with the next kind of fault at the leader, and then at all nodes.
func (e *episode) plainFaults() (all steps) {
	e.forTheme()
	e.allowAll()
	faults := e.nextPlainFaults()
	if len(faults) == 0 {
		return e.lacks("each fault has had its turn")
	}
	if !e.lessons.Leader.Known && len(e.base.Nodes()) >= FewestNodes {
		e.guess()
	}
	e.writeOnce(30)
	for _, f := range faults {
		write := e.atAllNodes
		if f.atOne {
			write = e.atOneNode
		}
		all = join(all, e.firstAccepted(func() steps { return write(f.Kind) }))
	}
	return all
}

// nextPlainFaults returns the first faults that have not had their turn. A run has only one kind,
// so a bug that is easy to find hides no other. But if clusters start slowly, the mild kinds share
// their runs.
//
// The damage of a crash at one node often shows only when a write needs that node, and a crash of
// all nodes would hide it. So it has a run of its own. That waits until a failover is timed,
// because only then the check recovery makes writes depend on each node.
func (e *episode) nextPlainFaults() (next []plainFault) {
	kinds := filter(e.allowed, func(k nemesis.Kind) bool {
		return k.Form.Class != nemesis.Changes && k.Name != "load" && (e.drift >= leastDrift || !drifts(k)) &&
			e.owns(k.Name)
	})
	slices.SortStableFunc(kinds, func(a, b nemesis.Kind) int { return cmp.Compare(urgency(b), urgency(a)) })
	timed := e.lessons.Leader.Failover > 0 || e.lessons.Running[Failovers] == 0
	room := min(1+int(e.lessons.Startup/SlowStart), 4) // for kinds
	for _, k := range kinds {
		if len(next) > 0 && (room == 0 || !shareRun(k, next[0].Kind)) {
			continue
		}
		had, apart := len(next), crashes(k) && len(e.base.Nodes()) > 1
		if one := (plainFault{k, true}); (timed || !apart) && e.opens(one.turn()) {
			if next = append(next, one); apart {
				return next
			}
		}
		if all := (plainFault{k, false}); e.opens(all.turn()) {
			next = append(next, all)
		}
		if len(next) > had {
			room--
		}
	}
	return next
}

func shareRun(a, b nemesis.Kind) bool {
	mild := func(k nemesis.Kind) bool { return !crashes(k) && !k.Traits.MayExit }
	return mild(a) && mild(b) && a.Traits.Lingers == b.Traits.Lingers
}

// Unplayed returns those of a run's Opens whose plain faults the run has skipped, because an
// earlier one has ended it.
func (one Run) Unplayed(struck []history.FaultLife) (opens []string) {
	played := make(map[string]int)
	for _, f := range struck {
		played[f.F]++
	}
	for _, key := range one.Opens {
		turn, plain := strings.CutPrefix(key, plainFaults+"/")
		kind, _, _ := strings.Cut(turn, "/")
		if played[kind]--; plain && len(struck) > 0 && played[kind] < 0 {
			opens = append(opens, key)
		}
	}
	return opens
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
