package guest

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// delayFsyncs makes fsync and fdatasync take time, in all processes that this goroutine starts from
// now on. The files of the machine are in memory, so a node would never do anything else between a
// write and the end of its fsync.
func delayFsyncs() error {
	runtime.LockOSThread() // a filter belongs to a thread
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	// As with a real disk, no signal ends the wait.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	calls, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags,
		uintptr(unsafe.Pointer(&unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})))
	if errno != 0 {
		return fmt.Errorf("the kernel cannot delay fsync: %w; record with Linux 5.19 or newer", errno)
	}
	go answerLate(calls, 500*time.Microsecond<<rand.N(6))
	return nil
}

// answerLate lets each call go on after a random time with this mean.
func answerLate(calls uintptr, mean time.Duration) {
	// A signal could still end a call that is not received yet, so this thread comes before all
	// others.
	runtime.LockOSThread()
	_ = unix.SchedSetAttr(0, &unix.SchedAttr{Policy: unix.SCHED_FIFO, Priority: 1}, 0) // root may always do that
	for {
		var call struct {
			id uint64
			_  [72]byte
		}
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, calls, unix.SECCOMP_IOCTL_NOTIF_RECV,
			uintptr(unsafe.Pointer(&call))); errno != 0 {
			time.Sleep(time.Millisecond) // its process was killed, or the run is over
			continue
		}
		time.AfterFunc(time.Duration(rand.ExpFloat64()*float64(mean)), func() {
			answer := struct {
				id    uint64
				_     [12]byte
				flags uint32
			}{id: call.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
			// It fails only if the process was killed.
			_, _, _ = unix.Syscall(unix.SYS_IOCTL, calls, unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&answer)))
		})
	}
}
