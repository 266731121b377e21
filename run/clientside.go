package run

import (
	"context"
	"errors"
	"sync/atomic"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/secrets"
	"schism/nemesis"
	"schism/workload"
)

// clientPool has the clients of a run: those of the workload, and those for the schedule and the
// final reads.
type clientPool struct {
	*base
	journal *journal
	session clients.Session
	links   *nemesis.ClientLinks             // nil: no fault names the clients
	unfit   atomic.Pointer[cluster.Incident] // what clients did wrong before the history begins
	kept    keptClients

	// connect sets these.
	wrote     bool // clients have written, or are about to
	size      int  // of the values in bytes, or of the largest ones; 0: no padding
	generator workload.Generator
	runner    *workload.Runner

	tally *tally // nil until the history begins
}

// setUp prepares the system for the clients.
func (p *clientPool) setUp(ctx context.Context) error {
	pending.Next(ctx, "a node to accept the set-up of the clients")
	if err := p.removeTraces(ctx); err != nil { // a run that died may have left some
		return err
	}
	err := p.session.Setup(ctx, p.writers())
	if trial, ok := errors.AsType[*clients.TrialError](err); ok && p.o.Hunt.Answered {
		p.log.Printf("! %s, unlike in an earlier run; the clients begin anyway:\n%s", trial.What, trial.Transcript)
		return nil
	}
	return err
}

// connect connects the clients before the clock of the run starts: some are slow to connect.
func (p *clientPool) connect(ctx context.Context) error {
	p.wrote = true
	if err := p.tryPadding(ctx); err != nil {
		return err
	}
	p.runner = p.newRunner()
	pending.Next(ctx, "the clients to start and connect")
	p.runner.Open(ctx)
	if i := p.unfit.Load(); i != nil {
		return errors.New(i.What)
	}
	return nil
}

func (p *clientPool) newRunner() *workload.Runner {
	w := p.s.Workload
	options := w.Options()
	options.Round = p.o.Round
	p.generator = p.kind().New(options)
	runner := &workload.Runner{
		Nodes: p.serving(), Readers: p.s.Readers(), Writers: p.s.Writers(),
		Clients: w.Clients, Loop: w.Loop, Rate: w.Rate, Retry: w.Retry, Once: w.Once,
		Timeout: w.Timeout, Attempt: w.Attempt,
		Seed:         p.s.Seed,
		Generator:    p.generator,
		Model:        p.kind().Model,
		Size:         p.size,
		Mixed:        w.LargestValue > 0,
		Dial:         p.dial,
		Closed:       p.roster.Closed,
		FirstProcess: p.s.FirstProcess(),
	}
	if w.Watchers {
		runner.Watch = p.kind().Look
	}
	return runner
}

// writers returns the members to which clients write.
func (p *clientPool) writers() (nodes []cluster.Node) {
	for _, name := range p.s.Writers() {
		if p.roster.Members().Has(name) {
			nodes = append(nodes, p.forClients(name, nil))
		}
	}
	return nodes
}

// clientIncident records an incident of a client. Before the history begins, it makes connect fail.
func (p *clientPool) clientIncident(i cluster.Incident) {
	if p.journal.recorder.Load() == nil {
		p.unfit.Store(&i)
		return
	}
	p.journal.incident(i)
}

// forClients returns a node as drivers and client programs see it. With links, they reach it
// through a proxy.
func (p *clientPool) forClients(name string, links *nemesis.ClientLinks) cluster.Node {
	if links == nil && len(p.s.Layout().ClientsAt) == 0 {
		return p.node(name)
	}
	return cluster.Node{Name: name, Cluster: clientSide{p.cluster, p.serving(), links}}
}

// dial makes a client of the workload or the schedule.
func (p *clientPool) dial(node string) workload.Client {
	return p.session.Dial(p.forClients(node, p.links))
}

// dialDirectly makes a client whose link no fault touches.
func (p *clientPool) dialDirectly(node string) workload.Client {
	return p.session.Dial(p.forClients(node, nil))
}

// clientSide is the cluster as clients see it.
type clientSide struct {
	cluster.Cluster
	nodes []string             // that serve clients
	links *nemesis.ClientLinks // nil: there are no proxies
}

func (c clientSide) Nodes() []string { return c.nodes }

func (c clientSide) Address(node, port string) string {
	address := c.Cluster.Address(node, port)
	if c.links == nil || address == "" {
		return address
	}
	return c.links.Address(node, address)
}

// clientRecorder records the events of the clients that dial makes.
type clientRecorder struct{ pool *clientPool }

func (c clientRecorder) Record(e history.Event) (history.Event, error) {
	if c.pool.links != nil {
		c.pool.links.Note(e)
	}
	return masked{c.pool.tally}.Record(e)
}

// masked hides secrets in the errors of operations: a server may quote a password.
type masked struct{ workload.Recorder }

func (m masked) Record(e history.Event) (history.Event, error) {
	e.Error = secrets.Mask(e.Error)
	return m.Recorder.Record(e)
}
