package netagent

import (
	"bytes"
	"math/bits"
	"testing"
)

// addedUp is 0xffff for a packet whose checksum is right.
func addedUp(packet []byte) uint32 {
	segment := packet[20:]
	return addWords(addWords(uint32(packet[9])+uint32(len(segment)), packet[12:20]), segment)
}

func TestChangeBit(t *testing.T) {
	header := func(protocol byte) []byte {
		return []byte{0x45, 0, 0, 0, 0, 0, 0, 0, 64, protocol, 0, 0, 10, 0, 0, 2, 10, 0, 0, 3}
	}
	tcp := append(header(protocolTCP), 1, 2, 3, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0x50, 0, 0, 0, 0, 0, 0, 0)
	udp := append(header(protocolUDP), 1, 2, 3, 4, 0, 11, 0, 0)
	for name, c := range map[string]struct {
		packet  []byte
		data    int
		changes bool
	}{
		"TCP":              {append(bytes.Clone(tcp), "some text"...), 40, true},
		"UDP":              {append(bytes.Clone(udp), "odd"...), 28, true},
		"TCP without data": {tcp, 40, false},
		"another protocol": {append(header(1), "some long enough text"...), 20, false},
		"cut off":          {tcp[:30], 30, false},
		"empty":            {nil, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			for range 100 {
				now := bytes.Clone(c.packet)
				if changeBit(now) != c.changes {
					t.Fatalf("changed: %t", !c.changes)
				}
				changed := 0
				for i := range now[c.data:] {
					changed += bits.OnesCount8(now[c.data+i] ^ c.packet[c.data+i])
				}
				if c.changes != (changed == 1) || c.changes && addedUp(now) != 0xffff {
					t.Fatalf("%d bits changed, and the words add up to %#x", changed, addedUp(now))
				}
			}
		})
	}
}
