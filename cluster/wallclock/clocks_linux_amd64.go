package wallclock

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"sync"
	"time"

	"schism/cluster"
)

// Clocks are the wall clocks of a set of processes. Only one goroutine may use them at a time.
type Clocks struct {
	List func() ([]int, error) // returns the ids of the processes

	shift  cluster.ClockShift
	since  time.Time // when the clocks began to gain
	lapsed bool
	tracer tracer // runs while the clocks are wrong
}

// Available returns an error if this machine cannot make clocks wrong. It tries it with a small
// program.
var Available = sync.OnceValue(func() (err error) {
	v, err := image()
	if err != nil {
		return err
	}
	r, err := startReader(v, nil)
	if err != nil {
		return fmt.Errorf("cannot read the clocks of other processes: %w", err)
	}
	defer func() { err = errors.Join(err, r.close()) }()
	const offset = time.Hour
	c := Clocks{List: func() ([]int, error) { return []int{r.cmd.Process.Pid}, nil }}
	defer c.tracer.close()
	if err := c.Set(cluster.ClockShift{Offset: offset}); err != nil {
		return err
	}
	seen, err := c.Read()
	if err == nil && (len(seen) != 1 || seen[0].Shown.Sub(seen[0].Right) < offset/2) {
		err = errors.New("a program keeps the right time although its clock was changed")
	}
	return err
})

// Set gives all clocks this shift. It returns an error if one of them did not get it.
func (c *Clocks) Set(s cluster.ClockShift) error {
	if s == c.shift && s == (cluster.ClockShift{}) {
		return nil
	}
	c.shift, c.since = s, time.Now()
	for {
		// A process that is just executing another program has no clock for a moment.
		if err := c.apply(); err == nil || time.Since(c.since) > setTime {
			return err
		}
		time.Sleep(time.Millisecond)
	}
}

// setTime limits how long Set tries to reach all processes.
const setTime = time.Second

// Keep gives new processes the shift, and keeps the others from reaching their deadline.
func (c *Clocks) Keep() error {
	if c.shift == (cluster.ClockShift{}) {
		return nil
	}
	return c.apply()
}

// Lapsed reports whether a clock has reached its deadline since the last call of Lapsed, because
// Keep was called too late.
func (c *Clocks) Lapsed() bool {
	was := c.lapsed
	c.lapsed = false
	return was
}

func (c *Clocks) apply() error {
	var paused []int
	defer func() {
		if c.shift == (cluster.ClockShift{}) {
			c.tracer.close()
		}
		awaitPaused(paused)
	}()
	v, err := image()
	if err != nil {
		return err
	}
	pids, err := c.List()
	if err != nil {
		return err
	}
	var errs []error
	for _, pid := range pids {
		if Paused(pid) {
			paused = append(paused, pid)
		}
		if err := c.set(v, pid); err != nil && alive(pid) {
			errs = append(errs, fmt.Errorf("cannot change the clock of process %d: %w", pid, err))
		}
	}
	return errors.Join(errs...)
}

// awaitPaused waits until processes look paused again. They wake for a moment when the tracer comes
// or goes, although they execute nothing.
func awaitPaused(pids []int) {
	began := time.Now()
	for _, pid := range pids {
		for !Paused(pid) && alive(pid) && time.Since(began) < setTime {
			time.Sleep(time.Millisecond)
		}
	}
}

// set gives the clock of one process the shift.
func (c *Clocks) set(v *vdso, pid int) error {
	right := c.shift == cluster.ClockShift{}
	p, err := open(v, pid, &c.tracer)
	if err != nil && right {
		return nil // the clock was never wrong, or becomes right at its deadline
	}
	if err != nil {
		return err
	}
	defer p.close()
	if !p.hooked() {
		if right {
			return nil
		}
		// install stops the process, and only the tracer can hide that from it.
		if err := c.trace(pid); err != nil {
			return err
		}
		if err := p.install(); err != nil {
			return err
		}
	}
	now := time.Now()
	is, want := p.parameters(), c.parameters(now)
	if is.same(want) {
		c.lapsed = c.lapsed || is.Until < now.UnixNano() && !right
		if want.Until-is.Until < int64(Deadline/4) {
			return nil
		}
	}
	// The tracer comes first, so that no deadline from the wrong clock reaches the kernel.
	if !right && !is.same(want) {
		if err := c.trace(pid); err != nil {
			return err
		}
	}
	if err := p.change(want); err != nil {
		return err
	}
	return c.tracer.retime()
}

// trace attaches the tracer, unless the process runs a Go program.
func (c *Clocks) trace(pid int) error {
	if inGo(pid) {
		return nil
	}
	return c.tracer.follow(pid)
}

// parameters are those of the hook: see hook.asm.
type parameters struct{ Until, Offset, Gain, Since int64 }

func (p parameters) same(as parameters) bool {
	p.Until = as.Until
	return p == as
}

func (c *Clocks) parameters(now time.Time) parameters {
	if c.shift == (cluster.ClockShift{}) {
		return parameters{}
	}
	return parameters{Until: now.Add(Deadline).UnixNano(), Offset: int64(c.shift.Offset),
		Gain: int64(math.Round(c.shift.Gain * (1 << 32))), Since: c.since.UnixNano()}
}

// target is the vDSO of another process.
type target struct {
	vdso   *vdso
	pid    int
	base   int64 // its address
	memory *os.File
	tracer *tracer // nil: it is only read
	bytes  []byte  // its content
}

var errOtherImage = errors.New("it has not the usual vDSO; only 64-bit programs have it")

// open reads the vDSO of a process.
func open(v *vdso, pid int, writer *tracer) (*target, error) {
	base, err := findImage(pid)
	if err != nil {
		return nil, err
	}
	memory, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	t := &target{vdso: v, pid: pid, base: base, memory: memory, tracer: writer, bytes: make([]byte, len(v.plain))}
	if _, err = memory.ReadAt(t.bytes, base); err == nil && !t.known() {
		err = errOtherImage
	}
	if err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *target) close() { _ = t.memory.Close() }

// findImage returns the address of a process's vDSO.
func findImage(pid int) (int64, error) {
	auxiliary, err := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", pid))
	if err != nil {
		return 0, err
	}
	const imageAddress = 33 // AT_SYSINFO_EHDR
	for ; len(auxiliary) >= 16; auxiliary = auxiliary[16:] {
		if binary.LittleEndian.Uint64(auxiliary) == imageAddress {
			return int64(binary.LittleEndian.Uint64(auxiliary[8:])), nil
		}
	}
	return 0, errOtherImage
}

// known reports whether the image is the usual one, with or without the hook.
func (t *target) known() bool {
	seen := bytes.Clone(t.bytes[:t.vdso.free])
	for _, entry := range t.vdso.entries {
		copy(seen[entry:entry+jump], t.vdso.plain[entry:])
	}
	return bytes.Equal(seen, t.vdso.plain[:t.vdso.free])
}

func (t *target) hooked() bool {
	return bytes.Equal(t.bytes[:t.vdso.free], t.vdso.hooked[:t.vdso.free])
}

// Places in the hook.
const (
	tables    = 8
	tableSize = 32
)

// table is where the parameters of a generation are.
func (t *target) table(generation byte) int {
	return t.vdso.free + tables + int(generation&1)*tableSize
}

// parameters returns those in force.
func (t *target) parameters() (p parameters) {
	_, _ = binary.Decode(t.bytes[t.table(t.bytes[t.vdso.free]):], binary.LittleEndian, &p)
	return p
}

// change gives the hook other parameters while the process runs.
func (t *target) change(p parameters) error {
	next := t.bytes[t.vdso.free] + 1
	table, err := binary.Append(nil, binary.LittleEndian, p)
	if err == nil {
		err = t.write(t.table(next), table)
	}
	if err == nil {
		err = t.write(t.vdso.free, []byte{next})
	}
	return err
}

// write changes the vDSO, which is read-only. Some kernels allow that only with ptrace.
func (t *target) write(place int, code []byte) error {
	if _, err := writeMemory(t.memory, code, t.base+int64(place)); err != nil {
		return t.tracer.poke(t.pid, t.base+int64(place), code)
	}
	return nil
}

// writeMemory is a variable so that a test can act as such a kernel.
var writeMemory = (*os.File).WriteAt

// install adds the hook, which shows the right time until change is called. The functions may only
// change while no thread is in them.
func (t *target) install() error {
	hooked := t.vdso.hooked
	if err := t.write(t.vdso.free, hooked[t.vdso.free:]); err != nil {
		return err
	}
	t.bytes = hooked
	return t.whileStopped(func() error {
		for _, entry := range t.vdso.entries {
			if err := t.write(entry, hooked[entry:entry+jump]); err != nil {
				return err
			}
		}
		return nil
	})
}

// alive reports whether a process exists and has not begun to exit.
func alive(pid int) bool {
	now, err := readStat(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && !now.ended() && !now.exiting
}
