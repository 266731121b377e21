// Package daemon recognizes the processes of a node that have left both its process group and their
// parent, as the server of pg_ctl does. Faults must reach them all the same.
//
// The mark is a value for RLIMIT_LOCKS, a limit that Linux has ignored since 2.4. Children inherit
// it, and it survives setsid, exec, a change of user and an empty environment. Other systems have
// no mark.
package daemon

import "math/rand/v2"

// groupBits are enough for any process ID.
const groupBits = 22

// base is random, so that no process of another program or another schism has one of our marks.
var base = 1<<61 | rand.Uint64N(1<<39)<<groupBits

// Mark returns the mark of a process group.
func Mark(group int) uint64 { return base + uint64(group) }
