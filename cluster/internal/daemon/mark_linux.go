package daemon

import (
	"bytes"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Adopt gives a new process the mark of a group. That fails only if the process has already ended,
// or if a hard limit forbids it. Its descendants are then known by their parents alone.
func Adopt(pid, group int) {
	_ = unix.Prlimit(pid, unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: Mark(group), Max: unix.RLIM_INFINITY}, nil)
}

// Belongs reports whether a process has the mark of a group. It reads /proc, because even root may
// lack the right to call prlimit on a process of another user.
func Belongs(pid, group int) bool {
	limits, _ := os.ReadFile(fmt.Sprintf("/proc/%d/limits", pid)) // it may have ended
	return bytes.Contains(limits, fmt.Append(nil, Mark(group)))
}
