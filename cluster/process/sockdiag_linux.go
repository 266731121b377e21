package process

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// This file speaks sock_diag(7). The tables in /proc/net take much longer to read, and lack the
// peers of Unix sockets.

const (
	// tcpStates are those of a socket that a process can still use: established, connecting, half
	// closed, and listening.
	tcpStates = 1<<1 | 1<<2 | 1<<4 | 1<<5 | 1<<8 | 1<<10
	timeWait  = 1 << 6
	allStates = 1<<32 - 1

	inetRequest, inetAnswer = 56, 72 // sizes of inet_diag_req_v2 and inet_diag_msg
	unixRequest, unixAnswer = 24, 16 // sizes of unix_diag_req and unix_diag_msg
	inetMemory              = 7      // the attribute INET_DIAG_SKMEMINFO
	unixPeer                = 2      // the attribute UNIX_DIAG_PEER
)

var host = binary.NativeEndian

// diagnose visits the sockets of this network namespace, one kind after the other, until enough
// returns true.
func diagnose(buffer []byte, enough func() bool, visit func(socket)) (failed error) {
	for _, kind := range []struct {
		protocol string
		family   byte
		states   uint32
	}{
		{tcp, unix.AF_INET, tcpStates}, {unixSocket, unix.AF_UNIX, allStates}, {udp, unix.AF_INET, allStates},
		{udp, unix.AF_INET6, allStates}, {tcp, unix.AF_INET6, tcpStates}, // the lists for TCP take longest
	} {
		if enough() {
			break
		}
		err := dump(diagRequest(kind.protocol, kind.family, kind.states), buffer, func(answer []byte) {
			if s, ok := parseSocket(kind.protocol, answer); ok {
				visit(s)
			}
		})
		if err != nil {
			failed = fmt.Errorf("the kernel does not list %s sockets: %w", kind.protocol, err)
		}
	}
	return failed
}

func diagRequest(protocol string, family byte, states uint32) []byte {
	request := make([]byte, inetRequest)
	switch protocol {
	case tcp:
		request[1] = unix.IPPROTO_TCP
	case udp:
		request[1], request[2] = unix.IPPROTO_UDP, 1<<(inetMemory-1)
	default:
		request = request[:unixRequest]
		host.PutUint32(request[12:], 1<<unixPeer)
	}
	request[0] = family
	host.PutUint32(request[4:], states)
	return request
}

func parseSocket(protocol string, b []byte) (s socket, ok bool) {
	s.protocol = protocol
	switch {
	case protocol == unixSocket && len(b) >= unixAnswer:
		s.inode = host.Uint32(b[4:])
		if peer := attribute(b[unixAnswer:], unixPeer); len(peer) == 4 {
			s.peer = host.Uint32(peer)
		}
		return s, true
	case len(b) < inetAnswer:
		return s, false
	}
	address := func(ip, port []byte) netip.AddrPort {
		if b[0] == unix.AF_INET {
			ip = ip[:4]
		}
		addr, _ := netip.AddrFromSlice(ip)
		return netip.AddrPortFrom(addr.Unmap(), binary.BigEndian.Uint16(port))
	}
	s.local, s.remote, s.inode = address(b[8:24], b[4:]), address(b[24:40], b[6:]), host.Uint32(b[68:])
	s.expires = time.Duration(host.Uint32(b[52:])) * time.Millisecond
	// A UDP socket has no counters. But from its first datagram on, it keeps some memory for the next.
	if memory := attribute(b[inetAnswer:], inetMemory); len(memory) >= 4*(unix.SK_MEMINFO_FWD_ALLOC+1) {
		queued, kept := memory[4*unix.SK_MEMINFO_RMEM_ALLOC:], memory[4*unix.SK_MEMINFO_FWD_ALLOC:]
		s.received = host.Uint32(queued) > 0 || host.Uint32(kept) > 0
	}
	return s, true
}

// attribute returns the value of a netlink attribute, or nil.
func attribute(b []byte, kind uint16) []byte {
	for len(b) >= unix.SizeofRtAttr {
		size := int(host.Uint16(b))
		if size < unix.SizeofRtAttr || size > len(b) {
			break
		}
		if host.Uint16(b[2:]) == kind {
			return b[unix.SizeofRtAttr:size]
		}
		b = b[min(len(b), (size+3)&^3):]
	}
	return nil
}

// dump sends a request, and visits each answer.
func dump(request, buffer []byte, visit func(answer []byte)) error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	defer unix.Close(fd)
	header := make([]byte, unix.SizeofNlMsghdr)
	host.PutUint32(header, uint32(len(header)+len(request)))
	host.PutUint16(header[4:], unix.SOCK_DIAG_BY_FAMILY)
	host.PutUint16(header[6:], unix.NLM_F_REQUEST|unix.NLM_F_DUMP)
	if _, err := unix.Write(fd, append(header, request...)); err != nil {
		return os.NewSyscallError("write", err)
	}
	for {
		n, err := unix.Read(fd, buffer)
		if err != nil {
			return os.NewSyscallError("read", err)
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:n])
		if err != nil {
			return err
		}
		for _, m := range messages {
			if m.Header.Type != unix.NLMSG_DONE && m.Header.Type != unix.NLMSG_ERROR {
				visit(m.Data)
			} else if len(m.Data) >= 4 && host.Uint32(m.Data) != 0 {
				return unix.Errno(-int32(host.Uint32(m.Data)))
			} else {
				return nil
			}
		}
	}
}
