package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/internal/wait"
)

// proc is one process of a node, from its start until it is reaped.
type proc struct {
	cmd    *exec.Cmd
	logged int64         // where its output begins in the node's log
	exited chan struct{} // closed when it is reaped; cmd.ProcessState says how it ended

	mu      sync.Mutex
	expects bool // the caller expects the process to end, and will report it
	killed  bool // all processes of the node have got SIGKILL
}

// stateOf translates the state letters of ps(1).
func stateOf(letter byte) cluster.State {
	switch letter {
	case 'T', 't':
		return cluster.Paused
	case 'Z', 'X', 'x':
		return cluster.Stopped
	}
	return cluster.Running
}

func (p *proc) pid() int { return p.cmd.Process.Pid }

func (p *proc) gone() bool { return wait.Over(p.exited) }

func (p *proc) state() (cluster.State, error) {
	state, err := processState(p.pid())
	if p.gone() { // checked after the query, because another process may have the id by now
		return cluster.Stopped, nil
	}
	return state, err
}

// expect says whether the caller expects the process to end, and will report it. If not, an exit is
// an incident. It returns false if the process has already ended.
func (p *proc) expect(end bool) (alive bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expects = end
	return !p.gone()
}

// reap waits until the process has ended, then runs then, and only afterwards marks the process as
// gone. It reports whether the end was unexpected.
func (p *proc) reap(then func()) (surprise bool) {
	wallclock.AwaitExit(p.pid())
	_ = p.cmd.Wait() // ProcessState says how it ended
	var others []int
	p.mu.Lock()
	if !p.killed {
		others, _ = p.killAll() // it may have left no process behind
	}
	p.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = awaitEnded(ctx, others) // a child that hangs must not hide the exit
	then()
	p.mu.Lock()
	defer p.mu.Unlock()
	close(p.exited)
	return !p.expects
}

// join starts a command in the group of the process. A kill either ends the command too, or
// prevents its start. Otherwise it would keep the node's disk busy, and talk to its next process.
func (p *proc) join(f forker, cmd *exec.Cmd) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.killed {
		return fmt.Errorf("the node is %s", cluster.Stopped)
	}
	return f.start(cmd, p.pid())
}

// signal sends a signal to all processes of the node.
func (p *proc) signal(s syscall.Signal) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gone() {
		return errors.New("it is not running")
	}
	_, err := p.signalAll(s)
	return err
}

// signalAll returns the node's other processes. Some leave its group, as those of PostgreSQL do,
// and only Linux lists these. No other process can get the ID of the group while it has members.
func (p *proc) signalAll(s syscall.Signal) (others []int, err error) {
	err = syscall.Kill(-p.pid(), s)
	for more := true; more; {
		more = false
		family, _ := (&wallclock.Family{Root: p.pid()}).List()
		for _, pid := range family {
			if pid == p.pid() || slices.Contains(others, pid) {
				continue
			}
			others = append(others, pid)
			// Until it stopped, it may have started another process.
			more = syscall.Kill(pid, s) == nil && s == syscall.SIGSTOP || more
		}
	}
	return others, err
}

// killAll stops the processes first, so that children keep their parents while they are listed.
func (p *proc) killAll() (others []int, err error) {
	p.killed = true
	others, _ = p.signalAll(syscall.SIGSTOP)
	for _, pid := range others {
		_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
	}
	return others, syscall.Kill(-p.pid(), syscall.SIGKILL)
}

// kill returns when the process is reaped, and all others of the node have ended too.
func (p *proc) kill(ctx context.Context) (err error) {
	var others []int
	p.mu.Lock()
	if p.expects = true; !p.killed {
		others, err = p.killAll()
	}
	p.mu.Unlock()
	// Without a process, it has ended by itself and is just being reaped.
	if err != nil && !errors.Is(err, syscall.ESRCH) && !p.gone() {
		return err
	}
	if !p.gone() {
		select {
		case <-p.exited:
		case <-ctx.Done():
			return fmt.Errorf("process %d did not end after SIGKILL: %w", p.pid(), ctx.Err())
		}
	}
	return awaitEnded(ctx, others)
}

// awaitEnded waits for children that were killed. They could hold locks that the next start needs.
func awaitEnded(ctx context.Context, children []int) error {
	for _, pid := range children {
		for holdsFiles(pid) {
			if ctx.Err() != nil {
				return fmt.Errorf("its child %d did not end after SIGKILL: %w", pid, ctx.Err())
			}
			time.Sleep(time.Millisecond)
		}
	}
	return nil
}

// holdsFiles reports whether a process has a thread that has not ended. One that looks like a
// zombie may still have others.
func holdsFiles(pid int) bool {
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	state, err := processState(pid)
	return len(threads) > 1 || err == nil && state != cluster.Stopped
}

// await polls until the operating system reports the wanted state.
func (p *proc) await(ctx context.Context, want cluster.State) error {
	for {
		got, err := p.state()
		if err != nil || got == want {
			return err
		}
		if got == cluster.Stopped {
			return fmt.Errorf("process %d has ended, but should be %s", p.pid(), want)
		}
		if !wait.For(ctx, time.Millisecond) {
			return fmt.Errorf("process %d is %s, but should be %s: %w", p.pid(), got, want, ctx.Err())
		}
	}
}
