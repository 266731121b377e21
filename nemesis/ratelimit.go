package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// RateLimit limits the bandwidth of links.
type RateLimit struct {
	To    Bandwidth `yaml:"to"`
	Links Arrows    `yaml:"links"`
}

// Bandwidth is in bytes per second, written as 16KB/s.
type Bandwidth int

// Bounds on a bandwidth. The proof must be able to exceed the limit without becoming a load that
// distorts its own measurement.
const (
	leastRate = 4 << 10
	mostRate  = 64 << 10
)

var errBandwidth = errors.New("write a rate such as 16KB/s, from 4KB/s to 64KB/s")

// UnmarshalText reads a rate.
func (b *Bandwidth) UnmarshalText(text []byte) error {
	digits, ok := strings.CutSuffix(string(text), "KB/s")
	n, err := strconv.Atoi(digits)
	if !ok || err != nil || n < leastRate>>10 || n > mostRate>>10 {
		return fmt.Errorf("%q: %w", text, errBandwidth)
	}
	*b = Bandwidth(n << 10)
	return nil
}

func (b Bandwidth) String() string { return strconv.Itoa(int(b)>>10) + "KB/s" }

// MarshalText writes what UnmarshalText reads.
func (b Bandwidth) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

func (r *RateLimit) Kind() string { return "rate-limit" }

func (r *RateLimit) String() string {
	return fmt.Sprintf("rate-limit: {to: %s, links: %s}", r.To, r.Links)
}

func (r *RateLimit) MarshalYAML() (any, error) { return flowFields(*r) }

// Check reports a missing rate, and links to nodes that do not exist.
func (r *RateLimit) Check(nodes []string, d *strictyaml.Document) {
	if r.To == 0 || len(r.Links) == 0 {
		d.Errorf("write rate-limit: {to: 16KB/s, links: leader<->rest}", []any{r}, "rate-limit needs both to and links")
		return
	}
	r.Links.check(nodes, d)
}

// Aim chooses the nodes at the ends of the links.
func (r *RateLimit) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := r.Links.links(ctx, pick, "→", "↔")
	if err != nil {
		return nil, err
	}
	// The load is eight times what the link carries in a second, sent in less than a second. A limit
	// may let two seconds' worth through in one burst, but that is still less than half of the load.
	const size, excess = 1000, 8
	n := excess * int(r.To) / size
	return &impairLinks{
		fault: history.Fault{Targets: pick.Targets(), What: fmt.Sprintf("to %s on %s", r.To, what)},
		links: links, how: cluster.Impairment{Rate: int(r.To)},
		load:  cluster.Load{Messages: n, Size: size, Over: 400 * time.Millisecond, Wait: 600 * time.Millisecond},
		bites: func(a cluster.Arrivals) bool { return a.Messages <= n/2 },
	}, nil
}
