// Package wallclock makes the wall clocks of other processes wrong, whatever program they run. The
// clock of the machine and those of all other processes stay right. So do monotonic clocks.
//
// On Linux, programs read the clock in the vDSO, a piece of code that the kernel maps into every
// process. Clocks makes the functions there jump to a hook, which changes their result. The hook
// also knows a deadline, and shows the right time after it. So no clock stays wrong for long
// without the program that made it wrong.
//
// The kernel keeps the right time, so it would misread a deadline that a program has computed from
// its wrong clock. Clocks traces the system calls of programs, and translates these deadlines. A
// caller that has started such a program itself needs AwaitExit and Paused.
//
// A program that asks the kernel with its own system call, past the vDSO, gets the right time. Time
// stamps that the kernel makes, such as those of files, are also right.
//
// The same holds for a timerfd or timer_create that was set before the jump, and waits of C code
// inside a Go program. A new process sees the right time for up to 20 ms. A wait for a time of day
// ends earlier or later when the clock jumps, which includes the end of the fault. Tracing costs
// about 50 µs for each system call.
package wallclock

import (
	"errors"
	"time"
)

const (
	// Deadline is how long a clock stays wrong without a call of Keep.
	Deadline = 2 * time.Second
	// Poll is how often Keep should be called while clocks are wrong. Until then, a program that has
	// just been started sees the right time.
	Poll = 20 * time.Millisecond
)

// WasRight is the text of the incident after Clocks.Lapsed.
const WasRight = "its wall clock was right for a while, although a fault was on: this machine is too busy"

// ErrSystem is the error on all other systems.
var ErrSystem = errors.New("the wall clocks of programs can only be changed on Linux with x86-64")
