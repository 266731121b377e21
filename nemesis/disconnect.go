package nemesis

import (
	"context"
	"fmt"
	"math"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// Disconnect breaks each open TCP connection at the next data on a link, and loses that data. New
// connections work. A short cut loses nothing, because TCP sends the data again.
type Disconnect struct {
	Links Arrows `yaml:"links"`
}

func (f *Disconnect) Kind() string              { return "disconnect" }
func (f *Disconnect) String() string            { return "disconnect: " + inOneLine(f) }
func (f *Disconnect) MarshalYAML() (any, error) { return flowFields(*f) }

// Check reports missing links, and links to nodes that do not exist.
func (f *Disconnect) Check(nodes []string, d *strictyaml.Document) {
	if len(f.Links) == 0 {
		d.Errorf("write disconnect: {links: leader->one-follower}", []any{f}, "disconnect needs links")
		return
	}
	f.Links.check(nodes, d)
}

// Aim chooses the nodes at the ends of the links.
func (f *Disconnect) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := f.Links.links(ctx, pick, "→", "↔")
	return &breakConnections{holdData{impairLinks: impairLinks{
		fault: history.Fault{Targets: pick.Targets(), What: what},
		links: links, how: cluster.Impairment{Hold: math.MaxInt32, Reset: true},
	}}}, err
}

// breakConnections is the strike of Disconnect: a hold whose data never arrives.
type breakConnections struct{ holdData }

// silenceBound is how long a disconnect waits for data. Some links carry only a rare heartbeat.
const silenceBound = 12 * time.Second

// Bites waits until a receiver has lost a connection.
func (s *breakConnections) Bites(ctx context.Context, _ *Env) (bool, string, error) {
	held, err := s.count(ctx, s.links)
	for began := clock.Now(ctx); err == nil && held.Closed == 0 && ctx.Err() == nil &&
		clock.Since(ctx, began) < silenceBound; {
		clock.Sleep(ctx, gonePoll)
		held, err = s.count(ctx, s.links)
	}
	if held.Connections == 0 {
		return false, noOldData, err
	}
	return held.Closed > 0, fmt.Sprintf("%d of %s with new data broken at the receiver", held.Closed,
		count(held.Connections, "connection")), err
}

// Gone checks that the runtime has ended the hold. It is up to the nodes to connect again.
func (s *breakConnections) Gone(ctx context.Context, e *Env) (bool, string, error) {
	gone, _, err := s.holdData.Gone(ctx, e)
	return gone, "the links break no more connections", err
}
