package exec

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"schism/internal/child"
	"schism/internal/wait"
)

// process leads a process group of its own: an interrupt typed at the terminal must not reach it,
// and a kill must reach what it started.
type process struct {
	pid    int
	gone   chan struct{}      // closed when it has ended, with everything that it started
	status syscall.WaitStatus // from then on
}

// launcher starts a process with its standard files.
type launcher func(stdin, stdout, stderr *os.File) (*process, error)

// spawn returns a launcher of child processes.
func spawn(command Command, dir string, env []string) launcher {
	return func(stdin, stdout, stderr *os.File) (*process, error) {
		cmd := exec.Command(command[0], command[1:]...)
		cmd.Dir, cmd.Env, cmd.SysProcAttr = dir, env, child.InGroup(0)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, stdout, stderr
		p, started := &process{gone: make(chan struct{})}, make(chan error)
		go p.live(cmd, started)
		return p, <-started
	}
}

// live starts the process and waits for its end. On Linux the kernel kills a process when the
// thread that started it ends, so this thread must live as long, and no other goroutine may use it.
func (p *process) live(cmd *exec.Cmd, started chan<- error) {
	runtime.LockOSThread()
	if err := cmd.Start(); err != nil {
		started <- err
		return
	}
	p.pid = cmd.Process.Pid
	started <- nil
	_ = cmd.Wait() // ProcessState has the status
	p.bury(cmd.ProcessState.Sys().(syscall.WaitStatus))
}

// bury ends what the process has left behind.
func (p *process) bury(status syscall.WaitStatus) {
	p.status = status
	p.signal(syscall.SIGKILL)
	close(p.gone)
}

// signal reaches the process and what it started. An error means that none of them is left.
func (p *process) signal(s syscall.Signal) {
	if !p.ended() { // another process may have its number by now
		_ = syscall.Kill(-p.pid, s)
	}
}

func (p *process) ended() bool { return wait.Over(p.gone) }

// howEnded describes the status as the package os does.
func (p *process) howEnded() string {
	if p.status.Signaled() {
		return fmt.Sprint("signal: ", p.status.Signal())
	}
	return fmt.Sprint("exit status ", p.status.ExitStatus())
}
