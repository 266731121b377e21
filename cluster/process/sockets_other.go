//go:build !linux

package process

import (
	"errors"
	"net/netip"
	"time"
)

type socketLister struct{ apart bool }

// list claims to be costly, so that it is seldom called.
func (socketLister) list(map[int]string, bool) ([]socket, time.Duration, error) {
	return nil, time.Second, errors.New("it can list their sockets only on Linux")
}

func (socketLister) closedWithin(time.Duration) map[netip.AddrPort]int { return nil }
