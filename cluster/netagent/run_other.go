//go:build !linux

package netagent

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"time"
)

var errLinux = errors.New("the net agent runs in a Linux container; 'schism run' starts it there")

// Run returns an error: the agent only runs in a Linux container.
func Run(context.Context, io.Reader, io.Writer, io.Writer) error { return errLinux }

// Pod is a node that an agent serves from another pod.
type Pod struct {
	UID, Records string
	Containers   []string
}

// RunInPod returns an error like Run.
func RunInPod(context.Context, Pod, io.Reader, io.Writer, io.Writer) error { return errLinux }

// Guard returns an error like Run.
func Guard(context.Context, string, io.Writer) error { return errLinux }

func meter(time.Duration, func(map[netip.Addr]uint64)) error { return errLinux }
