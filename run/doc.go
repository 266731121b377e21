// Package run runs one scenario from start to verdict. It starts the cluster, runs clients and
// faults, heals the cluster, reads the state of every node, and judges the recorded history.
//
// # The parts
//
// The type run directs these. The first three share the scenario, the log and the cluster, which
// are in base.go.
//
//   - The clientPool (clientside.go) connects the clients of the workload, of the schedule and of
//     the final reads.
//   - The journal (journal.go, incident.go) owns the history, and records what no fault ordered.
//   - The restorer (restore.go) ends the faults that the nemesis could not undo.
//   - The observer (internal/observer) polls the nodes for their roles, and notices stalls.
//   - The monitor (internal/health) decides whether the system is back.
//   - The log (progress.go) and the view (view.go) tell the user what happens.
//
// # The path of a run
//
//  1. open chooses the runtime (runtime.go), and writes the completed scenario with its seed to the
//     run directory. A runtime that executes the whole run elsewhere takes over here (away.go).
//  2. start starts the nodes, and ready.go waits until they are ready. If the system reports its
//     leader, all nodes must follow one.
//  3. The clients connect. Only then does the history begin, with its clock at zero.
//  4. runWorkload runs clients and faults side by side. faultenv.go connects the nemesis to the
//     run. live.go reads the growing history, and reports anomalies that are already certain.
//  5. finish.go heals the cluster, makes the final reads (internal/final), and waits for a system
//     that is not back. If the system fails here, the run still gets a verdict.
//  6. check.go reads the history from disk, and judges it. After an anomaly, evidence.go copies the
//     nodes' data. The run removes the cluster, and writes result.json and report.html.
//
// # Invariants
//
//   - The verdict depends only on the files of the run. So [Check] judges them in the same way.
//   - Clients and faults write to one recorder: one monotonic clock, one file, one order. An
//     invocation takes its index before its first byte leaves, a completion after its last byte
//     has arrived.
//   - No client waits for the live checks, nor for the disk until 64 MiB of events are queued.
//   - A failure of schism and an interrupt are in the history, so no later check overlooks them.
//   - An interrupt stops the clients at once. Healing and judging do not depend on its context.
//
// # A disk that hangs
//
// The run directory may be on a disk that hangs for seconds, such as an NFS mount. The history and
// schism.log are buffered, so clients and faults continue. But nodes that are child processes write
// their logs there, and then hang too. So the run treats the hang as a stall: the schedule's clock
// pauses, which extends the faults. The history records the stall, and no check blames the system.
package run
