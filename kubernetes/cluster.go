package kubernetes

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/nodeset"
	"schism/internal/pending"
	"schism/internal/wait"
)

// Cluster is the pods of a run. It implements cluster.Cluster.
type Cluster struct {
	*mesh.Mesh
	runtime *Runtime
	spec    cluster.Spec
	nodes   []*node
	agents  map[string]string // the agent pod of each machine

	namespace string // of the nodes
	life      context.Context
	end       context.CancelFunc

	making sync.Mutex
	made   []string // names of the pods that schism created and did not remove yet

	heard sync.Map // the links over which a probe has come
}

func newCluster(r *Runtime, spec cluster.Spec) *Cluster {
	if spec.Log == nil {
		spec.Log = func(string, ...any) {}
	}
	if spec.Report == nil {
		spec.Report = func(cluster.Incident) {}
	}
	c := &Cluster{Mesh: mesh.New("kubernetes", spec), runtime: r, spec: spec, agents: make(map[string]string),
		namespace: r.Namespace}
	c.life, c.end = context.WithCancel(context.Background())
	if spec.Program.Running && r.Pods != "" {
		c.namespace = r.Pods
	}
	for _, n := range c.Members() {
		c.nodes = append(c.nodes, &node{Node: n, cluster: c})
	}
	return c
}

func (c *Cluster) bringUp(ctx context.Context) error {
	began := time.Now()
	find := (*node).create
	if c.spec.Program.Running {
		find = (*node).find
	}
	err := nodeset.Each(c.nodes, func(n *node) error {
		if err := n.openLog(); err != nil {
			return err
		}
		return find(n, ctx)
	})
	if err != nil {
		return err
	}
	pending.Next(ctx, "the agents of the nodes to start")
	if err := c.startAgents(ctx); err != nil {
		return err
	}
	c.spec.Log("%d pods on %d machines, with their agents after %v", len(c.nodes), len(c.agents),
		time.Since(began).Round(time.Millisecond))
	pending.Next(ctx, "the first probes between the pods")
	if err := c.checkProbes(ctx, cluster.AllLinks(c.Nodes()), firstProbe); err != nil {
		c.spec.Log("! %v", err) // faults of processes and clocks still work
	}
	pending.Next(ctx, "the nodes to start")
	for _, name := range c.spec.Spares {
		n, _ := c.node(name) // the nodes are those of the spec
		if err := n.program.begin(ctx); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return c.spec.StartAll(ctx, func(ctx context.Context, name string) error {
		n, _ := c.node(name) // the nodes are those of the spec
		err := n.program.begin(ctx)
		if err == nil {
			err = n.awaitReady(ctx)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
}

// startAgents starts a pod on each machine that has nodes, and in it an agent for each of them.
func (c *Cluster) startAgents(ctx context.Context) error {
	for _, n := range c.nodes {
		if c.agents[n.machine] == "" {
			c.agents[n.machine] = fmt.Sprintf("%s-agent-%d", c.spec.Run, len(c.agents)+1)
		}
	}
	var tasks []func() error
	for machine, name := range c.agents {
		tasks = append(tasks, func() error {
			err := c.create(ctx, agentPod(name, c.spec.Run, c.runtime.Image, machine))
			// Pod security, admission policies and webhooks each refuse with another status.
			if isRefusal(err, http.StatusForbidden, http.StatusUnprocessableEntity, http.StatusBadRequest) {
				return fmt.Errorf("the cluster does not allow privileged pods, which faults need: %w", err)
			}
			if err == nil {
				_, err = c.awaitPod(ctx, c.runtime.Namespace, name)
			}
			if err == nil {
				err = c.sendSchism(ctx, name)
			}
			for _, program := range c.programs() {
				if err == nil && program != c.runtime.Binary {
					err = c.send(ctx, name, program, c.atAgents(program))
				}
			}
			if err != nil {
				return fmt.Errorf("agent on machine %s: %w", machine, err)
			}
			return nil
		})
	}
	if err := mesh.Together(tasks...); err != nil {
		return err
	}
	return nodeset.Each(c.nodes, func(n *node) error { return n.startAgent(ctx) })
}

// create makes a pod in the namespace of schism, and remembers it for Close.
func (c *Cluster) create(ctx context.Context, pod object) error {
	pullWith(pod, strings.Fields(c.runtime.PullSecrets))
	for began := time.Now(); ; {
		err := c.runtime.API.call(ctx, "POST", podsPath(c.runtime.Namespace), pod, nil)
		if !errors.As(err, new(refusal)) { // else the pod was not created
			c.making.Lock()
			defer c.making.Unlock()
			c.made = append(c.made, pod["metadata"].(object)["name"].(string))
			return err
		}
		if !isRefusal(err, http.StatusConflict) || time.Since(began) > removalTime {
			return err
		}
		if !wait.For(ctx, podPoll) { // a pod of this name is just being removed
			return err
		}
	}
}

// removalTime is how long the cluster may need to remove a pod.
const removalTime = 20 * time.Second

// startTime limits the time from the creation of a pod to its start. It may have to fetch an image.
const startTime = 3 * time.Minute

// podPoll is how often a pod is asked whether it runs.
const podPoll = 200 * time.Millisecond

// awaitPod returns a pod that runs.
func (c *Cluster) awaitPod(ctx context.Context, namespace, name string) (*pod, error) {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	ctx, done := pending.ForNode(ctx, name, "to run as a pod")
	defer done()
	missing := "the API server did not answer"
	for {
		pending.Seen(ctx, missing)
		var seen pod
		err := c.runtime.API.call(ctx, "GET", podPath(namespace, name), nil, &seen)
		if err == nil && seen.runs() {
			return &seen, nil
		}
		if err == nil {
			missing, err = seen.missing(), seen.cannotStart()
		}
		if isRefusal(err, http.StatusNotFound) { // a StatefulSet creates its pods one by one
			missing, err = "it does not exist", nil
		}
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
		if !wait.For(ctx, podPoll) {
			return nil, fmt.Errorf("pod %s does not run: %s: %w", name, missing, ctx.Err())
		}
	}
}

// send copies a program from this machine into an agent pod.
func (c *Cluster) send(ctx context.Context, pod, from, to string) error {
	program, err := os.Open(from)
	if err != nil {
		return err
	}
	defer program.Close()
	_, err = c.run(ctx, c.runtime.Namespace, pod, roleAgent, program, []string{"sh", "-c", Receive, to})
	if err != nil {
		return fmt.Errorf("cannot send %s to pod %s: %w", from, pod, err)
	}
	return nil
}

// run runs a command in a pod, and returns its standard output.
func (c *Cluster) run(
	ctx context.Context, namespace, pod, container string, in io.Reader, command []string,
) (string, error) {
	var stdout bytes.Buffer
	err := c.runtime.API.run(ctx, namespace, pod, container, in, &stdout, command)
	return stdout.String(), err
}

// Address implements cluster.Cluster. It returns "" if the node or the port does not exist.
func (c *Cluster) Address(name, port string) string {
	i := slices.IndexFunc(c.spec.Program.Ports, func(p cluster.Port) bool { return p.Name == port })
	n, err := c.node(name)
	if i < 0 || err != nil {
		return ""
	}
	return n.address(i)
}

func (c *Cluster) node(name string) (*node, error) { return nodeset.Find("kubernetes", c.nodes, name) }

// at calls do for the node of this name, and adds the name to its error.
func (c *Cluster) at(name string, do func(*node) error) error {
	return nodeset.At("kubernetes", c.nodes, name, do)
}

// StartNode implements cluster.Cluster.
func (c *Cluster) StartNode(ctx context.Context, name string) error {
	return c.at(name, func(n *node) error { return n.start(ctx) })
}

// KillNode implements cluster.Cluster. It does nothing if the node is not running.
func (c *Cluster) KillNode(ctx context.Context, name string) error {
	return c.at(name, func(n *node) error { return n.kill(ctx) })
}

// State implements cluster.Cluster.
func (c *Cluster) State(ctx context.Context, name string) (state cluster.State, err error) {
	err = c.at(name, func(n *node) error {
		state, err = n.State(ctx)
		return err
	})
	return state, err
}

// View implements cluster.Cluster.
func (c *Cluster) View(name string) (cluster.View, error) {
	n, err := c.node(name)
	if err != nil {
		return cluster.View{}, err
	}
	return n.view(), nil
}

// Hint implements cluster.Cluster.
func (c *Cluster) Hint(name string) string {
	n, err := c.node(name)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("kubectl --namespace %s exec -it %s -- sh", c.namespace, n.pod)
}

// Close implements cluster.Cluster.
func (c *Cluster) Close(ctx context.Context) (err error) {
	c.Closing.Store(true)
	c.end()
	_ = nodeset.Each(c.nodes, func(n *node) error {
		n.end(ctx)
		return nil
	})
	c.making.Lock()
	defer c.making.Unlock()
	c.made = slices.DeleteFunc(c.made, func(name string) bool {
		removing := c.runtime.API.call(ctx, "DELETE", podPath(c.runtime.Namespace, name), nil, nil)
		if removing == nil || isRefusal(removing, http.StatusNotFound) {
			return true
		}
		err = errors.Join(err, fmt.Errorf("cannot remove pod %s: %w", name, removing))
		return false
	})
	if err != nil {
		return fmt.Errorf("kubernetes: run %s was not removed completely: %w", c.spec.Run, err)
	}
	return nil
}
