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
