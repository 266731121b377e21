// Package nemesis causes faults in a cluster: it cuts links, kills or pauses nodes, changes clocks.
// The name comes from Jepsen.
//
// # The parts
//
//   - A [Schedule] is a list of entries, each a sequence of steps. A [Step] causes a fault, waits
//     for a [Condition] or a [Moment], or sends an operation. See schedule.go.
//   - A [Fault] is what the scenario wrote, with selectors such as leader. [Kinds] lists all
//     faults, and most have a file of their own: pause.go is the simplest.
//   - A [Strike] is a fault whose nodes are chosen. It applies, measures and undoes its effect.
//   - The [Env] is what strikes act on: the cluster, the hooks of the run, the [Roster] of members,
//     and the ledgers in which overlapping faults count their holds (ledgers.go).
//   - The [Nemesis] carries out a schedule, and records it.
//
// # The path of a fault
//
//  1. scheduleyaml.go reads the step, and calls the Decode function of its [Kind]. Check reports
//     what is impossible in this cluster, before any run.
//  2. plan.go draws the times of the rounds from the seed.
//  3. [Nemesis.Run] plays all entries side by side, and round.go plays the steps of one entry in
//     turn. The waits between faults are in condition.go and watch.go.
//  4. Aim turns the selectors into nodes, with a [Picker] from selector.go.
//  5. The type life in nemesis.go calls the strike's methods: Before, Apply, Bites, then Bites
//     again when its time is over, Undo and Gone. It records the phases start, active, proof, end
//     and healed in the history.
//
// # Invariants
//
//   - No verdict rests on a fault that had no effect. A strike measures that its effect is absent
//     before, present during and gone after the fault: probes over every link prove a cut, and the
//     operating system proves a kill. A failed proof is an event in the history, not an error.
//   - If a step waits in vain, the rest of its sequence would test something else. So its remaining
//     faults are recorded as faults that did not strike.
//   - Every strike is undone, even if Apply failed or the run was interrupted. Undo has a time
//     limit of its own.
//   - Overlapping faults end separately: a link stays cut, and a node down, until the last fault
//     that holds it ends.
//   - Each step has its own random stream, so its choices do not depend on the timing of others.
//   - Faults last on the clock of the run, which pauses while schism stalls.
//
// If schism dies, the runtime ends the faults. The agent next to each container clears its rules
// when its input closes. On Kubernetes, the rules expire unless they are renewed. Child processes
// get the kernel's parent-death signal.
//
// # Changes of members
//
// A step waits for the proof of a change for 20 s, or for six election time-outs inside another
// fault, plus twice the time that the cluster needed to start. At the end of a run, two differences
// from the expected members are excused: the system may drop a member that was down or cut off, and
// a removed node may join again after a restart if nodes join without an add.
package nemesis
