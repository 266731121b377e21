package kubernetes

import (
	"bytes"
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
	"schism/cluster/netagent"
	"schism/internal/wait"
)

// foundProgram is a pod that schism has not started. After each kill, the kubelet starts it
// again. If schism did, its agent stops the new processes at once, until the node is to start.
type foundProgram struct {
	*node
	database container                // the one that serves the clients
	restarts map[string]*atomic.Int64 // of each container, that schism ordered or has reported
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
	for _, count := range p.restarts {
		count.Add(1)
	}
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
		if !wait.For(ctx, 10*time.Millisecond) {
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
	for wait.For(ctx, watchEvery) {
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
			p.compare(ctx, &seen)
		}
	}
}

// compare reports the restarts that are new. Only the database's own container can be a crashed
// node.
func (p *foundProgram) compare(ctx context.Context, seen *pod) {
	for name, count := range p.restarts {
		status := seen.status(name)
		more := int64(status.RestartCount) - count.Load()
		if more <= 0 {
			continue
		}
		count.Add(more)
		exit := p.exitOf(status.LastState.Terminated)
		switch name {
		case p.database.Name:
		case p.container: // the port may belong to a proxy in front of the database
			exit.Excuse = "it was the container " + name + ", which does not declare the port for clients"
		default:
			p.cluster.spec.Log("%s: the kubelet restarted its side-car %s after %s", p.Name, name, exit.Status)
			continue
		}
		exit.Words = p.lastWords(ctx, name)
		p.cluster.spec.Report(exit.Incident(p.Name))
	}
}

// lastWords are those of a container before its restart. The node's log already ends with the lines
// of the new one.
func (p *foundProgram) lastWords(ctx context.Context, container string) string {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	path := podPath(p.cluster.namespace, p.pod) + "/log?previous=true&tailLines=5000&container=" + container
	log, err := p.cluster.runtime.API.open(ctx, "GET", path, nil)
	if err != nil {
		return cluster.LastWords(p.log, 0, cluster.LogSize(p.log))
	}
	defer log.Close()
	text, _ := io.ReadAll(log) // a part is better than nothing
	return cluster.LastWords(bytes.NewReader(text), 0, int64(len(text)))
}

// exitOf describes the end of a container. After a failed probe the kubelet sends SIGTERM first, so
// the program chooses its exit status, and the pod does not show who ended it.
func (p *foundProgram) exitOf(t *termination) cluster.Exit {
	exit := cluster.Exit{Status: "exit status unknown"}
	if t != nil {
		exit.Status, exit.Signal = fmt.Sprintf("exit status %d, %s", t.ExitCode, t.Reason), cluster.SignalOf(t.ExitCode)
	}
	switch {
	case t != nil && t.Reason == "OOMKilled":
		exit.Excuse = "its container had run out of memory"
	case t == nil || t.Reason != "Completed" && t.Reason != "Error":
		exit.Excuse = "the kubelet did not see the program exit"
	case p.database.LivenessProbe != nil:
		exit.Excuse = "the kubelet may have ended it after a failed liveness probe"
	case p.database.StartupProbe != nil:
		exit.Excuse = "the kubelet may have ended it after a failed startup probe"
	}
	return exit
}

// follow copies the log of the pod from now on. It begins again after each restart.
func (p *foundProgram) follow(ctx context.Context) {
	c := p.cluster
	path := podPath(c.namespace, p.pod) + "/log?follow=true&container=" + p.database.Name
	for since := "&tailLines=0"; ctx.Err() == nil; since = "&sinceSeconds=2" {
		log, err := c.runtime.API.open(ctx, "GET", path+since, nil)
		if err == nil {
			_, _ = io.Copy(p.log, log)
			log.Close()
		}
		wait.For(ctx, podPoll)
	}
}

// find reads the pod that has the name of the node.
func (n *node) find(ctx context.Context) error {
	c := n.cluster
	p := &foundProgram{node: n, restarts: make(map[string]*atomic.Int64)}
	n.pod, n.program = n.Name, p
	seen, err := c.awaitPod(ctx, c.namespace, n.pod)
	if err != nil {
		return err
	}
	if seen.Spec.HostNetwork {
		return errors.New("its pod has hostNetwork, so a cut would strike everything on its machine: " +
			"test a copy of the database without hostNetwork")
	}
	n.containers, n.container, p.database = seen.containers(), seen.usual().Name, seen.usual()
	for _, port := range c.spec.Program.Ports {
		if port.Name == cluster.ClientPort {
			p.database = seen.serving(port.Number)
		}
	}
	for _, status := range seen.Status.ContainerStatuses {
		p.restarts[status.Name] = new(atomic.Int64)
		p.restarts[status.Name].Store(int64(status.RestartCount))
	}
	if err := n.learn(seen); err != nil {
		return err
	}
	go p.follow(c.life)
	go p.watch(c.life)
	return nil
}
