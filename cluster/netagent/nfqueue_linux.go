package netagent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// This file speaks the kernel's protocol for NFQUEUE, as in linux/netfilter/nfnetlink_queue.h.

const (
	messagePacket  = unix.NFNL_SUBSYS_QUEUE << 8
	messageVerdict = unix.NFNL_SUBSYS_QUEUE<<8 | 1
	messageConfig  = unix.NFNL_SUBSYS_QUEUE<<8 | 2

	configCommand, configParams, configLength, configMask, configFlags = 1, 2, 3, 4, 5

	commandBind          = 1
	copyMeta, copyPacket = 1, 2
	flagGSO              = 4 // packets of up to 64 kB arrive whole, which is five times as fast

	packetHeader, verdictHeader, packetMark, packetPayload = 1, 2, 3, 10

	verdictRepeat = 4 // the packet passes the firewall again

	netlinkHeader, queueHeader, attributeHeader = 16, 4, 4
)

// packet is a packet that the kernel holds until it gets a verdict.
type packet struct {
	queue   uint16
	id      uint32
	payload []byte // nil: it stays as it is
	due     time.Time
}

// attribute encodes an attribute, with the padding behind it.
func attribute(kind uint16, value []byte) []byte {
	b := binary.NativeEndian.AppendUint16(nil, uint16(attributeHeader+len(value)))
	b = append(binary.NativeEndian.AppendUint16(b, kind), value...)
	return append(b, make([]byte, -len(b)&3)...)
}

func number(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }

// send sends a message about a queue to the kernel.
func (q *queue) send(kind, flags, number uint16, attributes ...[]byte) error {
	b := make([]byte, netlinkHeader, netlinkHeader+queueHeader+64)
	b = append(b, unix.AF_UNSPEC, 0)
	b = binary.BigEndian.AppendUint16(b, number)
	for _, a := range attributes {
		b = append(b, a...)
	}
	binary.NativeEndian.PutUint32(b, uint32(len(b)))
	binary.NativeEndian.PutUint16(b[4:], kind)
	binary.NativeEndian.PutUint16(b[6:], unix.NLM_F_REQUEST|flags)
	return unix.Sendto(q.socket, b, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK})
}

// configure opens a queue, or changes it. The kernel sends the content of packets only where it may
// change, or where their connection matters.
func (q *queue) configure(n uint16, i Impairment) error {
	mode := byte(copyMeta)
	if i.Corrupt > 0 || i.Hold > 0 {
		mode = copyPacket
	}
	err := q.send(messageConfig, 0, n, attribute(configCommand, []byte{commandBind, 0, 0, unix.AF_INET}))
	// The bind of a queue that is open already fails, which the kernel reports only if asked.
	err = errors.Join(err, q.send(messageConfig, 0, n,
		attribute(configParams, append(number(0xffff), mode)),
		attribute(configLength, number(queueLength)),
		attribute(configMask, number(flagGSO)), attribute(configFlags, number(flagGSO))))
	if err != nil {
		return fmt.Errorf("open the packet queue %d: %w", n, err)
	}
	return nil
}

// giveBack returns a packet. The kernel knows it no longer if its queue was closed.
func (q *queue) giveBack(p packet) {
	attributes := [][]byte{
		attribute(verdictHeader, append(number(verdictRepeat), number(p.id)...)),
		attribute(packetMark, number(released)),
	}
	if p.payload != nil {
		attributes = append(attributes, attribute(packetPayload, p.payload))
	}
	_ = q.send(messageVerdict, 0, p.queue, attributes...)
}

// parsePackets returns the packets in what the kernel has sent. Their payload refers to b.
func parsePackets(b []byte) (all []packet) {
	for len(b) >= netlinkHeader+queueHeader {
		length := int(binary.NativeEndian.Uint32(b))
		if length < netlinkHeader+queueHeader || length > len(b) {
			return all
		}
		if binary.NativeEndian.Uint16(b[4:]) == messagePacket {
			p := packet{queue: binary.BigEndian.Uint16(b[netlinkHeader+2:])}
			for rest := b[netlinkHeader+queueHeader : length]; len(rest) >= attributeHeader; {
				size := int(binary.NativeEndian.Uint16(rest))
				if size < attributeHeader || size > len(rest) {
					break
				}
				switch value := rest[attributeHeader:size]; binary.NativeEndian.Uint16(rest[2:]) {
				case packetHeader:
					p.id = binary.BigEndian.Uint32(value)
				case packetPayload:
					p.payload = value
				}
				rest = rest[min(len(rest), (size+3)&^3):]
			}
			all = append(all, p)
		}
		b = b[min(len(b), (length+3)&^3):]
	}
	return all
}
