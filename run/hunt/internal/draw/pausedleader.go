package draw

import (
	"slices"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/workload"
)

// pausedLeader sends reads to a frozen leader after the others have overwritten the values. The
// leader finds them when it continues, perhaps before it learns that it no longer leads. Every
// second time, a partition keeps it from learning that.
func (e *episode) pausedLeader() (all steps) {
	e.registers()
	if !e.can("pause") || !e.readsEverywhere() {
		return nil
	}
	victims := e.replicas() // one of them is the leader
	if e.aims() {
		victims = slices.Repeat([]string{string(nemesis.Leader)}, 4)
	}
	e.propose("workload.keys", 1)
	e.propose("workload.timeout", e.lessons.shortTimeout()) // clients may hang at a node that forwards
	for i, victim := range victims {
		pause := e.strike("pause: %s", victim)
		// A new connection would need a handshake, and wait behind those of all other clients.
		var reads steps
		for _, connection := range []string{"a", "b", "c"} {
			early, late := readAll(nemesis.Selector(victim), time.Second), readAll(nodesOf(pause), 3*time.Second)
			early[0].Ask.Connection, late[0].Ask.Connection, late[0].Ask.Background = connection, connection, true
			all, reads = join(all, early), join(reads, late)
		}
		inner := join(e.takeover(), reads, wait(200*time.Millisecond))
		if e.can("partition") && i%2 == 0 {
			inner = during(e.fault(isolating("partition"), nodesOf(pause)), inner, end(pause), wait(e.beats(unnoticed)))
		}
		all = join(all, during(pause, inner), e.recovery(1))
	}
	return all
}

// readsEverywhere reports whether the replicas, and no other nodes, serve reads
// of registers or lists.
func (w *writer) readsEverywhere() bool {
	w.listsOrRegisters()
	readers := w.base.Layout().Founders(w.base.Readers()).Nodes
	return len(readers) > 1 && slices.Equal(readers, w.replicas()) && w.base.Workload.Mix.Read > 0
}

// takeover returns the steps in which the others replace a leader that has failed, and write.
func (w *writer) takeover() steps {
	if written := w.untilWritten(); w.elects && written != nil {
		return written
	}
	return wait(w.beats(failover + 1))
}

func readAll(at nemesis.Selector, timeout time.Duration) steps {
	once := string(workload.RetryNone)
	return steps{{Ask: &nemesis.Ask{F: history.Read, EveryKey: true, At: at, Retry: once, Timeout: timeout}}}
}
