package netagent

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
)

const (
	protocolTCP, protocolUDP = 6, 17

	smallestIPv4, smallestIPv6, smallestTCP, smallestUDP = 20, 40, 20, 8

	tcpFlags, tcpChecksum = 13, 16 // their offsets
)

// splitIP returns the source and destination of an IPv4 or IPv6 packet, what follows its header,
// and the protocol of that.
func splitIP(packet []byte) (addresses, segment []byte, protocol byte) {
	switch {
	case len(packet) >= smallestIPv4 && packet[0]>>4 == 4:
		return packet[12:20], packet[min(len(packet), int(packet[0]&15)*4):], packet[9]
	case len(packet) >= smallestIPv6 && packet[0]>>4 == 6:
		return packet[8:40], packet[smallestIPv6:], packet[6]
	}
	return nil, nil, 0
}

// changeBit changes one random bit in the data of an IP packet, and makes the checksum right, so
// that the receiver accepts it. It returns false if the packet has no data.
func changeBit(packet []byte) bool {
	addresses, segment, protocol := splitIP(packet)
	var data, sum int // where they begin
	switch {
	case protocol == protocolTCP && len(segment) >= smallestTCP:
		data, sum = int(segment[12]>>4)*4, tcpChecksum
	case protocol == protocolUDP && len(segment) >= smallestUDP:
		data, sum = smallestUDP, 6
	}
	if data == 0 || len(segment) <= data {
		return false
	}
	segment[data+rand.IntN(len(segment)-data)] ^= 1 << rand.IntN(8)
	setChecksum(addresses, segment, protocol, sum)
	return true
}

// asReset returns a copy of a TCP packet that breaks its connection.
func asReset(packet []byte) []byte {
	const reset = 4
	packet = slices.Clone(packet)
	addresses, segment, protocol := splitIP(packet)
	segment[tcpFlags] = reset
	setChecksum(addresses, segment, protocol, tcpChecksum)
	return packet
}

// setChecksum corrects the checksum at the offset sum of a segment.
func setChecksum(addresses, segment []byte, protocol byte, sum int) {
	binary.BigEndian.PutUint16(segment[sum:], 0)
	total := uint32(protocol) + uint32(len(segment))
	total = addWords(addWords(total, addresses), segment)
	right := ^uint16(total)
	if right == 0 {
		right = 0xffff // in UDP, 0 means that there is no checksum
	}
	binary.BigEndian.PutUint16(segment[sum:], right)
}

// addWords adds the 16-bit words of b in ones' complement.
func addWords(total uint32, b []byte) uint32 {
	for ; len(b) > 1; b = b[2:] {
		total += uint32(binary.BigEndian.Uint16(b))
		total = total&0xffff + total>>16
	}
	if len(b) == 1 {
		total += uint32(b[0]) << 8
	}
	return total&0xffff + total>>16
}
