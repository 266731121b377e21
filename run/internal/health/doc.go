// Package health decides whether a system is back: before a run, between its faults, and at its
// end.
//
// It has three sources, from the weakest to the strongest:
//
//   - What the nodes say about themselves: the readiness check, and the observer's polls.
//   - What they serve, compared with what they served before the first fault. See service.go, and
//     probes.go for the requests that it sends itself at the end.
//   - Whether a write succeeds that needs the node. A dead replica may still forward and redirect,
//     so only this shows that it is back if the system does not report its position. See depend.go.
//
// # The end of a run
//
// A run always waits for each restarted node that has served none of the final reads. It also waits
// for a read and a write at any node, and for each node, if it has the check recovery or if the
// cluster was not ready for the final reads. It asks every two seconds, and less often as the wait
// grows. No client sends its load meanwhile. The writes are small, and the history has only their
// result.
//
// A node is not back in these cases:
//
//   - It fails the readiness check or the leader command, and no read through it succeeds.
//   - Its reads or writes fail, although all nodes served them side by side before the first fault.
//     So followers may refuse clients in a system where only the leader serves.
//   - It names no leader or another leader than the majority. A node that serves clients and never
//     names a leader is excused.
//   - No write succeeds that needs it.
//
// The cluster is not back if no node serves writes, or none serves reads, or none can read a
// register, counter, short list or queue that has had an acknowledged write. While such a key is
// unreadable, the run sends no write until its last round: that could wake the system up.
//
// That is a no-recovery only if all of these hold. Otherwise the run is unknown:
//
//   - The system had the time that docs/verdicts.md states. By default, ready: within is one
//     minute, and 30 s for etcd and the bundled store. At least half of that time was without load.
//     A run that a long outage has already made invalid waits a quarter of it, or as long as its
//     longest fault has lasted.
//   - If the machine's load is above its number of processors, the run waits longer in proportion,
//     but at most twice as long while the nodes answer promptly, or at least give their status.
//     Otherwise it gives up if the load is more than four times that number. The load does not
//     count while a tenth of the processors' time is idle. The processor time that the nodes which
//     fail have used counts in full, because they may cause the load.
//   - Every fault was proved to be over. The run had no incident and no damaged files. After a
//     wrong wall clock, a write has succeeded. After a command, a write has succeeded at least ten
//     seconds later.
//   - The errors are not those of the client program, and do not say that something is full.
//   - Clients may use every node. With writes-at, another node may have taken over.
//   - The nodes run, and schism reaches at least one of them, if only to be refused.
//   - For a node that was restarted: no node that was not restarted fails in the same way.
//
// # Writes that need a node
//
// The check recovery pauses all nodes but a bare majority until a write succeeds, and repeats that
// until each node was needed. On a correct system this takes milliseconds. A node is blamed only if
// a write succeeded with another majority, and failed whenever this node replaced one of its
// members. One of these writes may take as long as the system's slowest time-out. The run is
// unknown if the other majority then takes no write either, or if writes fail only while one
// node is paused (blame.go). If a write has waited for a paused node, that node must serve again
// before the next pause.
//
// A run skips this test after damage or a command, with limits on leaders or terms, with writes-at,
// and with several groups of three or more nodes under data-at.
package health
