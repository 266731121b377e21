package draw

import (
	"path"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/nemesis"
)

// Most logs begin a new file after 4 to 64 MB, which other runs seldom write. That code must
// save the old file, survive an empty new one, and later cut the log across both.

// fullFiles strikes each time a node begins the next file of its log.
func (e *episode) fullFiles() steps {
	return e.fillingLog(fullLog.emptyFile, fullLog.refusedFile, fullLog.oldFiles, fullLog.unsavedEnd)
}

// acrossFiles makes a deposed leader drop the last file of its log, and the end of the one before.
func (e *episode) acrossFiles() steps {
	return e.fillingLog(fullLog.shortenedFile, fullLog.droppedFile)
}

// fillingLog lets the clients write large values, and joins the rounds that the run can have.
func (e *episode) fillingLog(rounds ...func(fullLog) steps) (all steps) {
	e.allowAll()
	log := fullLog{e, e.lessons.logFolder()}
	if log.files == "" {
		return e.lacks("no run has shown a log in numbered files")
	}
	e.registers()
	e.propose("workload.rate", perSecond(min(2*e.lessons.usualRate(), 60)*e.refusalFactor()))
	e.propose("workload.clients", e.mostClients())
	e.try("workload.write-once=5%") // the other keys are overwritten, so snapshots stay small
	// A larger value would often end its batch.
	if e.pad(256 << 10); e.base.Workload.LargestValue == 0 {
		return e.lacks("it needs registers with large values")
	}
	for _, round := range rounds {
		if one := round(log); one != nil {
			all = join(all, one, e.recovery(unnoticed))
		}
	}
	return all
}

// logFolder returns a pattern for the files beside the busiest one that has a number in its name,
// or "". Some systems prepare the next file under another name.
func (l Lessons) logFolder() string {
	for _, call := range l.busyCalls() {
		_, files, _ := strings.Cut(call, " ")
		if folder, name := path.Split(files); strings.Contains(name, "*") {
			return folder + "*"
		}
	}
	return ""
}

// fullLog writes the rounds of these recipes. A round has no steps if the run lacks its faults.
type fullLog struct {
	*episode
	files string
}

// await returns a step that waits for a call to the files of the log.
func (l fullLog) await(c diskCall, at nemesis.Selector, within time.Duration) step {
	m := c.at(at)
	m.Files, m.Hit = l.files, 1 // such a wait takes no turn from at-moments
	return step{Until: nemesis.UntilMoment(m), For: within, Name: l.newName()}
}

// fills reports whether the system takes a higher load, at which it writes about 4 MB a second.
func (l fullLog) fills() bool { return l.canRaiseLoad() && !l.lessons.lowCapacity() }

// filling returns a step that raises the load, or one without a fault.
func (l fullLog) filling() step {
	if !l.fills() {
		return step{}
	}
	return l.strike("load: %.0f/s", 3*float64(l.base.Workload.Rate))
}

// nextFile returns a step that waits until a node creates a file. A slow system would need minutes
// for a large one, so the step only waits for a small one there.
func (l fullLog) nextFile(after bool, at nemesis.Selector) step {
	within := 10 * time.Second
	if l.fills() {
		within *= 3
	}
	return l.await(diskCall{after, cluster.CallCreate}, at, within)
}

// under is during for a step that may have no fault.
func under(fault step, inner ...steps) steps {
	if fault.Fault == nil {
		return join(inner...)
	}
	return during(fault, inner...)
}

// kill kills the nodes of an earlier step, which start again at once.
func (l fullLog) kill(of step) steps { return lasting(l.strike("kill: %s", nodesOf(of)), crashTime) }

// emptyFile kills a node whose newest file has no content yet.
func (l fullLog) emptyFile() steps {
	if !l.can("kill") {
		return nil
	}
	created := l.nextFile(true, nemesis.All)
	return under(l.filling(), steps{created}, l.kill(created))
}

// refusedFile lets a node fail to create the next file.
func (l fullLog) refusedFile() steps {
	if !l.can("disk-error", "kill") {
		return nil
	}
	creating := l.nextFile(false, nemesis.All)
	refusal := l.strike("disk-error: {at: %s, held: true}", nodesOf(creating))
	return under(l.filling(), steps{creating}, lasting(refusal, l.beat))
}

// oldFiles kills a node whose compaction has removed the first of several files. As in compaction,
// the second snapshot may be the one that lets it do so.
func (l fullLog) oldFiles() steps {
	if !l.can("maintain", "kill") {
		return nil
	}
	return join(l.compacting(), l.recovery(unnoticed), l.compacting())
}

func (l fullLog) compacting() steps {
	removed := l.await(diskCall{true, cluster.CallUnlink}, nemesis.All, usualWait)
	return during(l.strike("maintain: {at: all}"), steps{removed}, l.kill(removed))
}

// unsavedEnd cuts the power soon after the nodes have begun a file. Slow fsyncs make batches, so
// one batch ends in the new file, and its fsync may leave out the old one.
func (l fullLog) unsavedEnd() steps {
	if !l.can("slow-disk", "power-loss") {
		return nil
	}
	return during(l.strike("slow-disk: {at: all, by: 50ms}"),
		under(l.filling(), steps{l.nextFile(true, nemesis.All)}, wait(time.Second), l.hardestCrash(nemesis.All)))
}

// shortenedFile kills the deposed leader when it has cut the older file. A system that never
// truncates its log replaces that file by a shorter copy.
func (l fullLog) shortenedFile() steps {
	truncate := cluster.CallTruncate + " " + strings.TrimSuffix(l.files, "*")
	if slices.ContainsFunc(l.lessons.Moments, func(m Moment) bool { return strings.HasPrefix(m.Call, truncate) }) {
		return l.wrongEnd(cluster.CallTruncate)
	}
	return l.wrongEnd(cluster.CallRename)
}

// droppedFile kills it when it has removed the newer file.
func (l fullLog) droppedFile() steps { return l.wrongEnd(cluster.CallUnlink) }

// wrongEnd cuts off a leader that has begun a file before its followers, and kills it after a call
// that it makes when it is back.
func (l fullLog) wrongEnd(call string) steps {
	if !l.can("delay", "partition", "kill") {
		return nil
	}
	slow, load := l.strike("delay: {by: %v, links: leader->rest}", l.lag(unnoticed/2)), l.filling()
	cut, calm := l.strike("partition: [leader, rest]"), end(slow)
	if load.Fault != nil {
		calm = join(end(load), calm)
	}
	within := max(l.beats(failover), l.lessons.Pace.Recovery.Round(time.Second)) + usualWait
	back := l.await(diskCall{true, call}, nodesOf(cut), within)
	cut.AtOnce, back.End = true, cut.Name
	return during(slow, under(load, steps{l.nextFile(true, nemesis.Leader)},
		during(cut, calm, l.untilReplaced(), l.takeover(), steps{back}, l.kill(cut))))
}
