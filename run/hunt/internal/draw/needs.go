package draw

import (
	"schism/systems"
	"schism/workload"
)

// A need is something that a recipe asks of the system or the run, apart from kinds of faults.
type need struct {
	about string // completes "it needs"
	met   func(*writer) bool
}

// freeClients is a need that the hunt meets itself, with awaitingLeader.
const freeClients = "free-clients"

// needs has the needs by the names that recipes use.
var needs = map[string]need{
	"drift": {"a system that tolerates clocks with a wrong speed",
		func(w *writer) bool { return w.drift >= leastDrift }},
	"elections": {"a system that elects another leader when its leader fails",
		func(w *writer) bool { return w.elects }},
	"five-nodes": {"at least five nodes",
		func(w *writer) bool { return len(w.base.Nodes()) >= 5 }},
	"four-nodes": {"at least four nodes",
		func(w *writer) bool { return len(w.base.Nodes()) >= 4 }},
	freeClients: {"clients that do not all wait for a failed leader",
		func(*writer) bool { return true }},
	"known-leader": {"a system that says who leads",
		func(w *writer) bool { return w.Leads }},
	"maintenance": {"a system that offers maintenance",
		func(w *writer) bool { return w.can("maintain") }},
	"odd-nodes": {"an odd number of nodes, so that one side of each cut has a majority",
		func(w *writer) bool { return len(w.members())%2 == 1 }},
	"one-member": {"a system that works with a single member", func(w *writer) bool {
		_, fixed := w.base.Cluster.Options.(systems.FixedReplicas)
		return !fixed
	}},
	"retries": {"clients that send a request again within a few seconds", func(w *writer) bool {
		retry := w.base.Workload.Retry
		return retry != "" && retry != workload.RetryNone && w.attempt() <= enoughTime
	}},
	"short-timeouts": {"clients that give up before a failover is over, or as soon as they can", func(w *writer) bool {
		return w.base.Workload.Timeout <= max(w.beats(failover), w.lessons.shortTimeout())
	}},
	"three-nodes": {"at least three nodes",
		func(w *writer) bool { return len(w.base.Nodes()) >= FewestNodes }},
}
