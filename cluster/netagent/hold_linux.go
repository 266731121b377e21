package netagent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"strings"
	"sync"

	"schism/cluster"
)

// hold keeps the packets that old TCP connections send from one source, as if they took a slow way
// through the network. It knows new connections by their SYN.
type hold struct {
	most    int           // connections; 0: the hold is over
	resets  bool          // it keeps no packets, but turns them into resets
	kept    map[flow]bool // false: the connection is new
	packets []packet      // in the order of their arrival
	seen    cluster.Held
}

// flow is a connection from one source, by its ports.
type flow struct{ from, to uint16 }

// claims reports whether a packet belongs to the hold. It gets all of a connection from its first
// data on, so that its end does not pass them.
func (h *hold) claims(p packet) bool {
	_, segment, protocol := splitIP(p.payload)
	if protocol != protocolTCP || len(segment) < smallestTCP {
		return false
	}
	const syn = 2
	f := flow{binary.BigEndian.Uint16(segment), binary.BigEndian.Uint16(segment[2:])}
	switch kept, known := h.kept[f]; {
	case kept:
	case segment[tcpFlags]&syn != 0:
		h.kept[f] = false
		return false
	case len(segment) <= int(segment[12]>>4)*4: // it has no data
		return false
	case known || h.seen.Connections == h.most:
		h.seen.Overtaken = h.seen.Connections
		return false
	default:
		h.kept[f] = true
		h.seen.Connections++
	}
	return true
}

// setHolds begins and ends holds, as q.how says.
func (q *queue) setHolds() (err error) {
	if q.holds == nil {
		q.holds = make(map[netip.Addr]*hold)
	}
	wanted := make(map[netip.Addr]bool)
	for _, l := range q.how {
		wanted[l.source] = l.Hold > 0
		if h := q.holds[l.source]; l.Hold > 0 && (h == nil || h.most == 0) {
			q.holds[l.source] = &hold{most: l.Hold, resets: l.Reset, kept: make(map[flow]bool)}
		}
	}
	table := sync.OnceValues(tcpSockets)
	for source, h := range q.holds {
		if h.most > 0 && !wanted[source] {
			err = errors.Join(err, q.endHold(h, table))
		}
	}
	return err
}

// endHold returns all packets. They are the next ones of their connections, so a socket that is
// still open takes them.
func (q *queue) endHold(h *hold, table func() (string, error)) (err error) {
	for f, kept := range h.kept {
		if !kept {
			continue
		}
		var sockets string
		if sockets, err = table(); established(sockets, f) {
			h.seen.Delivered++
		} else {
			h.seen.Closed++
		}
	}
	for _, p := range h.packets {
		q.giveBack(p)
	}
	*h = hold{seen: h.seen}
	return err
}

// tcpSockets returns the kernel's table of the sockets in the namespace of this thread. That
// is slow, because the kernel walks the sockets of the whole machine for it.
func tcpSockets() (string, error) {
	v4, err := os.ReadFile("/proc/thread-self/net/tcp")
	v6, err6 := os.ReadFile("/proc/thread-self/net/tcp6")
	if !errors.Is(err6, fs.ErrNotExist) { // the kernel may have no IPv6
		err = errors.Join(err, err6)
	}
	return string(v4) + string(v6), err
}

// established looks for a line such as "3: 0201287F:1F90 0101287F:C350 01 ...".
func established(sockets string, f flow) bool {
	local, remote := fmt.Sprintf(":%04X", f.to), fmt.Sprintf(":%04X", f.from)
	for line := range strings.Lines(sockets) {
		if w := strings.Fields(line); len(w) > 3 && strings.HasSuffix(w[1], local) && strings.HasSuffix(w[2], remote) &&
			w[3] == "01" {
			return true
		}
	}
	return false
}

func (q *queue) countHeld() (map[netip.Addr]cluster.Held, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	held := make(map[netip.Addr]cluster.Held)
	table := sync.OnceValues(tcpSockets)
	for source, h := range q.holds {
		seen := h.seen
		for f, kept := range h.kept {
			if !h.resets || !kept {
				continue
			}
			sockets, err := table()
			if err != nil {
				return nil, err
			}
			if !established(sockets, f) {
				seen.Closed++
			}
		}
		held[source] = seen
	}
	return held, nil
}
