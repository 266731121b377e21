package wallclock

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// AwaitExit returns when a child of this program has exited, and leaves its status for Wait. Call
// it before Wait if the child's clock may become wrong: Wait mistakes a stop for the tracer for an
// exit.
func AwaitExit(pid int) {
	for {
		if e, err := nextEvent(unix.P_PID, pid, 0); err != nil || e.code != trapped {
			return
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// Paused reports whether a signal has stopped a process. The state in /proc does not show that for
// a process with a wrong clock: there, it is also "t" for a moment in each system call.
func Paused(pid int) bool {
	now, err := readThread(pid, pid)
	return err == nil && now.paused
}

// event is the siginfo_t of waitid(2).
type event struct {
	_      [2]int32
	code   int32
	_      [0]uintptr // aligns what follows
	pid    int32
	_      int32
	status int32
	_      [128]byte
}

// trapped is the code of an event that is no exit: a thread has stopped for its tracer.
const trapped = 4

// nextEvent waits for an exit or a stop, and does not consume it.
func nextEvent(kind, id, options int) (e event, err error) {
	for err = unix.EINTR; err == unix.EINTR; {
		err = unix.Waitid(kind, id, (*unix.Siginfo)(unsafe.Pointer(&e)), options|unix.WEXITED|unix.WNOWAIT, nil)
	}
	return e, err
}
