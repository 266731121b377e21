package process

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
)

// noise changes bits on the way from one node to another.
type noise struct{ perMille atomic.Int64 }

func (n *noise) set(share float64) { n.perMille.Store(int64(share * 1000)) }

// packetSize is how many bytes a packet of a real network has at most. The stream is damaged as if
// it came in such packets.
const packetSize = 1448

// spoil changes one bit in the configured share of the packets.
func (n *noise) spoil(b []byte) {
	share := n.perMille.Load()
	for packet := range slices.Chunk(b, packetSize) {
		if share > 0 && rand.Int64N(1000) < share {
			packet[rand.IntN(len(packet))] ^= 1 << rand.IntN(8)
		}
	}
}
