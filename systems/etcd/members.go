package etcd

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/history"
	"schism/internal/lazy"
	"schism/nemesis"
)

// Membership adds a node as etcd's manual recommends: as a learner, which is then promoted.
func (e *Etcd) Membership() nemesis.Membership { return members{e.status} }

type members struct{ http *http.Client }

var _ nemesis.Promoter = members{}

// answer is that of the requests below /v3/cluster/member.
type answer struct {
	Members []member
	Message string // of an error
}

type member struct {
	ID        string
	PeerURLs  []string
	IsLearner bool
}

// declined matches the errors after which a change has no effect.
var declined = lazy.Regexp(`unhealthy cluster|not enough started members|too many learner|can only promote|` +
	`Peer URLs already exists`)

func (c members) post(ctx context.Context, at cluster.Node, action string, request any) (a answer, err error) {
	url := "http://" + at.Address(cluster.ClientPort) + "/v3/cluster/member/" + action
	switch status, _, err := jsonhttp.Post(ctx, c.http, url, history.Encode(request), &a); {
	case err != nil || status == http.StatusOK:
		return a, err
	case declined().MatchString(a.Message):
		return a, fmt.Errorf("%w: %s: %s", nemesis.ErrDeclined, at.Name, a.Message)
	}
	return a, fmt.Errorf("%s: %s", at.Name, a.Message)
}

// read returns the members that a node has applied, by their nodes. A member without one, and a
// second member with the address of a node, stand under their IDs.
func (c members) read(ctx context.Context, at cluster.Node) (map[string]member, error) {
	v, err := at.View()
	if err != nil {
		return nil, err
	}
	a, err := c.post(ctx, at, "list", struct{}{})
	all := make(map[string]member)
	for _, m := range a.Members {
		name := "member " + m.ID
		for _, node := range v.Nodes {
			if _, twice := all[node]; !twice && slices.Contains(m.PeerURLs, peerURL(v, node)) {
				name = node
			}
		}
		all[name] = m
	}
	return all, err
}

func peerURL(v cluster.View, node string) string { return "http://" + v.Dial[node]["peer"] }

func (c members) List(ctx context.Context, at cluster.Node) (map[string]bool, error) {
	all, err := c.read(ctx, at)
	votes := make(map[string]bool)
	for name, m := range all {
		votes[name] = !m.IsLearner
	}
	return votes, err
}

func (c members) Add(ctx context.Context, at cluster.Node, node string) (string, error) {
	all, err := c.read(ctx, at)
	if err != nil || all[node].IsLearner { // an earlier request has added it
		return "", err
	}
	v, err := at.View()
	if err == nil {
		_, err = c.post(ctx, at, "add", map[string]any{"peerURLs": []string{peerURL(v, node)}, "isLearner": true})
	}
	return "", err
}

func (c members) Promote(ctx context.Context, at cluster.Node, node string) error {
	return c.byID(ctx, at, "promote", node)
}

func (c members) Remove(ctx context.Context, at cluster.Node, node string) error {
	return c.byID(ctx, at, "remove", node)
}

func (c members) byID(ctx context.Context, at cluster.Node, action, node string) error {
	all, err := c.read(ctx, at)
	if m, listed := all[node]; listed && err == nil {
		_, err = c.post(ctx, at, action, map[string]string{"ID": m.ID})
	}
	return err
}
