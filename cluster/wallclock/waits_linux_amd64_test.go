package wallclock

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
)

// waiter is a running testdata/waits.c.
type waiter struct {
	program
	cmd    *exec.Cmd
	lines  chan string
	exited chan struct{}
}

func startWaiter(t *testing.T, command ...string) *waiter {
	t.Helper()
	w := &waiter{lines: make(chan string, 2), exited: make(chan struct{})}
	w.cmd = exec.Command(command[0], command[1:]...)
	w.cmd.Stderr, w.cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Setpgid: true}
	out, err := w.cmd.StdoutPipe()
	if err == nil {
		w.in, err = w.cmd.StdinPipe()
	}
	if err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	w.pid = w.cmd.Process.Pid
	w.clocks = &Clocks{List: (&Family{Root: w.pid}).List}
	go func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			w.lines <- lines.Text()
		}
	}()
	go func() { // as the owner of a node does
		AwaitExit(w.pid)
		w.cmd.Wait()
		close(w.exited)
	}()
	t.Cleanup(func() {
		w.set(t, cluster.ClockShift{})
		syscall.Kill(-w.pid, syscall.SIGKILL)
		<-w.exited
	})
	w.line(t)
	return w
}

// until keeps the clocks wrong until the condition holds.
func (w *waiter) until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(Poll) {
		if time.Since(began) > 20*time.Second {
			t.Fatalf("gave up waiting until %s", what)
		}
		_ = w.clocks.Keep()
	}
}

func (w *waiter) line(t *testing.T) string {
	t.Helper()
	w.until(t, "the program answers", func() bool { return len(w.lines) > 0 })
	return <-w.lines
}

func (w *waiter) begin(t *testing.T, d time.Duration) {
	t.Helper()
	fmt.Fprintln(w.in, d.Milliseconds())
	w.line(t)
}

// expectEnd checks that all waits end, and none too early.
func (w *waiter) expectEnd(t *testing.T, least time.Duration) {
	t.Helper()
	for _, way := range strings.Split(strings.TrimSpace(w.line(t)), " ") {
		name, text, _ := strings.Cut(way, "=")
		if ms, err := strconv.ParseInt(text, 10, 64); err != nil || ms < least.Milliseconds()-1 {
			t.Errorf("%s waited %s ms, want at least %v", name, text, least)
		}
	}
}

// threads counts the threads of the program whose file in /proc matches.
func (w *waiter) threads(file, pattern string) (n int) {
	paths, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/%s", w.pid, file))
	for _, path := range paths {
		if matches(path, pattern) {
			n++
		}
	}
	return n
}

func (w *waiter) traced() bool { return w.threads("status", `TracerPid:\s+[1-9]`) > 0 }

const short = 100 * time.Millisecond

// A wait must take as long as the program wants, whether its clock is behind or ahead.
func TestWaits_Length(t *testing.T) {
	for name, compiler := range map[string][]string{
		"glibc": {"gcc"}, "glibc static": {"gcc", "-static"},
		"musl": {"musl-gcc"}, "musl static": {"musl-gcc", "-static"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := startWaiter(t, build(t, append(compiler, "testdata/waits.c")...))
			for _, offset := range []time.Duration{-time.Hour, time.Hour, 0} {
				w.set(t, cluster.ClockShift{Offset: offset})
				w.begin(t, short)
				w.expectEnd(t, short)
			}
			w.until(t, "the tracer has left", func() bool { return !w.traced() })
		})
	}
}

func TestWaits_ClockChanges(t *testing.T) {
	t.Parallel()
	binary := build(t, "gcc", "testdata/waits.c")
	const ways = "6" // without timers, which keep the deadline that they got
	waiting := func(t *testing.T, w *waiter, d time.Duration) {
		w.begin(t, d)
		w.until(t, "all threads wait", func() bool { return w.threads("stat", `\) S `) == 7 })
	}
	for name, test := range map[string]func(*testing.T, *waiter){
		"a jump forward ends waits": func(t *testing.T, w *waiter) {
			for _, offset := range []time.Duration{2 * time.Hour, 4 * time.Hour} {
				waiting(t, w, time.Hour)
				w.set(t, cluster.ClockShift{Offset: offset})
				w.expectEnd(t, 0)
			}
		},
		"so does the end of a clock that is behind": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: -2 * time.Hour})
			waiting(t, w, time.Hour)
			w.set(t, cluster.ClockShift{})
			w.expectEnd(t, 0)
		},
		"a wait outlasts the renewals of the hook": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: -time.Hour})
			w.begin(t, Deadline+short)
			w.expectEnd(t, Deadline+short)
		},
		"but not the hook itself": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: -2 * time.Hour})
			waiting(t, w, time.Hour)
			w.clocks.List = func() ([]int, error) { return nil, nil } // as if this program had died
			w.expectEnd(t, 0)
		},
		"a slow clock makes them longer": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Gain: -0.75})
			w.begin(t, short)
			w.expectEnd(t, 4*short)
		},
		"a pause holds, with and without the tracer": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: -3 * time.Hour})
			waiting(t, w, time.Hour)
			syscall.Kill(-w.pid, syscall.SIGSTOP)
			w.until(t, "it is paused", func() bool { return Paused(w.pid) })
			for _, offset := range []time.Duration{time.Hour, 0, -time.Hour} {
				w.set(t, cluster.ClockShift{Offset: offset})
				if !Paused(w.pid) || len(w.lines) > 0 {
					t.Fatalf("it runs after its clock was set to %v", offset)
				}
			}
			syscall.Kill(-w.pid, syscall.SIGCONT)
			w.expectEnd(t, 0)
		},
		"a stop for the tracer is no pause": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: time.Hour})
			_ = w.clocks.tracer.do(func(*session) error { // keeps the tracer busy
				fmt.Fprintln(w.in, 0)
				for began := time.Now(); w.threads("stat", `\) t `) == 0 && time.Since(began) < stopTime; {
					time.Sleep(time.Millisecond)
				}
				if Paused(w.pid) {
					t.Error("it looks paused")
				}
				return nil
			})
		},
		"signals arrive, and the owner gets the exit status": func(t *testing.T, w *waiter) {
			w.set(t, cluster.ClockShift{Offset: time.Hour})
			waiting(t, w, time.Hour)
			syscall.Kill(w.pid, syscall.SIGTERM) // not its group: it exits with 1 if its child dies first
			w.until(t, "it has exited", func() bool { return !alive(w.pid) })
			<-w.exited
			if got := w.cmd.ProcessState.String(); got != "signal: terminated" {
				t.Errorf("it ended with %q", got)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, startWaiter(t, binary, ways))
		})
	}
}

func TestWaits_GoIsNotTraced(t *testing.T) {
	p := start(t, build(t, "go", "./testdata/goclock"))
	p.set(t, cluster.ClockShift{Offset: time.Hour})
	if (&waiter{program: *p}).traced() {
		t.Error("a Go program is traced")
	}
}

// A clock that is wrong only when it is read would make the program fail in ways that no real clock
// does.
func TestWaits_NoFaultWithoutTracer(t *testing.T) {
	w := startWaiter(t, build(t, "gcc", "testdata/waits.c"))
	var debugger tracer
	defer debugger.close()
	if err := debugger.follow(w.pid); err != nil {
		t.Fatal(err)
	}
	err := w.clocks.Set(cluster.ClockShift{Offset: -time.Hour})
	if err == nil || !strings.Contains(err.Error(), "ptrace") {
		t.Errorf("Set returned %v", err)
	}
	if seen, err := w.clocks.Read(); err != nil || seen[0].Shown.Sub(seen[0].Right).Abs() > time.Minute {
		t.Errorf("the clock is %v, %v", seen, err)
	}
}

// Some kernels refuse to write to read-only memory through /proc.
func TestClocks_OnlyPtraceWrites(t *testing.T) {
	c, goClock := build(t, "gcc", "testdata/waits.c"), build(t, "go", "./testdata/goclock")
	usual := writeMemory
	writeMemory = func(*os.File, []byte, int64) (int, error) { return 0, syscall.EIO }
	t.Cleanup(func() { writeMemory = usual })
	p, w := start(t, goClock, "busy"), startWaiter(t, c)
	for _, offset := range []time.Duration{-time.Hour, time.Hour, 0} {
		p.set(t, cluster.ClockShift{Offset: offset})
		p.expect(t, "", offset.Seconds())
		w.set(t, cluster.ClockShift{Offset: offset})
		w.begin(t, short)
		w.expectEnd(t, short)
	}
}
