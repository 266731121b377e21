//go:build !linux

package netns

import (
	"errors"
	"io"
	"syscall"
)

var errLinux = errors.New("only Linux has network namespaces")

func privileged() (*syscall.SysProcAttr, error) { return nil, errLinux }

// Serve returns an error.
func Serve(io.Reader, io.Writer, io.Writer) error { return errLinux }
