package etcd

import (
	"context"
	"fmt"
	"net/http"

	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/systems"
)

var _ systems.Offering = (*Etcd)(nil)

// Offers are move-leader, compaction and defrag of etcdctl.
func (e *Etcd) Offers() nemesis.Offers {
	return nemesis.Offers{Transfer: e.moveLeader, Tasks: map[string]nemesis.Task{
		"compact": {Do: e.compact}, "defragment": {Do: e.defragment},
	}}
}

func (e *Etcd) moveLeader(ctx context.Context, leader cluster.Node, to string) error {
	all, err := members{e.status}.read(ctx, leader)
	if err == nil {
		_, err = e.order(ctx, leader, "maintenance/transfer-leadership", map[string]any{"targetID": all[to].ID})
	}
	return err
}

// compact drops the history of all keys, up to the revision that the node has.
func (e *Etcd) compact(ctx context.Context, at cluster.Node) (string, error) {
	revision, err := e.order(ctx, at, "maintenance/status", map[string]any{})
	if err == nil {
		_, err = e.order(ctx, at, "kv/compaction", map[string]any{"revision": revision, "physical": true})
	}
	return "up to revision " + revision, err
}

func (e *Etcd) defragment(ctx context.Context, at cluster.Node) (string, error) {
	_, err := e.order(ctx, at, "maintenance/defragment", map[string]any{})
	return "", err
}

// order sends a request to the gateway, and returns the revision of its answer.
func (e *Etcd) order(ctx context.Context, at cluster.Node, path string, request map[string]any) (string, error) {
	var a struct {
		Header  struct{ Revision string }
		Message string // of an error
	}
	url := "http://" + at.Address(cluster.ClientPort) + "/v3/" + path
	status, _, err := jsonhttp.Post(ctx, e.status, url, history.Encode(request), &a)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("%s: %s", path, a.Message)
	}
	return a.Header.Revision, err
}
