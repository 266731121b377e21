package cluster

import (
	"context"
	"time"
)

// Impairment describes a link that is worse than a healthy one but not cut. The zero value is a
// healthy link.
type Impairment struct {
	Loss float64 // share of the packets that get lost, from 0 to 1
	// Rate is in bytes per second; 0: no limit. Data above the limit waits or is lost, but a burst of
	// up to two seconds' worth may pass.
	Rate int
	// Everything arrives later by Delay, give or take Jitter.
	Delay, Jitter time.Duration
	// Corrupt is the share of the packets in which one bit changes, from 0 to 1. Their checksums are
	// right, so programs get the damaged data.
	Corrupt float64
	// Hold is a number of TCP connections that existed before this impairment: the first ones to send
	// data. All that they send arrives only when it ends, in order. Other connections are not
	// affected. It needs a HoldCounter.
	Hold int
	// Reset makes the hold lose the data. The receiver gets a reset in its place at once, which
	// counts as Held.Closed. The sender may not notice that until the hold ends.
	Reset bool
}

// HoldCounter is an optional interface of a Cluster whose links can have Impairment.Hold.
type HoldCounter interface {
	// CountHeld describes the current hold of each link, or its last one.
	CountHeld(ctx context.Context) (map[Link]Held, error)
}

// Held counts the connections whose data a link has held back.
type Held struct {
	Connections int `json:"connections"`
	Overtaken   int `json:"overtaken"` // later data of another connection arrived during the hold
	Delivered   int `json:"delivered"` // the receiver got the data after the hold
	Closed      int `json:"closed"`    // the receiver had closed the connection by then
}

// Plus returns the sum of both counts.
func (h Held) Plus(i Held) Held {
	return Held{h.Connections + i.Connections, h.Overtaken + i.Overtaken, h.Delivered + i.Delivered, h.Closed + i.Closed}
}

// Impairer makes links worse without cutting them.
type Impairer interface {
	// Impair applies exactly these impairments, and removes all others. Cuts are separate, and stay as
	// they are.
	Impair(ctx context.Context, links map[Link]Impairment) error
	// SendLoad sends a load over each link, and returns what arrived within load.Wait. It returns
	// earlier if everything has arrived. The confirmation does not use the faulty network.
	SendLoad(ctx context.Context, links []Link, load Load) (map[Link]Arrivals, error)
}

// Load is what SendLoad sends over each link.
type Load struct {
	Messages int
	Size     int           // size of one message in bytes, 100 to 1400, so that it fits into a packet
	Over     time.Duration // the messages are spread over this time
	Wait     time.Duration // counted from the first message
}

// Arrivals are the messages of a Load that arrived over a link, unchanged and in time.
type Arrivals struct {
	Messages int `json:"messages"`
	// Late is how many were due after the last one that arrived. A busy machine may only have delayed
	// these, so they show no loss.
	Late int `json:"late,omitempty"`
	// How long the fastest and the slowest of them were on their way. A runtime may leave out the time
	// on the wire between two machines, which no fault changes.
	Fastest time.Duration `json:"fastest_ns,omitempty"`
	Slowest time.Duration `json:"slowest_ns,omitempty"`
}

// Add counts a message that was on its way for this time.
func (a *Arrivals) Add(took time.Duration) {
	if a.Messages == 0 || took < a.Fastest {
		a.Fastest = took
	}
	a.Slowest = max(a.Slowest, took)
	a.Messages++
}
