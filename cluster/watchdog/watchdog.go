// Package watchdog kills the processes that schism started when schism itself dies.
package watchdog

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"syscall"

	"schism/cluster/internal/daemon"
)

// script reads lines "+ PID" and "- PID", which add and remove process groups. Its input ends when
// schism is gone, for whatever reason. Then it kills all groups that are left, and the processes
// with their marks. Its argument is the mark of the group 0.
const script = `
groups=
while read -r op pid; do
	case $op in
	+) groups="$groups $pid" ;;
	-) rest=
	   for g in $groups; do [ "$g" = "$pid" ] || rest="$rest $g"; done
	   groups=$rest ;;
	esac
done
for g in $groups; do
	kill -9 "-$g"
	for file in $(grep -ls "^Max file locks *$(($1 + g)) " /proc/[0-9]*/limits); do
		pid=${file#/proc/}
		kill -9 "${pid%/limits}"
	done
done 2>/dev/null
`

// Watchdog is a small shell that outlives schism, and then kills process groups. If the kernel
// kills orphans, the watchdog is still necessary, because the kernel kills only the processes that
// schism started, not their children. A nil Watchdog does nothing.
type Watchdog struct {
	cmd *exec.Cmd

	mu    sync.Mutex
	stdin io.WriteCloser
}

// New starts a watchdog.
func New() (*Watchdog, error) {
	cmd := exec.Command("/bin/sh", "-c", script, "watchdog", fmt.Sprint(daemon.Mark(0)))
	// In its own session it survives when schism's session ends.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the watchdog that kills other processes if this one dies: %w", err)
	}
	return &Watchdog{cmd: cmd, stdin: stdin}, nil
}

// Add puts a process group under watch.
func (w *Watchdog) Add(group int) error { return w.tell("+ %d\n", group) }

// Remove takes out a group that has ended: its number may be used again.
func (w *Watchdog) Remove(group int) error { return w.tell("- %d\n", group) }

func (w *Watchdog) tell(format string, group int) error {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, err := fmt.Fprintf(w.stdin, format, group); err != nil {
		return fmt.Errorf("the watchdog that kills other processes if this one dies has ended: %w", err)
	}
	return nil
}

// Close ends the watchdog. It kills the groups that are still under watch.
func (w *Watchdog) Close() error {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return errors.Join(w.stdin.Close(), w.cmd.Wait())
}
