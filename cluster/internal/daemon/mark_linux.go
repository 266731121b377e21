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

// Group returns the group whose mark a process has, or 0.
func Group(pid int) int {
	var limit unix.Rlimit
	if unix.Prlimit(pid, unix.RLIMIT_LOCKS, nil, &limit) != nil { // even root may lack the right
		limits, _ := os.ReadFile(fmt.Sprintf("/proc/%d/limits", pid)) // it may have ended
		_, rest, _ := bytes.Cut(limits, []byte("Max file locks"))
		_, _ = fmt.Sscan(string(rest), &limit.Cur) // mostly it is "unlimited"
	}
	if group := limit.Cur - base; group < 1<<groupBits {
		return int(group)
	}
	return 0
}
