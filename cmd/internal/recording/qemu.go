package recording

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"schism/cluster/watchdog"
	"schism/cmd/internal/recording/guest"
	"schism/internal/child"
	"schism/internal/lazy"
	"schism/internal/untar"
)

const qemuProgram = "qemu-system-x86_64"

// machine has the settings that differ between recordings.
type machine struct {
	Seed  uint32    `json:"seed"`  // of its random numbers
	Clock time.Time `json:"clock"` // its wall clock at the start
}

// kernelLine is the command line of the kernel. It leaves out the self-tests and the tracing, which
// take two thirds of the boot.
var kernelLine = fmt.Sprintf("console=ttyS0 loglevel=3 panic=-1 edd=off reboot=t mitigations=off nokaslr norandmaps "+
	"tsc=reliable init_on_alloc=0 cryptomgr.notests initcall_blacklist=load_system_certificate_list,init_blk_tracer,"+
	"crypto_kdf108_init,slab_sysfs_init,tracer_init_tracefs,trace_eval_init memmap=%#x$%#x rdinit=%s -- guest init",
	guest.MailboxSize, guest.Mailbox, guest.Program)

// arguments describes the machine to QEMU, which runs in a folder with the files of a recording.
// The machine has no disk and no network. A recording cannot add arguments, because it may come
// from anywhere. Any change here needs a new format.
func (m machine) arguments(mode, events string) []string {
	return []string{
		"-no-user-config", "-nodefaults", "-display", "none", "-nic", "none", "-no-reboot", "-no-shutdown", "-S",
		"-machine", "microvm,acpi=off,pit=on,pic=on,rtc=on", "-m", "3072", "-accel", "tcg,tb-size=512",
		"-cpu", "Westmere,+rdrand,+xsave,+avx,+avx2,+abm,+bmi1,+bmi2,+f16c,+fma,+movbe", "-seed", fmt.Sprint(m.Seed),
		"-rtc", "clock=vm,base=" + m.Clock.UTC().Format("2006-01-02T15:04:05"),
		"-icount", "shift=0,sleep=off,align=off,rr=" + mode + ",rrfile=" + events,
		"-L", ".", "-bios", firmwareFile, "-kernel", kernelFile, "-initrd", rootFile, "-append", kernelLine,
		"-device", fmt.Sprintf("loader,file=%s,addr=%#x,force-raw=on", jobFile, guest.Mailbox),
		"-serial", "stdio", "-chardev", "socket,id=monitor,fd=3", "-mon", "chardev=monitor,mode=control",
	}
}

// qemu is a running emulator.
type qemu struct {
	dir      string
	cmd      *exec.Cmd
	exited   chan struct{}
	watchdog *watchdog.Watchdog
	stub     net.Conn    // speaks the protocol of gdb; nil unless it was asked for
	held     atomic.Bool // it may stand still for any time

	asking  sync.Mutex
	monitor net.Conn // speaks QMP
	answers chan answer

	said lastLines // by QEMU and by the machine's console
}

type answer struct {
	Return json.RawMessage
	Error  *struct{ Desc string }
}

// start starts a machine that does not run yet. console gets its lines.
func start(dir string, args []string, stub bool, console func(string)) (q *qemu, err error) {
	q = &qemu{dir: dir, cmd: exec.Command(qemuProgram, args...), exited: make(chan struct{}),
		answers: make(chan answer, 1)}
	defer func() {
		for _, theirs := range q.cmd.ExtraFiles {
			theirs.Close()
		}
	}()
	if q.monitor, err = q.connect(); err == nil && stub {
		q.cmd.Args = append(q.cmd.Args, "-chardev", "socket,id=stub,fd=4", "-gdb", "chardev:stub")
		q.stub, err = q.connect()
	}
	if err != nil {
		return nil, err
	}
	output, printed := io.Pipe()
	q.cmd.Dir, q.cmd.Stdout, q.cmd.Stderr, q.cmd.SysProcAttr = dir, printed, printed, child.InGroup(0)
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the kernel kills QEMU when this thread ends
		err := q.cmd.Start()
		if started <- err; err == nil {
			_ = q.cmd.Wait() // ProcessState has the status
		}
		printed.Close()
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	go q.readConsole(output, console)
	go q.readAnswers()
	if !child.OrphansDie {
		if q.watchdog, err = watchdog.New(); err == nil {
			err = q.watchdog.Add(q.cmd.Process.Pid)
		}
	}
	if err == nil {
		err = q.ask("qmp_capabilities", nil, nil)
	}
	if err != nil {
		q.kill()
	}
	return q, err
}

// connect returns a connection whose other end is the next file of QEMU.
func (q *qemu) connect() (net.Conn, error) {
	syscall.ForkLock.RLock()
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	syscall.CloseOnExec(pair[0])
	syscall.CloseOnExec(pair[1])
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, err
	}
	ours := os.NewFile(uintptr(pair[0]), "qemu")
	defer ours.Close()
	q.cmd.ExtraFiles = append(q.cmd.ExtraFiles, os.NewFile(uintptr(pair[1]), "qemu"))
	return net.FileConn(ours)
}

// noise matches what the kernel and QEMU say about each of these machines.
var noise = lazy.Regexp(`A valid RSDP was not found|No config space access function|TCG doesn't support|reboot: `)

func (q *qemu) readConsole(output io.Reader, console func(string)) {
	defer close(q.exited)
	lines := bufio.NewReader(output)
	for {
		line, err := lines.ReadString('\n')
		if line = strings.TrimRight(line, "\r\n"); line != "" && !noise().MatchString(line) {
			q.said.add(line)
			console(line)
		}
		if err != nil {
			return
		}
	}
}

func (q *qemu) readAnswers() {
	for messages := json.NewDecoder(q.monitor); ; {
		var a answer
		if messages.Decode(&a) != nil {
			return
		}
		if a.Return != nil || a.Error != nil { // else it is an event
			q.answers <- a
		}
	}
}

// These limit how many looks may find that QEMU has not answered, or that it answers but its
// machine executes nothing. In contrast to a deadline, a count stands still while this process
// does.
const (
	lookEvery            = 100 * time.Millisecond
	mostSilent, mostIdle = 3000, 150
)

// ask executes a command of QMP.
func (q *qemu) ask(command string, arguments map[string]any, result any) error {
	q.asking.Lock()
	defer q.asking.Unlock()
	request := map[string]any{"execute": command}
	if arguments != nil {
		request["arguments"] = arguments
	}
	_ = json.NewEncoder(q.monitor).Encode(request) // it fails only if QEMU has ended
	for range mostSilent {
		select {
		case a := <-q.answers:
			if a.Error != nil {
				return fmt.Errorf("QEMU refuses the command %s: %s", command, a.Error.Desc)
			}
			if result == nil {
				return nil
			}
			return json.Unmarshal(a.Return, result)
		case <-q.exited:
			return fmt.Errorf("QEMU has ended (%v)%v", q.cmd.ProcessState, &q.said)
		case <-time.After(lookEvery):
		}
	}
	q.kill()
	return fmt.Errorf("QEMU has not answered for %v%v", mostSilent*lookEvery, &q.said)
}

// state returns what the machine does, and how many instructions it has executed.
func (q *qemu) state() (status string, instructions int64, err error) {
	var state struct {
		Status string
		Icount int64
	}
	if err = q.ask("query-status", nil, &state); err == nil {
		err = q.ask("query-replay", nil, &state)
	}
	return state.Status, state.Icount, err
}

// await returns when the machine has ended. Unless it is held, it must execute something: a replay
// that has diverged may wait for ever.
func (q *qemu) await(ctx context.Context, progress func(instructions int64)) error {
	var last int64
	for idle := 0; idle < mostIdle; idle++ {
		status, instructions, err := q.state()
		if err != nil || status == "shutdown" {
			return err
		}
		if instructions != last || status != "running" && q.held.Load() {
			last, idle = instructions, 0
			progress(instructions)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(lookEvery):
		}
	}
	return fmt.Errorf("the machine has executed nothing for %v%v", mostIdle*lookEvery, &q.said)
}

// memory returns a part of the machine's physical memory.
func (q *qemu) memory(address, size uint64) ([]byte, error) {
	const file = "memory"
	defer os.Remove(filepath.Join(q.dir, file))
	if err := q.ask("pmemsave", map[string]any{"val": address, "size": size, "filename": file}, nil); err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(q.dir, file))
}

// results writes the files that a machine has left in its mailbox into a folder.
func (q *qemu) results(into string) error {
	size, err := q.memory(guest.Mailbox, 8)
	if err != nil {
		return err
	}
	if binary.LittleEndian.Uint64(size) > guest.MailboxSize { // it still holds the job
		return fmt.Errorf("the machine has ended without a result%v", &q.said)
	}
	archive, err := q.memory(guest.Mailbox+8, binary.LittleEndian.Uint64(size))
	if err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(into, 0o755), untar.Into(into, bytes.NewReader(archive)))
}

// quit ends QEMU in order, so that it writes the end of a recording.
func (q *qemu) quit() error {
	_ = q.ask("quit", nil, nil) // it may end before it answers
	select {
	case <-q.exited:
	case <-time.After(mostSilent * lookEvery):
		q.kill()
	}
	if !q.cmd.ProcessState.Success() {
		return fmt.Errorf("QEMU has not ended in order (%v)%v", q.cmd.ProcessState, &q.said)
	}
	return nil
}

// kill ends QEMU, if it still runs, and frees all that belongs to it.
func (q *qemu) kill() {
	_ = q.cmd.Process.Kill()
	<-q.exited
	_ = errors.Join(q.watchdog.Remove(q.cmd.Process.Pid), q.watchdog.Close(), q.monitor.Close())
	if q.stub != nil {
		q.stub.Close()
	}
}

// lastLines keeps the end of an output, for errors.
type lastLines struct {
	mu    sync.Mutex
	lines []string
}

func (l *lastLines) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !panicDetail().MatchString(line) {
		l.lines = append(l.lines[max(0, len(l.lines)-7):], line)
	}
}

// panicDetail matches the stack and the registers that the kernel prints after a panic.
var panicDetail = lazy.Regexp(`^\[ *[\d.]+\] ( |CPU:|Hardware|Call Trace|R\w+:|Code:|FS:|Kernel Offset)`)

func (l *lastLines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.lines) == 0 {
		return ""
	}
	return "; its last lines:\n    " + strings.Join(l.lines, "\n    ")
}
