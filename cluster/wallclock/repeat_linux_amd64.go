package wallclock

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// fragile are the system calls that fail with EINTR after a stop, even in a program without signal
// handlers: see signal(7). Those for sockets do so if the socket has a time-out. In a traced
// thread, a signal that the program ignores has the same effect.
var fragile = []uint64{
	unix.SYS_EPOLL_WAIT, unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2, unix.SYS_IO_GETEVENTS, unix.SYS_IO_URING_ENTER,
	unix.SYS_SEMOP, unix.SYS_SEMTIMEDOP, unix.SYS_RT_SIGTIMEDWAIT,
	unix.SYS_ACCEPT, unix.SYS_ACCEPT4, unix.SYS_CONNECT, unix.SYS_SENDFILE, unix.SYS_SPLICE,
	unix.SYS_READ, unix.SYS_READV, unix.SYS_RECVFROM, unix.SYS_RECVMSG, unix.SYS_RECVMMSG,
	unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG,
}

// repeat makes the kernel repeat such a call, because a wrong clock interrupts none. The thread has
// stopped with these registers. If a signal handler runs, the program still gets its EINTR.
func (t *traced) repeat(id int, r *unix.PtraceRegs) {
	const interrupted = -int64(unix.EINTR)
	if int64(r.Rax) == beginAgain { // a further stop before the call begins again
		return
	}
	if int64(r.Rax) != interrupted || !slices.Contains(fragile, r.Orig_rax) {
		t.woken = time.Time{}
		return
	}
	if t.woken.IsZero() {
		t.woken = time.Now()
	}
	// The time-out begins again, too. So frequent signals must not keep an event loop from its timers.
	result, limit := int64(beginAgain), time.Duration(int32(r.R10))*time.Millisecond
	isEpoll := r.Orig_rax == unix.SYS_EPOLL_WAIT || r.Orig_rax == unix.SYS_EPOLL_PWAIT
	if isEpoll && limit >= 0 && time.Since(t.woken) >= limit {
		result, t.woken = 0, time.Time{}
	}
	r.Rax = uint64(result)
	_ = unix.PtraceSetRegs(id, r) // fails if it has been killed
}
