package nats

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/nats-io/nats.go"

	"schism/cluster"
	"schism/history"
	"schism/nemesis"
)

// operator is the user and the password of the system account, which alone may remove a server.
const operator = "schism"

// Membership changes the meta group. NATS then moves the replicas of streams by itself.
func (s *System) Membership() nemesis.Membership { return members{s} }

// FixedReplicas marks that the stream keeps its number of replicas when servers leave.
func (*System) FixedReplicas() {}

type members struct{ *System }

// serverName is another one each time that a node is added: NATS shuns a removed name for minutes.
func serverName(v cluster.View, node string) string {
	if times := v.Added(node); times > 0 {
		return fmt.Sprintf("%s-%d", node, times)
	}
	return node
}

func (m members) List(ctx context.Context, at cluster.Node) (map[string]bool, error) {
	v, err := at.View()
	if err != nil {
		return nil, err
	}
	meta, err := m.meta(ctx, at)
	votes := map[string]bool{at.Name: true}
	for id, peer := range meta.Peers {
		name := "server " + cmp.Or(peer.Name, id)
		for _, node := range v.Nodes {
			if peer.Name == serverName(v, node) {
				name = node
			}
		}
		votes[name] = peer.Known
	}
	return votes, err
}

// Add has nothing to do: a server joins when it has a route to the leader.
func (members) Add(context.Context, cluster.Node, string) (string, error) { return "", nil }

// JoinsByItself is true, so a server that was removed may come back.
func (members) JoinsByItself() bool { return true }

func (members) Remove(ctx context.Context, at cluster.Node, node string) error {
	v, err := at.View()
	if err != nil {
		return err
	}
	conn, err := nats.Connect("nats://"+at.Address(cluster.ClientPort), nats.UserInfo(operator, operator),
		nats.NoReconnect(), nats.IgnoreDiscoveredServers())
	if err != nil {
		return err
	}
	defer conn.Close()
	reply, err := conn.RequestWithContext(ctx, "$JS.API.SERVER.REMOVE",
		history.Encode(map[string]string{"peer": serverName(v, node)}))
	if err != nil {
		return err
	}
	var answer struct{ Error *struct{ Description string } }
	if err = json.Unmarshal(reply.Data, &answer); err == nil && answer.Error != nil {
		err = fmt.Errorf("%w: %s", nemesis.ErrDeclined, answer.Error.Description)
	}
	return err
}
