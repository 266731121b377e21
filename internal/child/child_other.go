//go:build !linux

package child

import "syscall"

// OrphansDie reports whether the kernel kills such processes when schism dies.
const OrphansDie = false

// InGroup starts a process in this process group, or in a new one if group is 0.
func InGroup(group int) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pgid: group}
}
