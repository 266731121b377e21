package wallclock

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// stopTime limits how long a process may take to stop outside of the functions. Usually this takes
// a few milliseconds, but a thread must get the CPU to notice the signal.
const stopTime = 5 * time.Second

var errNotStopped = fmt.Errorf("it did not stop within %v", stopTime)

// whileStopped stops the process while do runs. It makes sure that no thread is at an instruction
// that the hook's jumps overwrite.
func (t *target) whileStopped(do func() error) error {
	deadline := time.Now().Add(stopTime)
	for {
		done, err := t.tryStopped(deadline, do)
		if done || err != nil {
			return err
		}
		if time.Now().After(deadline) {
			return errNotStopped
		}
		time.Sleep(100 * time.Microsecond) // lets the threads leave the functions
	}
}

func (t *target) tryStopped(deadline time.Time, do func() error) (done bool, err error) {
	if !Paused(t.pid) { // else something else has stopped it, and it stays so
		if err := syscall.Kill(t.pid, syscall.SIGSTOP); err != nil {
			return false, err
		}
		defer func() { err = errors.Join(err, syscall.Kill(t.pid, syscall.SIGCONT)) }()
	}
	threads, err := t.awaitStop(deadline)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(threads, t.inTheWay) {
		return false, nil
	}
	return true, do()
}

// thread is where a stopped thread will continue.
type thread struct{ id, stack, instruction uint64 }

// awaitStop waits until all threads are stopped.
func (t *target) awaitStop(deadline time.Time) ([]thread, error) {
	var before []thread
	for time.Now().Before(deadline) {
		now, stopped, err := t.threads()
		if err != nil {
			return nil, err
		}
		// A thread may have started another one before it stopped, so a second look must agree.
		if stopped && slices.Equal(before, now) {
			return now, nil
		}
		before = now
		if !stopped {
			time.Sleep(50 * time.Microsecond)
		}
	}
	return nil, errNotStopped
}

// threads reports whether all threads are stopped. A thread that waits in the kernel for a disk or
// for a child of vfork also counts: it stops before it returns to the program.
func (t *target) threads() (all []thread, stopped bool, err error) {
	folder := fmt.Sprintf("/proc/%d/task", t.pid)
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, false, err
	}
	for _, e := range entries {
		id, err := strconv.ParseUint(e.Name(), 10, 64)
		if err != nil {
			return nil, false, err
		}
		now, err := readStat(filepath.Join(folder, e.Name(), "stat"))
		if err != nil || now.ended() {
			continue
		}
		if !now.paused && now.state != 'D' {
			return nil, false, nil
		}
		call, err := os.ReadFile(filepath.Join(folder, e.Name(), "syscall"))
		if err != nil {
			return nil, false, err
		}
		// "running", or the system call with its arguments, the stack pointer, and the next instruction
		fields := strings.Fields(string(call))
		if len(fields) < 3 {
			return nil, false, nil
		}
		here := thread{id: id}
		for i, to := range []*uint64{&here.stack, &here.instruction} {
			if *to, err = strconv.ParseUint(fields[len(fields)-2+i], 0, 64); err != nil {
				return nil, false, fmt.Errorf("unexpected format of its system calls: %q", call)
			}
		}
		all = append(all, here)
	}
	return all, true, nil
}

// overwritten reports whether an instruction other than the first of a function is overwritten.
func (t *target) overwritten(instruction uint64) bool {
	for _, entry := range t.vdso.entries {
		begin := uint64(t.base) + uint64(entry)
		if instruction > begin && instruction < begin+jump {
			return true
		}
	}
	return false
}

// inTheWay reports whether a thread will continue at an overwritten instruction, now or after it
// has handled a signal. The kernel keeps the interrupted instruction on the stack, followed by the
// flags and the code segment.
func (t *target) inTheWay(at thread) bool {
	if t.overwritten(at.instruction) {
		return true
	}
	const page, depth, word, userCode = 4096, 4 * 4096, 8, 0x33
	var stack []byte
	for from := at.stack &^ (word - 1); from < at.stack+depth; from = (from + page) &^ (page - 1) {
		part := make([]byte, page-from%page)
		if _, err := t.memory.ReadAt(part, int64(from)); err != nil {
			break // the stack ends here
		}
		stack = append(stack, part...)
	}
	for ; len(stack) >= 3*word; stack = stack[word:] {
		if t.overwritten(binary.LittleEndian.Uint64(stack)) &&
			binary.LittleEndian.Uint16(stack[2*word:]) == userCode {
			return true
		}
	}
	return false
}
