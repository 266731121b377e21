// Package history records and reads what happened in a run. Every operation and every fault is an
// Event, in one append-only file. The verdict depends on this file alone.
//
// Clients and faults only write to it, and checkers only read it, so neither side depends on the
// other.
//
// docs/format.md describes the file and the events of clients. The rest of format 1 follows.
//
// # The header
//
// layout is there if the nodes have different jobs, or if faults name services. Its spares are
// nodes that are not members at the start. tested lists what the nodes ran.
//
//	"layout":{"clients_at":["p1"],"data_at":[["db1","db2","db3"]],"services":["etcd"]}
//	"tested":[{"nodes":["n1"],"name":"etcd","digest":"sha256:…","version":"…"}]
//
// # Events of faults
//
// The events of one fault share an id, and have a phase:
//
//   - start: the nodes that it hits, its effects, and step, its place in the schedule. 2.1.3 is the
//     third step in the first round of the second entry. After a wait for a disk call, file names
//     the file of that call.
//   - active: it is in place.
//   - proof: bit says whether it had a measurable effect, and proof how that was measured. If it
//     had none, a code may say why. From then on, met has the files of the calls that it has made
//     fail or hang.
//   - end: schism undoes it.
//   - healed: bit says whether it is provably gone.
//
// cut has the links that a fault cuts, as pairs of sender and receiver, and groups the sides of a
// partition. Both can name services, and "clients". The field clients has the nodes whose links
// with the clients are cut or delayed.
//
// effects lists the nodes by what happens to them: {"down":["n1"],"power-lost":["n1"]}. Older
// histories lack it, and the reader derives it from the kind of the fault.
//
//   - down, paused: the node is killed or frozen, and does not run while the fault lasts.
//   - restarted, crashed: it is restarted, or exits at a failpoint, while the fault lasts.
//   - power-lost: it loses what it had not fsynced: everything, or a part in a torn power loss.
//   - disk-error: a few calls to its disk fail. It restarts only if it exits.
//   - disk-failed, disk-slow: its disk is full or returns errors, or its fsync takes longer.
//   - damaged: it has damaged files, even after the fault.
//   - clock-wrong: its clock has a wrong time or rate.
//   - commanded, maintained: it runs a command of the scenario, or is asked for maintenance.
//   - joined, left: it is being added or removed. The events "members" have the outcome.
//
// # Other events of the nemesis
//
//   - incident is something that no schedule ordered. A run with one is unknown at best. With the
//     value "not-recovered", a node runs but does not serve; without a node, that holds for the
//     whole cluster. That can be a no-recovery, and so can "not-back" in older histories.
//     "no-service" means that the cause may be outside the system. With "wrong-members", the node
//     lists other members than the cluster has. With "stuck-change", the system keeps refusing a
//     removal.
//   - members has the members from then on: {"nodes":["n1","n2"],"unsure":["n4"],"removed":["n3"]}.
//     Unsure nodes are being added or removed, and may belong to the cluster or not.
//   - upgraded has what its node now runs, as in tested, with the name of the upgrade.
//   - interrupted says in its error when a user or a signal ended the run. Such a run is vacuous at
//     best.
//   - halted says when and why schism itself ended the run early: at an anomaly, or because no
//     majority of the nodes was left. The remaining faults then do not count as missing, but a
//     halted run without an anomaly is vacuous at best.
//   - noticed has in its error the name of an anomaly that the checks during the run have seen for
//     the first time, and after which the run went on. No verdict rests on it.
//   - announced is a failpoint that fired. Its value is what the node reported before the failpoint
//     acted: failpoint, action, key, index, term, peer, hit, and durable, which says whether the
//     entry was on that node's disk.
//   - holders says which nodes had the entry of an operation on disk:
//     {"name":"e","nodes":["n1","n3"]}.
//   - awaited ends a wait for a log line or a disk call at its node: {"until":"{before:
//     fsync}","saw":"before the fsync of wal at n2"}. Without saw, an optional moment did not come.
//   - exited is a node that exited, although no fault had ordered it: the status, the signal that
//     ended it, and its last log lines, words. no_memory says that the machine killed processes for
//     lack of memory during the run. excuse names another possible cause that the runtime knows,
//     such as a liveness probe. expected says why a correct node may exit then. Exits before the
//     start of the clients stand first in the history.
//   - refused is a node that did not start from a log which the schedule had damaged: node, file,
//     the offset of the damaged record, and what the node said. With upgrade, it has refused that
//     upgrade instead.
//
// # Events of the observer
//
//   - role appears when a node's role changes, and with every answer while two nodes claim the same
//     term.
//   - stall says that its node did not answer for a time that ends with this event:
//     {"for":310000000}, in nanoseconds. Without a node, schism itself got no CPU time, or error
//     says what hung instead.
//   - not-shown lists the nodes that were not shown to hold new writes.
//   - final-looks is the last event for a system whose nodes do not expose their state. keys is the
//     number of keys that clients used, and read is how many of them they read again at the end. A
//     run that did not read all of them is vacuous at best.
//   - behind is a node that had not caught up with the leader 30 s after the last fault, or that
//     had applied nothing for 20 s while clients ran. If the event proves that the node is broken,
//     it is a stuck-follower. If not, the run is unknown. applied and committed are the log indexes
//     of the node and of its leader. ahead counts the nodes that had applied more, if it fell
//     behind while clients ran. follows and reached say whether it follows that leader, and whether
//     messages between them arrived. still is how many nanoseconds it applied nothing, and answers
//     how often it answered in that time.
//
// # Mistakes in a file
//
// These are errors: an event without index, time or process, or without a value that its operation
// needs; a field that appears twice, or differs from one of ours only in its case; an object as a
// value, except in banks; and a key that is not valid UTF-8, such as "\ud800". Values are equal if
// they have the same spelling, apart from white space and unnecessary escapes.
package history
