package exec

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"schism/clients"
	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/workload"
)

// Checkup tries a program without a run.
type Checkup struct {
	Driver   *Driver
	Workload workload.Kind // its Mix says whether a register gets writes and cas
	Node     cluster.Node  // At makes one from an address
	Timeout  time.Duration // of one operation
	Out      io.Writer     // takes what is sent and what comes back, and what is wrong about it
	Stderr   io.Writer     // takes what the program writes to its own

	// Command and Address stand for Driver and Node if Driver is nil.
	//
	// Deprecated: Use Driver.
	Command Command
	// Deprecated: Use Node.
	Address string

	result trial.Result
}

// Refusals returns the main reasons that the program gave for fail and info.
func (c *Checkup) Refusals() string { return c.result.Refusals.ByNode() }

// Served reports whether any operation took effect.
func (c *Checkup) Served() bool { return c.result.Served }

// Run sends each kind of operation that the workload has, and returns how many answers were not as
// those of a correct client and a correct system must be.
func (c *Checkup) Run(ctx context.Context) (wrong int, err error) {
	if c.Driver == nil {
		c.Driver, c.Node = &Driver{Exec: c.Command}, At(c.Address)
	}
	if err := c.Driver.find(); err != nil {
		return 0, err
	}
	t := &trial.Checkup{Kind: c.Workload, Queue: "x", Timeout: c.Timeout} // a program may have to know the queue
	s := newSession(c.Driver, clients.Run{Report: t.Report, Stderr: c.Stderr})
	defer s.Close()
	first := &client{session: s, node: c.Node, transcript: c.Out}
	defer first.Close()
	if err := first.prepare(ctx); err != nil {
		fmt.Fprintf(c.Out, "  ✗ %v\n", err)
		return 1, ctx.Err()
	}
	t.Dial = func(cluster.Node) workload.Client { return first }
	c.result = t.At(ctx, c.Node, 0)
	fmt.Fprint(c.Out, c.result.Transcript)
	return c.result.Wrong, ctx.Err()
}

// prepare connects, and repeats setup as a run does. It prints only the first attempt.
func (c *client) prepare(ctx context.Context) error {
	if err := c.connect(ctx); err != nil {
		return fmt.Errorf("%w; without ok to open, a run sends no operation", err)
	}
	return clients.SetUp(ctx, []cluster.Node{c.node}, func(ctx context.Context, _ cluster.Node) (again bool, err error) {
		err = c.command(ctx, "setup")
		c.transcript = nil
		return errors.As(err, new(refusal)), err
	})
}

// Transcribe implements trial.Transcriber.
func (c *client) Transcribe(w io.Writer) { c.transcript = w }

// askAloud is ask with a transcript. It also looks for mistakes that a run would notice late, or
// not at all.
func (c *client) askAloud(ctx context.Context, r request) (reply, error) {
	fmt.Fprintf(c.transcript, "→ %s", r.encode())
	line, err := c.program.ask(ctx, r.encode())
	if errors.Is(err, errSilent) {
		fmt.Fprintln(c.transcript, "  does the program flush its standard output?")
	}
	if err != nil {
		return reply{}, err
	}
	fmt.Fprintf(c.transcript, "← %s\n", excerptOf(bytes.TrimSpace(line), 300))
	answer, err := decode(line, r.ID)
	c.program.hear()
	switch several := len(c.node.Cluster.Nodes()) > 1; {
	case err != nil:
	case c.program.unasked() != nil:
		err = broke("it wrote more than one line: %s", excerpt(c.program.unasked()))
	case answer.Node != nil && answer.answeredBy(c.node, c.session.driver.port()) == "" && several:
		err = broke("there is no node %v: write a name or an address of SCHISM_NODES", answer.Node)
	}
	return answer, err
}

// At returns the node that serves clients at an address.
func At(address string) cluster.Node {
	return cluster.Node{Name: "n1", Cluster: oneNode{address: address}}
}

// oneNode is a cluster of which only one address is known.
type oneNode struct {
	cluster.Cluster
	address string
}

func (oneNode) Nodes() []string { return []string{"n1"} }

func (oneNode) View(string) (cluster.View, error) { return cluster.View{}, nil }

func (o oneNode) Address(string, string) string { return o.address }
