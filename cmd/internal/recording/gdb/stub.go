package gdb

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
)

// ErrLost means that QEMU has ended while it was needed.
var ErrLost = errors.New("the connection to QEMU is lost")

// Stub controls a machine through QEMU's stub for gdb. After the first error its methods do
// nothing, and Err returns it.
type Stub struct {
	out   io.Writer
	in    *bufio.Reader
	err   error
	ended bool // the machine has shut down

	mu          sync.Mutex
	running     bool
	interrupted bool
}

// NewStub takes the connection to a machine that does not run.
func NewStub(conn io.ReadWriter) *Stub { return &Stub{out: conn, in: bufio.NewReader(conn)} }

// Err returns the first error.
func (s *Stub) Err() error { return s.err }

func (s *Stub) send(request string) {
	if s.err == nil && writePacket(s.out, request) != nil {
		s.err = ErrLost
	}
}

func (s *Stub) receive() string {
	if s.err != nil {
		return ""
	}
	reply, err := readPacket(s.in)
	if err != nil {
		s.err = ErrLost
	}
	return reply
}

func (s *Stub) ask(format string, args ...any) string {
	s.send(fmt.Sprintf(format, args...))
	return s.receive()
}

// A point is a breakpoint or a watchpoint, as in a packet: its kind, its address and its size.
func point(kind byte, address, size uint64) string {
	return fmt.Sprintf("%c,%x,%x", kind, address, size)
}

const onExecute, onWrite, onRead, onAccess = '1', '2', '3', '4'

// resume sends "c" to continue or "s" to step, with some points set. It returns why the machine has
// stopped, or "" if it cannot go on.
func (s *Stub) resume(how string, points ...string) (stop string) {
	if s.ended {
		return ""
	}
	for _, p := range points {
		s.ask("Z%s", p)
	}
	s.mu.Lock()
	s.send(how)
	s.running = true
	s.mu.Unlock()
	stop = s.receive()
	s.mu.Lock()
	s.running = false
	s.mu.Unlock()
	for _, p := range points {
		s.ask("z%s", p)
	}
	if s.ended = !strings.HasPrefix(stop, "T05") && !strings.HasPrefix(stop, "T02"); s.ended { // a trap, or Ctrl-C
		return ""
	}
	return stop
}

// interrupt stops the machine if it runs. Any goroutine may call it.
func (s *Stub) interrupt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.interrupted = true; s.running {
		_, _ = io.WriteString(s.out, interrupt) // resume notices a lost connection
	}
}

// wasInterrupted reports whether interrupt was called since the last time.
func (s *Stub) wasInterrupted() (was bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	was, s.interrupted = s.interrupted, false
	return was
}

// RunToRead runs the machine until it has read from a range of virtual addresses. It returns false
// if the machine ends first.
func (s *Stub) RunToRead(address, size uint64) bool {
	return s.resume("c", point(onRead, address, size)) != ""
}

// Release lets the machine run to its end.
func (s *Stub) Release() {
	if !s.ended {
		s.send("c")
	}
}

// Write sets a byte in the memory of the current process.
func (s *Stub) Write(address uint64, value byte) {
	if reply := s.ask("M%x,1:%02x", address, value); reply != "OK" && s.err == nil {
		s.err = fmt.Errorf("QEMU cannot write to the address %#x: %s", address, reply)
	}
}

// read returns memory of the kernel or of the current process, or zeros where there is none.
func (s *Stub) read(address uint64, size int) []byte {
	if data, err := hex.DecodeString(s.ask("m%x,%x", address, size)); err == nil && len(data) == size {
		return data
	}
	return make([]byte, size)
}

func (s *Stub) word(address uint64) uint64 { return binary.LittleEndian.Uint64(s.read(address, 8)) }

// registers are those of the processor, as QEMU sends them.
type registers []byte

// These are offsets in registers.
const (
	rip, codeSegment             = 128, 140
	fsBase, gsBase, kernelGSBase = 164, 172, 180
	floatingPoint, endOfSSE      = 236, 608
)

func (s *Stub) registers() registers {
	all, _ := hex.DecodeString(s.ask("g"))
	return append(all, make([]byte, max(0, endOfSSE-len(all)))...)
}

func (r registers) word(offset int) uint64 { return binary.LittleEndian.Uint64(r[offset:]) }

func (r registers) inKernel() bool { return r[codeSegment]&3 == 0 }

// ofProcess returns them in the order that gdb expects of a Linux process.
func (r registers) ofProcess() string {
	const noSystemCall = "ffffffffffffffff"
	return fmt.Sprintf("%x%x%s%x", r[:fsBase], r[floatingPoint:endOfSSE], noSystemCall, r[fsBase:kernelGSBase])
}
