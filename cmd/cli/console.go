package cli

import (
	"errors"
	"io"
	"os"
	"syscall"

	"schism/history"
)

// console is standard output or standard error. Every command writes to them through it, so that
// text from files, such as keys, node names and errors, cannot control the terminal.
type console struct {
	file *os.File
	// pause keeps the lines about waits away while a write lasts, which is long if a pager reads it.
	pause func() (resume func())
	// closed interrupts the command when the reader of a pipe is gone. Further output is dropped.
	closed func(cause error)
}

func (c console) Write(b []byte) (int, error) {
	defer c.pause()()
	if _, err := c.file.WriteString(history.Plain(string(b))); errors.Is(err, syscall.EPIPE) {
		c.closed(err)
	} else if err != nil {
		return 0, err
	}
	return len(b), nil
}

// fileOf returns the file behind a console, for our own colours and cursor movements, or nil if w
// is something else. Everything else that is written to the file must go through history.Plain.
func fileOf(w io.Writer) *os.File {
	c, _ := w.(console)
	return c.file
}
