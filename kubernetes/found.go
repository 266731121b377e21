package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/docker/netagent"
)

// foundProgram is a pod that schism has not started. After each kill, the kubelet starts it
// again. If schism did, its agent stops the new processes at once, until the node is to start.
type foundProgram struct {
	*node
	restarts atomic.Int64 // of all containers of the pod, that schism ordered or has reported
}

// begin prepares for a program that reaches the other nodes through Services.
func (p *foundProgram) begin(ctx context.Context) error {
	var all []netip.Addr
	for _, n := range p.cluster.nodes {
		all = slices.AppendSeq(all, maps.Values(n.Addresses))
	}
	slices.SortFunc(all, netip.Addr.Compare)
	_, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.Sign, Nodes: all})
	return err
}

func (*foundProgram) ended() <-chan struct{} { return nil }

func (*foundProgram) command(given []string) []string { return given }

func (p *foundProgram) kill(ctx context.Context) error {
	if p.replaced.Load() {
		return errReplaced
	}
	if state, err := p.State(ctx); err != nil || state == cluster.Stopped {
		return err
	}
	p.restarts.Add(int64(len(p.containers)))
	if _, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.Kill, Hold: true}); err != nil {
		return fmt.Errorf("cannot kill it: %w", err)
	}
	return nil
}

// start may have to wait for the kubelet: the more often a container was killed, the longer that
// waits before it starts it again.
func (p *foundProgram) start(ctx context.Context) error {
	ordered := time.Now()
	if _, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.Continue}); err != nil {
		return fmt.Errorf("cannot start it: %w", err)
	}
	for {
		state, err := p.State(ctx)
		if err != nil {
			return err
		}
		if late := time.Since(ordered); state != cluster.Stopped {
			if late > time.Second {
				p.cluster.spec.Log("%s: the kubelet started it %v late", p.Name, late.Round(100*time.Millisecond))
			}
			return nil
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("the kubelet has not started it again for %v, because it was killed too often: %w",
				time.Since(ordered).Round(time.Second), ctx.Err())
		}
	}
}

// watchEvery is how often a pod is asked for restarts that schism did not order.
const watchEvery = time.Second

// watch reports restarts that schism did not order, and the end of the pod.
func (p *foundProgram) watch(ctx context.Context) {
	c := p.cluster
	for {
		select {
		case <-time.After(watchEvery):
		case <-ctx.Done():
			return
		}
		var seen pod
		err := c.runtime.API.call(ctx, "GET", podPath(c.namespace, p.pod), nil, &seen)
		if isRefusal(err, http.StatusNotFound) || err == nil && (seen.Metadata.UID != p.uid ||
			seen.Metadata.DeletionTimestamp != "") {
			c.spec.Report(cluster.Incident{Node: p.Name, Kind: cluster.DeadMan, What: "lost its pod, which was " +
				"deleted or moved, perhaps by an operator: its faults are over, and new ones do not reach it"})
			if next, err := c.awaitPod(ctx, c.namespace, p.pod); err == nil {
				p.ip.Store(&next.Status.PodIP) // what the clients wrote must still be removed
				p.replaced.Store(true)
			}
			return
		}
		if err == nil {
			p.compare(&seen)
		}
	}
}

func (p *foundProgram) compare(seen *pod) {
	known, now := p.restarts.Load(), seen.restarts()
	if now <= known {
		return
	}
	p.restarts.Add(now - known)
	exit := cluster.Exit{Status: "exit status unknown"}
	for _, c := range seen.Status.ContainerStatuses {
		if t := c.LastState.Terminated; t != nil {
			exit.Status = fmt.Sprintf("exit status %d, %s; the kubelet restarted it (it does so after a failed liveness "+
				"probe, too)", t.ExitCode, t.Reason)
			exit.Signal = cluster.SignalOf(t.ExitCode)
		}
	}
	exit.Words = cluster.LastWords(p.log, 0, cluster.LogSize(p.log))
	p.cluster.spec.Report(exit.Incident(p.Name))
}

// follow copies the log of the pod from now on. It begins again after each restart.
func (p *foundProgram) follow(ctx context.Context) {
	c := p.cluster
	path := podPath(c.namespace, p.pod) + "/log?follow=true&container=" + p.container
	for since := "&tailLines=0"; ctx.Err() == nil; since = "&sinceSeconds=2" {
		log, err := c.runtime.API.open(ctx, "GET", path+since, nil)
		if err == nil {
			_, _ = io.Copy(p.log, log)
			log.Close()
		}
		select {
		case <-time.After(podPoll):
		case <-ctx.Done():
		}
	}
}

// find reads the pod that has the name of the node.
func (n *node) find(ctx context.Context) error {
	c := n.cluster
	p := &foundProgram{node: n}
	n.pod, n.program = n.Name, p
	seen, err := c.awaitPod(ctx, c.namespace, n.pod)
	if err != nil {
		return err
	}
	if seen.Spec.HostNetwork {
		return errors.New("its pod has hostNetwork, so a cut would strike everything on its machine: " +
			"test a copy of the database without hostNetwork")
	}
	n.containers, n.container = seen.containers(), seen.Spec.Containers[0].Name
	p.restarts.Store(seen.restarts())
	if err := n.learn(seen); err != nil {
		return err
	}
	go p.follow(c.life)
	go p.watch(c.life)
	return nil
}
