package exec

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A run starts dozens of programs, and Python needs 100 ms or more for itself and its libraries.
// That can be a third of the processor time of a hunt. So one interpreter loads them, and forks.

//go:embed forker.py
var forkerSource string

// forkerOf returns the command of a forker, or nil unless a command only runs a script in Python.
// On macOS, system libraries do not survive a fork.
func forkerOf(c Command) Command {
	script := 1
	for script < len(c) && slices.Contains([]string{"-u", "-B", "-E", "-I", "-O", "-s", "-S"}, c[script]) {
		script++
	}
	if runtime.GOOS != "linux" || script == len(c) || !strings.HasSuffix(c[script], ".py") ||
		strings.TrimRight(filepath.Base(c[0]), ".0123456789") != "python" {
		return nil
	}
	return slices.Concat(c[:script], Command{"-c", forkerSource}, c[script:])
}

// forker is the interpreter for the programs with one environment.
type forker struct {
	*process
	socket *os.File
	ready  chan struct{} // closed when it has loaded the libraries, or has given up
	usual  launcher      // starts the script without it, which also shows the script's errors
}

func newForker(c Command, dir string, env []string) (f *forker, err error) {
	syscall.ForkLock.RLock()
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET, 0)
	if err == nil {
		syscall.CloseOnExec(ends[0])
		syscall.CloseOnExec(ends[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, err
	}
	f = &forker{socket: os.NewFile(uintptr(ends[0]), "forker"), ready: make(chan struct{}), usual: spawn(c, dir, env)}
	theirs := os.NewFile(uintptr(ends[1]), "forker")
	defer theirs.Close()
	if f.process, err = spawn(forkerOf(c), dir, env)(theirs, theirs, theirs); err != nil {
		return nil, errors.Join(err, f.socket.Close())
	}
	go func() {
		defer close(f.ready)
		first := []byte{1} // of a message; the others are what libraries print
		for err := error(nil); err == nil && first[0] != 0; {
			_, err = f.socket.Read(first)
		}
	}()
	return f, nil
}

// launch is a launcher, once the forker is ready.
func (f *forker) launch(stdin, stdout, stderr *os.File) (*process, error) {
	reports, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	files := syscall.UnixRights(int(stdin.Fd()), int(stdout.Fd()), int(stderr.Fd()), int(theirs.Fd()))
	err = errors.Join(syscall.Sendmsg(int(f.socket.Fd()), []byte{0}, files, nil, 0), theirs.Close(),
		reports.SetReadDeadline(time.Now().Add(openTime)))
	p := &process{gone: make(chan struct{})}
	if err == nil {
		_, err = fmt.Fscanln(reports, &p.pid)
	}
	if err != nil {
		reports.Close()
		f.signal(syscall.SIGKILL) // it must not fork later
		return f.usual(stdin, stdout, stderr)
	}
	go func() {
		defer reports.Close()
		status := syscall.WaitStatus(syscall.SIGKILL) // if the forker dies
		_ = reports.SetReadDeadline(time.Time{})
		_, _ = fmt.Fscanln(reports, &status)
		p.bury(status)
	}()
	return p, nil
}

// close ends the interpreter, after its programs.
func (f *forker) close() {
	f.signal(syscall.SIGKILL)
	<-f.gone
	<-f.ready
	f.socket.Close()
}
