package wallclock

import (
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"regexp"
	"time"

	"golang.org/x/sys/unix"
)

// inGo reports whether a process runs a Go program. Go waits only for durations, so these programs
// are not traced, which would make their system calls slower.
func inGo(pid int) bool {
	program, err := elf.Open(fmt.Sprintf("/proc/%d/exe", pid))
	if err != nil {
		return false
	}
	defer program.Close()
	return program.Section(".go.buildinfo") != nil
}

// timespec is a time as the kernel takes it.
type timespec struct{ Seconds, Nanoseconds int64 }

// shiftedWait is a system call with a deadline on the wall clock. The program has computed the
// deadline from its wrong clock, and the kernel compares it with the right one. So the kernel gets
// a translated copy. The original may be read-only, or shared with other threads.
type shiftedWait struct {
	argument int    // which argument points to the deadline
	original uint64 // the program's value of that argument
}

func arguments(r *unix.PtraceRegs) [6]*uint64 {
	return [6]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9}
}

// Values of the result register that only a tracer sees.
const (
	notBegun      = -int64(unix.ENOSYS)
	beginAgain    = -514 // ERESTARTNOHAND: the kernel repeats the call, unless a signal handler runs
	continueAsWas = -516 // ERESTART_RESTARTBLOCK: likewise, but with the deadline that it has saved
)

const (
	belowTheStack = 256 // the first 128 bytes below the stack pointer belong to the program
	lastDeadline  = 7e9 // in seconds; a later one means "never"
)

// beginWait is called when a thread has stopped before a system call. If it begins to wait for a
// time of the wall clock, beginWait translates the deadline. Otherwise it returns nil.
func beginWait(v *vdso, id int, r unix.PtraceRegs) *shiftedWait {
	// A wait that was interrupted before the tracer came continues under another number. It still
	// has its arguments.
	if r.Orig_rax == unix.SYS_RESTART_SYSCALL && uint32(r.Rsi)&^futexPrivate == futexWaitBitset|futexWallClock &&
		uint32(r.R9) == anyFutexWaiter {
		r.Orig_rax = unix.SYS_FUTEX
	}
	argument, count := deadlineOf(id, &r)
	pointer := arguments(&r)[argument]
	if count == 0 || *pointer == 0 {
		return nil
	}
	process, err := open(v, id, nil)
	if err != nil {
		return nil
	}
	defer process.close()
	times := make([]timespec, count)
	data := make([]byte, binary.Size(times))
	if _, err := process.memory.ReadAt(data, int64(*pointer)); err != nil {
		return nil // the kernel reports it to the program
	}
	_, _ = binary.Decode(data, binary.LittleEndian, times)
	times[count-1] = process.parameters().translate(times[count-1], count > 1)
	_, _ = binary.Encode(data, binary.LittleEndian, times)
	wait := &shiftedWait{argument: argument, original: *pointer}
	*pointer = (r.Rsp - belowTheStack) &^ 15
	if _, err := unix.PtracePokeData(id, uintptr(*pointer), data); err != nil || unix.PtraceSetRegs(id, &r) != nil {
		return nil
	}
	return wait
}

// end gives the program its argument back. An interrupted wait begins again, so that its deadline
// is translated with the clock as it is then.
func (w *shiftedWait) end(id int) {
	var r unix.PtraceRegs
	if unix.PtraceGetRegs(id, &r) != nil {
		return
	}
	*arguments(&r)[w.argument] = w.original
	if int64(r.Rax) == continueAsWas {
		r.Rax += beginAgain - continueAsWas
	}
	_ = unix.PtraceSetRegs(id, &r)
}

// translate returns the right time at which the clock of these parameters shows the deadline.
//
// If this program dies, the clock is right again at p.Until, and no wait may outlast its deadline
// because of the fault. So a wait is extended only that far, and again with each renewal. A timer
// is set only once.
func (p parameters) translate(deadline timespec, timer bool) timespec {
	const second = int64(time.Second)
	special := deadline == timespec{} || deadline.Seconds < 0 || deadline.Seconds > lastDeadline ||
		deadline.Nanoseconds < 0 || deadline.Nanoseconds >= second // it stops a timer, or is an error
	if special || p.Until <= time.Now().UnixNano() {
		return deadline
	}
	shown, since := deadline.Seconds*second+deadline.Nanoseconds, float64(p.Since)
	passed := (float64(shown-p.Offset) - since) / (1 + float64(p.Gain)/(1<<32))
	right := int64(min(max(since+passed, 1), lastDeadline*1e9))
	if !timer {
		right = min(right, max(shown, p.Until))
	}
	return timespec{right / second, right % second}
}

// Operations and flags of futex(2).
const (
	futexLockPI        = 6
	futexWaitBitset    = 9
	futexWaitRequeuePI = 11
	futexLockPI2       = 13
	futexPrivate       = 128
	futexWallClock     = 256
	anyFutexWaiter     = 0xffffffff
)

// deadlineOf returns which argument of a system call points to a deadline on the wall clock, and
// how many times are there; the deadline is the last. For all other calls, count is 0.
func deadlineOf(id int, r *unix.PtraceRegs) (argument, count int) {
	value := func(i int) int32 { return int32(*arguments(r)[i]) }
	absolute := value(1)&unix.TIMER_ABSTIME != 0
	switch r.Orig_rax {
	case unix.SYS_FUTEX:
		switch value(1) &^ futexPrivate {
		case futexLockPI, futexWaitBitset | futexWallClock, futexWaitRequeuePI | futexWallClock,
			futexLockPI2 | futexWallClock:
			return 3, 1
		}
	case unix.SYS_FUTEX_WAITV:
		if value(4) == unix.CLOCK_REALTIME {
			return 3, 1
		}
	case unix.SYS_FUTEX_WAIT:
		if value(5) == unix.CLOCK_REALTIME {
			return 4, 1
		}
	case unix.SYS_CLOCK_NANOSLEEP:
		if absolute && value(0) == unix.CLOCK_REALTIME {
			return 2, 1
		}
	case unix.SYS_MQ_TIMEDSEND, unix.SYS_MQ_TIMEDRECEIVE:
		return 4, 1
	case unix.SYS_TIMERFD_SETTIME:
		if absolute && matches(fmt.Sprintf("/proc/%d/fdinfo/%d", id, value(0)), `(?m)^clockid: 0$`) {
			return 2, 2
		}
	case unix.SYS_TIMER_SETTIME:
		entry := fmt.Sprintf(`(?m)^ID: %d\n.*\n.*\nClockID: 0$`, value(0))
		if absolute && matches(fmt.Sprintf("/proc/%d/timers", id), entry) {
			return 2, 2
		}
	}
	return 0, 0
}

func matches(path, pattern string) bool {
	text, _ := os.ReadFile(path)
	return regexp.MustCompile(pattern).Match(text)
}
