package wallclock

import (
	_ "embed" // for the program
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"

	"schism/cluster"
)

//go:generate sh -ec "as --64 -o reader.o reader.asm; ld -n -s --build-id=none -o reader.bin reader.o; rm reader.o"

// readerProgram is made from reader.asm.
//
//go:embed reader.bin
var readerProgram []byte

// reader is a process that shows the clocks of others: it executes a copy of their vDSO.
type reader struct {
	cmd   *exec.Cmd
	in    io.WriteCloser
	out   io.Reader
	image *target
}

// Read reads the clock of each process as its program does.
func (c *Clocks) Read() (all []cluster.ClockReading, err error) {
	v, err := image()
	if err != nil {
		return nil, err
	}
	pids, err := c.List()
	if err != nil {
		return nil, err
	}
	defer func() {
		if c.shift == (cluster.ClockShift{}) {
			c.tracer.close()
		}
	}()
	r, err := startReader(v, &c.tracer)
	if err != nil {
		return nil, fmt.Errorf("cannot start the program that reads clocks: %w", err)
	}
	defer func() { err = errors.Join(err, r.close()) }()
	for _, pid := range pids {
		seen, err := r.read(pid)
		if !alive(pid) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the clock of process %d: %w", pid, err)
		}
		all = append(all, seen)
	}
	return all, nil
}

func startReader(v *vdso, t *tracer) (r *reader, err error) {
	file, err := unix.MemfdCreate("schism-clock-reader", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	program := os.NewFile(uintptr(file), "reader")
	defer program.Close()
	if _, err := program.Write(readerProgram); err != nil {
		return nil, err
	}
	r = &reader{cmd: exec.Command(fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), file))}
	r.cmd.SysProcAttr = &unix.SysProcAttr{Setpgid: true} // out of reach of Ctrl-C
	if r.in, err = r.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if r.out, err = r.cmd.StdoutPipe(); err != nil {
		return nil, err
	}
	if err := r.cmd.Start(); err != nil {
		return nil, err
	}
	if _, err = io.ReadFull(r.out, make([]byte, 8)); err == nil {
		r.image, err = open(v, r.cmd.Process.Pid, t)
	}
	if err != nil {
		return nil, errors.Join(err, r.close())
	}
	return r, nil
}

func (r *reader) close() error {
	if r.image != nil {
		r.image.close()
	}
	err := r.in.Close()
	AwaitExit(r.cmd.Process.Pid)
	return errors.Join(err, r.cmd.Wait())
}

// precise is how exactly a clock is read, if the machine is not too busy: then, the best of several
// readings counts.
const precise = 100 * time.Microsecond

// read copies the vDSO of a process into the reader, which waits for input, and calls it there. A
// program without the usual vDSO asks the kernel, so its clock is right.
func (r *reader) read(pid int) (cluster.ClockReading, error) {
	t, err := open(r.image.vdso, pid, nil)
	if errors.Is(err, errOtherImage) {
		now := time.Now()
		return cluster.ClockReading{Process: pid, Shown: now, Right: now}, nil
	}
	if err != nil {
		return cluster.ClockReading{}, err
	}
	defer t.close()
	if err := r.image.write(0, t.bytes); err != nil {
		return cluster.ClockReading{}, err
	}
	call := uint64(r.image.base) + uint64(t.vdso.entries[0])
	best, least := cluster.ClockReading{Process: pid}, time.Hour
	for range 10 {
		if err := binary.Write(r.in, binary.LittleEndian, call); err != nil {
			return cluster.ClockReading{}, err
		}
		var times [3]timespec
		if err := binary.Read(r.out, binary.LittleEndian, &times); err != nil {
			return cluster.ClockReading{}, err
		}
		before := time.Unix(times[0].Seconds, times[0].Nanoseconds)
		after := time.Unix(times[2].Seconds, times[2].Nanoseconds)
		if took := after.Sub(before); took < least {
			least = took
			best.Shown, best.Right = time.Unix(times[1].Seconds, times[1].Nanoseconds), before.Add(took/2)
		}
		if least < precise {
			break
		}
	}
	return best, nil
}
