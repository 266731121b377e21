package process

import (
	"cmp"
	"os/exec"
	"runtime"

	"schism/cluster/internal/daemon"
	"schism/internal/child"
	"schism/internal/timerslack"
)

// forker starts processes from a single thread that lives as long as they do. On Linux, a child is
// killed when the thread that forked it ends, even if the process of that thread lives on. Go may
// end any thread that no goroutine holds.
type forker chan func()

func newForker() forker {
	f := make(forker)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with this goroutine
		timerslack.OfThread()
		for job := range f {
			job()
		}
	}()
	return f
}

// start starts a process in the given process group, or in a new one if group is 0. With its own
// group, a node does not get an interrupt that is typed at schism's terminal, and a kill also
// reaches the node's children.
func (f forker) start(cmd *exec.Cmd, group int) error {
	started := make(chan error)
	f <- func() {
		cmd.SysProcAttr = child.InGroup(group)
		err := cmd.Start()
		if err == nil {
			daemon.Adopt(cmd.Process.Pid, cmp.Or(group, cmd.Process.Pid))
		}
		started <- err
	}
	return <-started
}

// close ends the thread. On Linux this kills every child that still runs.
func (f forker) close() { close(f) }
