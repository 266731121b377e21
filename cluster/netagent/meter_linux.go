package netagent

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// meter counts the bytes of data that arrive over IPv4 during a time, by their source. It returns
// at once, and calls done on another goroutine. A packet socket leaves nothing behind, and costs
// nothing between two measurements.
func meter(during time.Duration, done func(map[netip.Addr]uint64)) error {
	ipv4 := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, int(ipv4))
	if err != nil {
		return fmt.Errorf("cannot open a packet socket: %w", err)
	}
	socket := os.NewFile(uintptr(fd), "packets")
	if err := socket.SetReadDeadline(time.Now().Add(during)); err != nil {
		socket.Close()
		return err
	}
	go func() {
		defer socket.Close()
		received := make(map[netip.Addr]uint64)
		for {
			var head packetHead
			if _, err := socket.Read(head[:]); err != nil {
				done(received)
				return
			}
			received[netip.AddrFrom4([4]byte(head[12:]))] += uint64(max(0, head.payload()))
		}
	}()
	return nil
}

// packetHead has room for the longest header of IPv4, and the fixed part of that of TCP.
type packetHead [80]byte

// payload returns how many bytes of data the packet has for the node.
func (h *packetHead) payload() int {
	const udpHeader = 8
	ipHeader := 4 * int(h[0]&15)
	inner, size := h[ipHeader:], int(binary.BigEndian.Uint16(h[2:]))-ipHeader
	switch {
	case h[9] == unix.IPPROTO_TCP:
		return size - 4*int(inner[12]>>4)
	case h[9] == unix.IPPROTO_UDP && binary.BigEndian.Uint16(inner[2:]) != ProbePort:
		return size - udpHeader
	}
	return 0
}
