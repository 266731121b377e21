// Package timerslack lets the kernel fire timers a little late, so that it can serve several with
// one interrupt.
//
// Go's runtime has a thread that sleeps for 20 µs at a time while any goroutine runs or waits for a
// processor. A dozen such programs on one machine may spend a quarter of their processor time on
// these timers, and more when the machine is busy. No timer fires early, so no promise of a system
// changes.
package timerslack

import (
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// slack is ten times the kernel's default. More saves little, and would delay faults.
const slack = 500 * time.Microsecond

// OfThread widens the slack of the calling thread, and of the processes that it starts from now on.
func OfThread() {
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(slack), 0, 0, 0) // it only saves time
}

// OfProcess widens the slack of all threads. In a program with cgo, that needs root.
func OfProcess() {
	if _, _, err := syscall.AllThreadsSyscall(syscall.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(slack), 0); err == 0 {
		return
	}
	threads, _ := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		_ = os.WriteFile("/proc/"+thread.Name()+"/timerslack_ns", []byte(strconv.Itoa(int(slack))), 0)
	}
}
