package exec

import (
	"bufio"
	"context"
	"errors"
	"os"
	"sync"
	"syscall"
	"time"
)

const (
	// maxLine bounds an answer, in bytes. A list of a million numbers fits in.
	maxLine = 8 << 20
	// grace is how long a program may take to end before it is killed.
	grace = time.Second
	// lastLook is how long a program that is about to end is listened to.
	lastLook = time.Millisecond
)

// program is a running client program.
type program struct {
	*process
	stdin  *os.File
	stdout *os.File
	lines  *bufio.Reader // of stdout
	stderr *output
	ending sync.Once
}

// start starts a program, and connects its standard files.
func start(launch launcher, log *nodeLog) (_ *program, err error) {
	childIn, stdin, errIn := os.Pipe()
	stdout, childOut, errOut := os.Pipe()
	stderr, childErr, errErr := os.Pipe()
	defer func() {
		unneeded := []*os.File{childIn, childOut, childErr}
		if err != nil {
			unneeded = append(unneeded, stdin, stdout, stderr)
		}
		for _, f := range unneeded {
			f.Close() // a pipe that failed is nil, which Close accepts
		}
	}()
	if err := errors.Join(errIn, errOut, errErr); err != nil {
		return nil, err
	}
	p := &program{stdin: stdin, stdout: stdout, lines: bufio.NewReaderSize(stdout, 64<<10)}
	if p.process, err = launch(childIn, childOut, childErr); err != nil {
		return nil, err
	}
	p.stderr = log.follow(stderr, p.pid)
	return p, nil
}

var errSilent = errors.New("no answer in time")

// ask sends a line, which may be empty, and returns the next line that the program writes.
func (p *program) ask(ctx context.Context, line []byte) ([]byte, error) {
	deadline, _ := ctx.Deadline()
	if err := errors.Join(p.stdin.SetWriteDeadline(deadline), p.stdout.SetReadDeadline(deadline)); err != nil {
		return nil, err
	}
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(interrupted)
		// Without a deadline, or before it, ctx may end too. The next request sets new ones.
		_ = p.stdin.SetWriteDeadline(time.Unix(1, 0))
		_ = p.stdout.SetReadDeadline(time.Unix(1, 0))
	})
	defer func() {
		if !stop() {
			<-interrupted // it must not end the next wait
		}
	}()
	_, unsent := p.stdin.Write(line)
	line, err := p.read()
	if unsent != nil && err == nil {
		err = broke("it wrote a line without a request, and ended: %s", excerpt(line))
	}
	switch {
	case err == nil:
		return line, nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, errSilent
	case errors.As(err, new(protocolError)):
		return nil, err
	}
	return nil, p.death()
}

// read returns the next line. Half a line, after which the program ends, is none.
func (p *program) read() ([]byte, error) {
	line, err := p.lines.ReadSlice('\n')
	if err == nil {
		return line, nil
	}
	whole := append([]byte(nil), line...)
	for errors.Is(err, bufio.ErrBufferFull) {
		if len(whole) > maxLine {
			return nil, broke("it answered with a line of more than %d bytes: %s", maxLine, excerpt(whole))
		}
		line, err = p.lines.ReadSlice('\n')
		whole = append(whole, line...)
	}
	return whole, err
}

// unasked is what the program wrote without a request, if that is known by now.
func (p *program) unasked() []byte {
	if p.lines.Buffered() == 0 {
		return nil
	}
	line, _ := p.lines.Peek(p.lines.Buffered())
	return line
}

// hear waits a moment for what the program may still write.
func (p *program) hear() {
	if p.lines.Buffered() == 0 && p.stdout.SetReadDeadline(time.Now().Add(lastLook)) == nil {
		_, _ = p.lines.Peek(1) // mostly the deadline passes
	}
}

// death says how the program ended, after it has closed its output.
func (p *program) death() error {
	select {
	case <-p.gone:
	case <-time.After(grace):
		return errors.New("the client program closed its standard output")
	}
	how := "the client program ended: " + p.howEnded()
	if last := p.stderr.lastLine(); last != "" {
		how += ": " + last
	}
	return errors.New(how)
}

// end asks the program to end, and kills it if it does not. It does not wait for that.
func (p *program) end() {
	p.ending.Do(func() {
		p.stdin.Close()
		go func() {
			defer p.stdout.Close()
			if p.ended() {
				return
			}
			p.signal(syscall.SIGTERM)
			select {
			case <-p.gone:
			case <-time.After(grace):
				p.signal(syscall.SIGKILL)
			}
		}()
	})
}
