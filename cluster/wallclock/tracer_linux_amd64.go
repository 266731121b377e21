package wallclock

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// tracer sees the system calls of processes, and writes to their memory, with ptrace(2). The zero
// value is ready. It starts when it is first used, and can be used again after close.
//
// The kernel accepts requests only from the thread that attached, so one goroutine makes them all.
// While it waits in the kernel for the next event, only a traced process can wake it. That process
// is the bell. If this program dies, the kernel detaches all processes, and they continue.
type tracer struct{ *session }

// session is a tracer from its start until it has detached from all threads.
type session struct {
	vdso  *vdso
	bell  *reader
	jobs  chan func()
	ended chan struct{}

	// Only the goroutine of loop uses these.
	threads map[int]*traced
	closing bool
}

// traced is a thread that the tracer is attached to.
type traced struct {
	wait  *shiftedWait // the system call that it is in, if that has a deadline on the wall clock
	visit func()       // runs at its next stop
	leave bool         // detach at its next stop

	woken time.Time // when the system call that it is in was first repeated; zero: it was not
}

// following are the options for a process whose system calls are traced.
const following = unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_TRACEEXEC |
	unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK

// follow shifts the deadlines of a process, and of the threads and processes that it starts.
func (t *tracer) follow(pid int) error {
	return t.do(func(s *session) error {
		// A thread may start another one just before it is attached, so list them until none is new.
		seen := make(map[string]bool)
		for before := -1; before < len(seen); {
			before = len(seen)
			entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
			if err != nil {
				return err
			}
			for _, e := range entries {
				if id, _ := strconv.Atoi(e.Name()); !seen[e.Name()] {
					seen[e.Name()] = true
					if _, err := s.interrupt(id, following); err != nil && alive(id) {
						return err
					}
				}
			}
		}
		return nil
	})
}

// retime lets the waits that are in progress begin again, because parameters have changed.
func (t *tracer) retime() error {
	if t.session == nil {
		return nil
	}
	return t.do(func(s *session) error {
		for id, thread := range s.threads {
			if thread.wait != nil {
				_ = unix.PtraceInterrupt(id) // fails if it has exited
			}
		}
		return nil
	})
}

// poke writes to the memory of a process, even if that is read-only.
func (t *tracer) poke(pid int, address int64, data []byte) error {
	written := make(chan error, 1)
	var thread *traced
	err := t.do(func(s *session) (err error) {
		if thread, err = s.interrupt(pid, 0); err == nil {
			thread.visit = func() {
				_, err := unix.PtracePokeData(pid, uintptr(address), data)
				written <- err
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	select {
	case err := <-written:
		return err
	case <-time.After(stopTime):
		return errors.Join(errNotStopped, t.do(func(*session) error { thread.visit = nil; return nil }))
	}
}

// close detaches from all threads. One that hangs in the kernel is detached when it returns.
func (t *tracer) close() {
	if t.session == nil {
		return
	}
	_ = t.do(func(s *session) error {
		s.closing = true
		for id := range s.threads {
			_ = unix.PtraceInterrupt(id)
		}
		return nil
	})
	_ = t.bell.close()
	select {
	case <-t.ended:
	case <-time.After(setTime):
	}
	t.session = nil
}

// do runs a job on the tracer's thread.
func (t *tracer) do(job func(*session) error) (err error) {
	if t.session == nil {
		if t.session, err = startSession(); err != nil {
			return err
		}
	}
	s, done := t.session, make(chan error, 1)
	select {
	case s.jobs <- func() { done <- job(s) }:
	default:
		return errTracer
	}
	_ = s.bell.cmd.Process.Signal(unix.SIGURG) // the bell ignores it, but stops for the tracer
	select {
	case err := <-done:
		return err
	case <-time.After(stopTime):
		return errTracer
	}
}

var errTracer = fmt.Errorf("the tracer of system calls did not answer within %v", stopTime)

func startSession() (*session, error) {
	v, err := image()
	if err != nil {
		return nil, err
	}
	bell, err := startReader(v, nil)
	if err != nil {
		return nil, err
	}
	quietStops()
	s := &session{vdso: v, bell: bell, jobs: make(chan func(), 1), ended: make(chan struct{}),
		threads: make(map[int]*traced)}
	attached := make(chan error)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread() // else the thread ends, and with it children that have Pdeathsig
		_, err := s.interrupt(bell.cmd.Process.Pid, following)
		attached <- err
		s.loop()
		close(s.ended)
	}()
	if err := <-attached; err != nil {
		return nil, errors.Join(err, bell.close())
	}
	return s, nil
}

// quietStops keeps the kernel from sending SIGCHLD for each stop of a traced thread.
var quietStops = sync.OnceFunc(func() {
	const noChildStop, maskSize = 1, 8 // SA_NOCLDSTOP
	var action struct{ handler, flags, restorer, mask uint64 }
	_, _, failed := unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGCHLD),
		0, uintptr(unsafe.Pointer(&action)), maskSize, 0, 0)
	if action.flags |= noChildStop; failed == 0 {
		_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGCHLD),
			uintptr(unsafe.Pointer(&action)), 0, maskSize, 0, 0)
	}
})

// interrupt makes a thread stop soon. If necessary, it attaches first: with options for good, and
// without them until that stop.
func (s *session) interrupt(id int, options uintptr) (*traced, error) {
	if unix.PtraceInterrupt(id) == nil {
		return s.thread(id), nil
	}
	if err := ptrace(unix.PTRACE_SEIZE, id, options); err != nil {
		return nil, fmt.Errorf("cannot attach with ptrace: %w; a debugger or a security policy may prevent it", err)
	}
	s.threads[id] = &traced{leave: options == 0}
	return s.threads[id], unix.PtraceInterrupt(id)
}

func (s *session) thread(id int) *traced {
	if s.threads[id] == nil {
		s.threads[id] = new(traced) // the kernel has attached it, because a traced thread started it
	}
	return s.threads[id]
}

// loop handles jobs and events until no thread is attached.
func (s *session) loop() {
	const onlyTraced = unix.WCLONE | unix.WNOTHREAD // and not the other children of this program
	for {
		select {
		case job := <-s.jobs:
			job()
		default:
		}
		e, err := nextEvent(unix.P_ALL, 0, onlyTraced)
		if err != nil {
			return
		}
		id := int(e.pid)
		thread := s.thread(id)
		if thread.visit != nil {
			thread.visit()
			thread.visit = nil
		}
		if e.code == trapped {
			s.resume(id, thread, unix.Signal(e.status&0xff), int(e.status>>8))
			continue
		}
		delete(s.threads, id)
		if ownChild(id) {
			time.Sleep(time.Millisecond) // the goroutine that started it needs its exit status
		} else {
			_, _ = unix.Wait4(id, nil, onlyTraced|unix.WNOHANG, nil) // now its parent gets the status
		}
	}
}

// ownChild reports whether a thread is the first one of a process that this program has started.
func ownChild(id int) bool {
	now, err := readThread(id, id)
	return err == nil && now.parent == os.Getpid() && unix.Tgkill(id, id, 0) == nil
}

// resume lets a stopped thread go on as it would without the tracer. Requests fail only if the
// thread has been killed, which is its next event.
func (s *session) resume(id int, thread *traced, signal unix.Signal, event int) {
	request, pass := unix.PTRACE_SYSCALL, unix.Signal(0)
	var r unix.PtraceRegs
	entering := unix.PtraceGetRegs(id, &r) == nil && signal == unix.SIGTRAP|0x80 && int64(r.Rax) == notBegun
	if !entering {
		thread.repeat(id, &r)
	}
	// The kernel repeats a call only on its way to a signal, which another thread may have taken. The
	// program would then get beginAgain as an error. A further stop leads it on that way.
	repeats := signal == unix.SIGTRAP|0x80 && int64(r.Rax) == beginAgain
	switch {
	case signal == unix.SIGTRAP|0x80 && thread.wait != nil:
		thread.wait.end(id)
		thread.wait = nil
	case entering && !s.closing:
		thread.wait = beginWait(s.vdso, id, r)
	case event == unix.PTRACE_EVENT_EXEC:
		*thread = traced{leave: inGo(id)}
	case event == unix.PTRACE_EVENT_STOP && signal != unix.SIGTRAP:
		request = unix.PTRACE_LISTEN // it stays paused until SIGCONT
	case event == 0 && signal != unix.SIGTRAP|0x80:
		pass = signal
	}
	switch {
	case repeats:
		_ = unix.PtraceInterrupt(id)
	case !thread.leave && !s.closing:
	case entering: // to detach here would interrupt the call, and no tracer would repeat it
		_ = unix.PtraceInterrupt(id)
	default:
		request = unix.PTRACE_DETACH
		delete(s.threads, id)
	}
	_ = ptrace(request, id, uintptr(pass))
}

func ptrace(request, id int, data uintptr) error {
	if _, _, failed := unix.Syscall6(unix.SYS_PTRACE, uintptr(request), uintptr(id), 0, data, 0, 0); failed != 0 {
		return failed
	}
	return nil
}
