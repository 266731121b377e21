package wallclock

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/internal/testenv"
)

// program is a running program that prints its clock for each line of its input.
type program struct {
	pid    int
	in     io.Writer
	out    *bufio.Reader
	clocks *Clocks
}

func start(t *testing.T, command ...string) *program {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		in.Close()
		AwaitExit(cmd.Process.Pid)
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v", command[0], err)
		}
	})
	p := &program{pid: cmd.Process.Pid, in: in, out: bufio.NewReader(out)}
	p.clocks = &Clocks{List: (&Family{Root: p.pid}).List}
	t.Cleanup(func() { p.set(t, cluster.ClockShift{}) })
	p.offsets(t, "") // it has started
	return p
}

// offsets returns by how many seconds the functions of the program show another time.
func (p *program) offsets(t *testing.T, order string) (seconds []float64) {
	t.Helper()
	before := time.Now()
	fmt.Fprintln(p.in, order)
	line, err := p.out.ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	for _, word := range strings.Fields(line) {
		ms, err := strconv.ParseInt(word, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		seconds = append(seconds, time.UnixMilli(ms).Sub(before).Seconds())
	}
	return seconds
}

// expect checks that the program itself and Read see the offset, in all processes.
func (p *program) expect(t *testing.T, order string, want float64) {
	t.Helper()
	for i, got := range p.offsets(t, order) {
		if got < want-1.1 || got > want+0.9 { // time returns whole seconds
			t.Errorf("function %d shows a clock that is off by %.3f s, want %.3f", i, got, want)
		}
	}
	read, err := p.clocks.Read()
	if err != nil || len(read) == 0 {
		t.Fatal(read, err)
	}
	for _, r := range read {
		if got := r.Shown.Sub(r.Right).Seconds(); got < want-0.05 || got > want+0.05 {
			t.Errorf("the clock of process %d is off by %.3f s, want %.3f", r.Process, got, want)
		}
	}
}

func (p *program) set(t *testing.T, s cluster.ClockShift) {
	t.Helper()
	if err := p.clocks.Set(s); err != nil {
		t.Fatal(err)
	}
}

func need(t *testing.T, tool string) {
	t.Helper()
	testenv.Need(t, "wall-clocks", Available())
	testenv.NeedProgram(t, "tools", tool)
}

func build(t *testing.T, command ...string) (binary string) {
	t.Helper()
	need(t, command[0])
	binary = filepath.Join(t.TempDir(), "clock")
	cmd := exec.Command(command[0], append(command[1:], "-o", binary)...)
	if command[0] == "go" {
		cmd.Args = []string{"go", "build", "-o", binary, command[1]}
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return binary
}

func TestClocks_Programs(t *testing.T) {
	const python = "import sys, time\nfor l in sys.stdin: print(time.time_ns()//1000000, flush=True)"
	for name, command := range map[string]func(t *testing.T) []string{
		"Go":       func(t *testing.T) []string { return []string{build(t, "go", "./testdata/goclock")} },
		"C":        func(t *testing.T) []string { return []string{build(t, "gcc", "testdata/clock.c")} },
		"C static": func(t *testing.T) []string { return []string{build(t, "gcc", "-static", "testdata/clock.c")} },
		"musl":     func(t *testing.T) []string { return []string{build(t, "musl-gcc", "-static", "testdata/clock.c")} },
		"Python":   func(t *testing.T) []string { need(t, "python3"); return []string{"python3", "-c", python} },
		"Java":     func(t *testing.T) []string { need(t, "java"); return []string{"java", "testdata/Clock.java"} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, command(t)...)
			p.expect(t, "", 0)
			for _, offset := range []time.Duration{20 * time.Second, -time.Hour, 1000 * time.Hour} {
				p.set(t, cluster.ClockShift{Offset: offset})
				p.expect(t, "", offset.Seconds())
			}
			p.set(t, cluster.ClockShift{})
			p.expect(t, "", 0)
		})
	}
}

func TestClocks_Gain(t *testing.T) {
	p := start(t, build(t, "go", "./testdata/goclock"))
	for _, gain := range []float64{9, -0.5, 0.02} {
		p.set(t, cluster.ClockShift{Offset: time.Minute, Gain: gain})
		first, err := p.clocks.Read()
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(300 * time.Millisecond)
		second, err := p.clocks.Read()
		if err != nil {
			t.Fatal(err)
		}
		shown, right := second[0].Shown.Sub(first[0].Shown), second[0].Right.Sub(first[0].Right)
		if got := shown.Seconds()/right.Seconds() - 1; math.Abs(got-gain) > 0.005*(1+gain) {
			t.Errorf("the clock gains %.4f s in each second, want %.4f", got, gain)
		}
	}
}

// TestClocks_Children lets processes fork, and start other programs, before and during the fault.
func TestClocks_Children(t *testing.T) {
	p := start(t, build(t, "gcc", "testdata/clock.c"))
	p.expect(t, "fork", 0)
	p.set(t, cluster.ClockShift{Offset: -time.Minute})
	p.expect(t, "", -60)
	p.expect(t, "fork", -60)
	fmt.Fprintln(p.in, "exec")
	if got := p.offsets(t, ""); got[0] < -1 {
		t.Errorf("a new program began with a clock that is off by %v s", got)
	}
	if err := p.clocks.Keep(); err != nil {
		t.Fatal(err)
	}
	p.expect(t, "", -60)
	if all, err := p.clocks.Read(); err != nil || len(all) != 3 {
		t.Errorf("read the clocks of %d processes, want 3; %v", len(all), err)
	}
	p.set(t, cluster.ClockShift{})
	p.expect(t, "", 0)
}

// TestClocks_Deadline stops to keep the clocks wrong, as if this program had been killed.
func TestClocks_Deadline(t *testing.T) {
	t.Parallel()
	p := start(t, build(t, "gcc", "testdata/clock.c"))
	p.set(t, cluster.ClockShift{Offset: time.Minute})
	for began := time.Now(); time.Since(began) < Deadline+Deadline/2; time.Sleep(Poll) {
		if err := p.clocks.Keep(); err != nil {
			t.Fatal(err)
		}
	}
	p.expect(t, "", 60)
	for began := time.Now(); p.offsets(t, "")[0] > 1; time.Sleep(Poll) {
		if time.Since(began) > 2*Deadline {
			t.Fatal("the clock is still wrong")
		}
	}
	if err := p.clocks.Keep(); err != nil || !p.clocks.Lapsed() || p.clocks.Lapsed() {
		t.Errorf("Keep was late, but did not notice it; %v", err)
	}
	p.expect(t, "", 60)
}

// TestClocks_Busy changes the clock of programs whose threads read it all the time.
func TestClocks_Busy(t *testing.T) {
	binary := build(t, "go", "./testdata/goclock")
	for range 10 {
		p := start(t, binary, "busy", "busy", "busy")
		for i := range 30 {
			p.set(t, cluster.ClockShift{Offset: time.Duration(i) * time.Minute})
		}
		p.expect(t, "", 29*60)
	}
}

// A process that exits loses its memory before it becomes a zombie. The first process of a
// namespace stays in between until all others are reaped.
func TestClocks_ExitingProcess(t *testing.T) {
	testenv.NeedRoot(t)
	need(t, "nsenter")
	first := exec.Command("sleep", "600")
	first.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	testenv.Need(t, "root", first.Start())
	t.Cleanup(func() { _, _ = first.Process.Kill(), first.Wait() })
	pid := first.Process.Pid
	// cat does not reap its child in the namespace.
	start(t, "nsenter", "--pid", "--no-fork", "--target", strconv.Itoa(pid), "sh", "-c", "sleep 600 & exec cat")
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for began := time.Now(); ; time.Sleep(time.Millisecond) {
		if _, err := findImage(pid); err != nil {
			break
		}
		if time.Since(began) > time.Minute {
			t.Fatal("the killed process still has its memory")
		}
	}
	clocks := &Clocks{List: func() ([]int, error) { return []int{pid}, nil }}
	if seen, err := clocks.Read(); len(seen) > 0 || err != nil {
		t.Errorf("got %v, %v; want no clock and no error", seen, err)
	}
}

// TestMachineCode compares the embedded code with its source.
func TestMachineCode(t *testing.T) {
	need(t, "as")
	for command, want := range map[string][]byte{
		"as --64 -o $0/x hook.asm; objcopy -O binary -j .text $0/x $0/code":    hook,
		"as --64 -o $0/x reader.asm; ld -n -s --build-id=none -o $0/code $0/x": readerProgram,
	} {
		dir := t.TempDir()
		if out, err := exec.Command("sh", "-ec", command, dir).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if got, err := os.ReadFile(filepath.Join(dir, "code")); err != nil || !bytes.Equal(got, want) {
			t.Errorf("run `go generate`: the code is not that of its source; %v", err)
		}
	}
}
