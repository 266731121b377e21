package netagent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/google/nftables"

	"schism/internal/wait"
)

// undoPod continues all processes of a pod, and removes the rules of its agent.
func undoPod(uid string) error {
	pids, err := inPod(uid)
	if err != nil || len(pids) == 0 {
		return err
	}
	for _, pid := range pids {
		if failed := syscall.Kill(pid, syscall.SIGCONT); !errors.Is(failed, syscall.ESRCH) {
			err = errors.Join(err, failed)
		}
	}
	namespace, opening := networkOf(pids, machineInit)
	if opening != nil {
		return errors.Join(err, opening)
	}
	defer namespace.Close()
	conn, opening := nftables.New(nftables.WithNetNSFd(int(namespace.Fd())))
	if opening != nil {
		return errors.Join(err, opening)
	}
	return errors.Join(err, removeTable(conn))
}

func keepRecord(path string) error {
	return os.WriteFile(path, []byte(strconv.Itoa(os.Getpid())), 0o600)
}

// endAgent kills the agent that wrote a record, if it still lives: it would renew its faults.
func endAgent(record, uid string) {
	text, _ := os.ReadFile(record)
	pid, err := strconv.Atoi(string(text))
	if err != nil {
		return
	}
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // the number may be another process's now
	if bytes.Contains(command, []byte("pod\x00agent\x00"+uid)) {
		_ = syscall.Kill(pid, syscall.SIGKILL) // an error means that it has just ended
	}
}

// Guard undoes the faults of agents that died, until ctx ends. Then it undoes those of all agents
// on this machine. It begins with those that it finds: their agents died with the guard before it.
func Guard(ctx context.Context, records string, log io.Writer) error {
	undo := func(untouched time.Duration) {
		entries, err := os.ReadDir(records)
		if errors.Is(err, fs.ErrNotExist) { // this is the first guard
			return
		}
		for _, entry := range entries {
			record := filepath.Join(records, entry.Name())
			about, gone := os.Stat(record)
			if gone != nil || time.Since(about.ModTime()) < untouched {
				continue
			}
			endAgent(record, entry.Name())
			if undoing := undoPod(entry.Name()); undoing != nil { // the next round tries again
				err = errors.Join(err, undoing)
				continue
			}
			fmt.Fprintf(log, "undid the faults on pod %s, whose agent died\n", entry.Name())
			err = errors.Join(err, os.Remove(record))
		}
		if err != nil {
			fmt.Fprintln(log, err)
		}
	}
	undo(0)
	if err := os.MkdirAll(records, 0o700); err != nil { // agents wait for this
		return err
	}
	for wait.For(ctx, tick) {
		undo(Lease)
	}
	undo(0)
	return nil
}

// guardTime is how long a guard may start later than an agent. The controller waits longer.
const guardTime = 15 * time.Second

// awaitGuard returns when a guard has made the folder of the records. A guard that began later
// would take the agent for a dead one.
func awaitGuard(ctx context.Context, records string) error {
	ctx, cancel := context.WithTimeout(ctx, guardTime)
	defer cancel()
	for {
		_, err := os.Stat(records)
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if !wait.For(ctx, 10*time.Millisecond) {
			return fmt.Errorf("the guard of its pod has not made %s: %w", records, ctx.Err())
		}
	}
}
