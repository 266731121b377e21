// Package child has the settings for processes that must not outlive schism.
package child

import "syscall"

// OrphansDie reports whether the kernel kills such processes when schism dies.
const OrphansDie = true

// InGroup starts a process in this process group, or in a new one if group is 0.
func InGroup(group int) *syscall.SysProcAttr {
	// SIGKILL also ends a stopped process, in contrast to SIGTERM.
	return &syscall.SysProcAttr{Setpgid: true, Pgid: group, Pdeathsig: syscall.SIGKILL}
}
