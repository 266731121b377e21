//go:build !linux

package netns

import (
	"context"
	"errors"
	"io"
	"os"
	"syscall"
)

var errLinux = errors.New("only Linux has network namespaces")

func privileged() (*syscall.SysProcAttr, error) { return nil, errLinux }

func socketPair() (ours, theirs *os.File, err error) { return nil, nil, errLinux }

func (*Network) offerShortcuts(context.Context) {}

// Serve returns an error.
func Serve(io.Reader, io.Writer, io.Writer) error { return errLinux }
