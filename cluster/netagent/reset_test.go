//go:build linux

package netagent

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

// vacant is a holder whose node is gone.
type vacant struct{ processes }

func (vacant) count() (Processes, error) { return Processes{}, nil }

func TestReset_Leftovers(t *testing.T) {
	if err := (&agent{processes: new(fakes)}).reset(nil); err == nil {
		t.Error("a holder with a running process counts as clean")
	}
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	err = (&agent{processes: vacant{}}).reset([]int{l.Addr().(*net.TCPAddr).Port})
	if !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("with a port in use: %v", err)
	}
}
