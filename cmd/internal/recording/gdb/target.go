package gdb

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// ErrNeverRuns means that the machine has ended before the node was on its processor.
var ErrNeverRuns = errors.New("the node never runs")

// Target is one node of a machine. That is each process that runs Program, and that writes to the
// node's log or descends from one that does. So a node stays the target when it is restarted.
type Target struct {
	*kernel
	Program string // its path in the machine

	log    string
	known  map[[2]uint64]bool // whether a thread is of the node, by its id and its executable
	points map[string]bool    // of gdb
}

// Attach runs a machine until the node that writes to a log executes its next instruction. image is
// the physical memory that holds the kernel.
func Attach(s *Stub, image []byte, log string) (*Target, error) {
	k, err := newKernel(s, image)
	if err != nil {
		return nil, errors.Join(s.err, fmt.Errorf("the kernel of this recording does not suit the debugger: %w; record the "+
			"run with the kernel that `schism doctor` proposes", err))
	}
	t := &Target{kernel: k, log: log, known: make(map[[2]uint64]bool), points: make(map[string]bool)}
	if !t.enter() {
		return nil, cmp.Or(s.err, ErrNeverRuns)
	}
	t.Program = k.path(k.executable(k.task()))
	clear(t.known)
	return t, s.err
}

// runs reports whether the processor works for the node, perhaps in the kernel.
func (t *Target) runs() bool {
	task := t.task()
	thread := [2]uint64{uint64(uint32(t.get(task, "task_struct.pid"))), t.executable(task)}
	is, seen := t.known[thread]
	if !seen {
		is = thread[1] != 0 && t.logsTo(task, t.log) && (t.Program == "" || t.path(thread[1]) == t.Program)
		t.known[thread] = is
	}
	return is
}

func (t *Target) onSwitch() string { return point(onWrite, t.current, 8) }

// schedule runs the machine until the kernel switches to the node. It returns false if the machine
// ends first.
func (t *Target) schedule() bool {
	for !t.runs() {
		if t.resume("c", t.onSwitch()) == "" {
			return false
		}
	}
	return true
}

// enter runs the machine until it executes the node's own code.
func (t *Target) enter() bool {
	const userSpace = 1 << 47
	for t.schedule() {
		if !t.registers().inKernel() {
			return true
		}
		if t.resume("c", t.onSwitch(), point(onAccess, 0, userSpace)) == "" {
			break
		}
	}
	return false
}

// These are replies to gdb.
const trapped, interrupted, exited, refused = "S05", "S02", "W00", "E01"

// proceed runs the machine until the node reaches a point of gdb. QEMU translates all code again
// after each breakpoint. So after one in another process, the points wait for the node's turn.
func (t *Target) proceed() string {
	points := slices.Collect(maps.Keys(t.points))
	for t.schedule() {
		if t.wasInterrupted() && t.enter() {
			return interrupted
		}
		// The kernel may have touched a watched variable, so a stop in the node is not always in
		// its code.
		if stop := t.resume("c", points...); stop == "" {
			break
		} else if strings.HasPrefix(stop, "T05") && t.runs() && t.enter() {
			_, reason, _ := strings.Cut(stop, ";") // after the thread
			return "T05" + reason
		}
	}
	return exited
}

// step executes one instruction of the current thread. An interrupt or a page fault may come first,
// and the instruction may be a system call. Other threads and processes run meanwhile.
func (t *Target) step() string {
	const systemCall = "\x0f\x05"
	task, before := t.task(), t.registers().word(rip)
	for t.resume("s") != "" {
		if !t.registers().inKernel() {
			return trapped
		}
		points := []string{point(onExecute, before, 1)}
		if string(t.read(before, len(systemCall))) == systemCall {
			points = append(points, point(onExecute, before+uint64(len(systemCall)), 1))
		}
		for arrived := false; !arrived && !t.ended; {
			if t.task() == task {
				arrived = strings.HasPrefix(t.resume("c", points...), "T05") && t.task() == task
			} else {
				t.resume("c", t.onSwitch())
			}
			if t.wasInterrupted() && t.enter() {
				return interrupted
			}
		}
		if !t.ended && t.registers().word(rip) != before {
			return trapped
		}
	}
	return exited
}

// Serve answers gdb until it detaches or ends.
func (t *Target) Serve(conn io.ReadWriteCloser) {
	defer conn.Close()
	requests := make(chan string, 1)
	go func() {
		defer close(requests)
		for in := bufio.NewReader(conn); ; {
			request, err := readPacket(in)
			if err != nil || request == interrupt {
				t.interrupt()
			} else {
				_, _ = io.WriteString(conn, "+") // gdb waits for it while the machine runs
				requests <- request
			}
			if err != nil {
				return
			}
		}
	}()
	for request := range requests {
		if t.err != nil || request == "k" || writePacket(conn, t.answer(request)) != nil {
			break
		}
	}
	conn.Close()
	for range requests { // until the reader has ended, which must not interrupt the machine later
	}
}

func (t *Target) answer(request string) string {
	var offset, size int // the vector fits into one packet
	if _, err := fmt.Sscanf(request, "qXfer:auxv:read::%x,%x", &offset, &size); err == nil {
		vector := t.auxiliaryVector(t.task())
		return "l" + escape(vector[min(max(offset, 0), len(vector)):])
	}
	switch kind, rest := request[:min(1, len(request))], request[min(1, len(request)):]; {
	case strings.HasPrefix(request, "qSupported"):
		return "PacketSize=1000;qXfer:auxv:read+;swbreak+;hwbreak+"
	case strings.HasPrefix(request, "qAttached"):
		return "1" // so that quit detaches
	case kind == "?":
		return trapped
	case kind == "g":
		return t.registers().ofProcess()
	case kind == "m":
		return t.ask("%s", request)
	case kind == "c" || kind == "C":
		return t.proceed()
	case kind == "s" || kind == "S":
		return t.step()
	case kind == "Z":
		t.points[rest] = true
		return "OK"
	case kind == "z":
		delete(t.points, rest)
		return "OK"
	case kind == "D" || kind == "H":
		return "OK"
	case kind == "G" || kind == "M" || kind == "P" || kind == "X":
		return refused // any change would end the replay
	}
	return "" // unsupported
}
