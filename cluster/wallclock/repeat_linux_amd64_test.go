package wallclock

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
)

// A wrong clock interrupts no system call, so a program must not notice the stops.
func TestRepeat_NoEINTR(t *testing.T) {
	t.Parallel()
	w := startWaiter(t, build(t, "gcc", "-pthread", "testdata/fragile.c"))
	expect := func(want string) {
		t.Helper()
		if got := w.line(t); got != want {
			t.Fatalf("the program says %q, want %q", got, want)
		}
	}
	asleep := func() bool { return w.threads("stat", `\) S `) == 3 }
	for range 10 {
		w.until(t, "all threads wait", asleep)
		w.set(t, cluster.ClockShift{Offset: time.Hour})
		w.set(t, cluster.ClockShift{})
	}
	w.set(t, cluster.ClockShift{Offset: time.Hour})
	fmt.Fprintln(w.in, short.Milliseconds())
	expect("waiting")
	w.until(t, "the timer fires in spite of ignored signals", func() bool {
		syscall.Tgkill(w.pid, w.pid, syscall.SIGCHLD)
		return len(w.lines) > 0
	})
	expect("timer")
	w.until(t, "a signal with a handler interrupts the wait", func() bool {
		syscall.Kill(w.pid, syscall.SIGUSR1)
		return len(w.lines) > 0
	})
	expect("epoll_wait failed")
}

// A signal may wake one thread, and be taken by another. The first must still repeat its call.
func TestRepeat_SignalOfAnotherThread(t *testing.T) {
	t.Parallel()
	w := startWaiter(t, build(t, "gcc", "-pthread", "testdata/sigwait.c"))
	w.set(t, cluster.ClockShift{Offset: time.Hour})
	for range 500 {
		syscall.Kill(w.pid, syscall.SIGSTOP)
		syscall.Kill(w.pid, syscall.SIGCONT)
		time.Sleep(100 * time.Microsecond)
	}
	w.set(t, cluster.ClockShift{})
	syscall.Kill(w.pid, syscall.SIGTERM)
	if got := w.line(t); got != "sigwait returned 0" {
		t.Errorf("the program says %q", got)
	}
}
