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
	"schism/history"
	"schism/internal/reasons"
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

	program *program
	id      int64
	wrong   int
	served  bool
	refused reasons.Count
}

// Refusals returns the main reasons that the program gave for fail and info.
func (c *Checkup) Refusals() string { return c.refused.ByNode() }

// Served reports whether any operation took effect.
func (c *Checkup) Served() bool { return c.served }

// Run sends each kind of operation that the workload has, and returns how many answers were not as
// those of a correct client and a correct system must be.
func (c *Checkup) Run(ctx context.Context) (wrong int, err error) {
	if c.Driver == nil {
		c.Driver, c.Node = &Driver{Exec: c.Command}, At(c.Address)
	}
	if err := c.Driver.find(); err != nil {
		return 0, err
	}
	s := newSession(c.Driver, clients.Run{})
	s.log.copy = c.Stderr
	defer s.Close()
	first, spoilt := true, false
	const queue = "x" // a program may have to know the names of queues
	for _, t := range trial.All(c.Workload, queue, time.Now()) {
		if t.Then && spoilt {
			continue
		}
		if c.program == nil {
			if c.program, err = s.start(c.Node); err != nil {
				return 0, err
			}
			if !c.begin(ctx, first) {
				return c.wrong, ctx.Err()
			}
			first = false
		}
		before := c.wrong
		c.try(ctx, t)
		spoilt = c.wrong > before
	}
	return c.wrong, ctx.Err()
}

// begin connects the program, and lets the first one prepare the system.
func (c *Checkup) begin(ctx context.Context, first bool) bool {
	requests := []string{"open"}
	if first {
		requests = append(requests, "setup")
	}
	for _, f := range requests {
		r, err := c.ask(ctx, request{F: f}, openTime)
		if err == nil && r.Type != history.OK {
			err = fmt.Errorf("without ok to %s, a run sends no operation", f)
		}
		if err != nil {
			c.complain(err)
			return false
		}
	}
	return true
}

// try sends one operation. A program is replaced when a run would replace it.
func (c *Checkup) try(ctx context.Context, t trial.Trial) {
	r, err := c.ask(ctx, operation(t.Op), c.Timeout)
	var a workload.Answer
	if err == nil {
		a, err = r.answer(t.Op, new(words))
	}
	if err != nil || r.Type == history.Info {
		c.program.end()
		c.program = nil
	}
	c.served = c.served || err == nil && a.Kind == history.OK
	switch {
	case err != nil:
		c.complain(err)
	case r.Node != nil && r.answeredBy(c.Node, c.Driver.port()) == "" && len(c.Node.Cluster.Nodes()) > 1:
		c.complain(fmt.Errorf("there is no node %v: write a name or an address of SCHISM_NODES", r.Node))
	case t.Judge(a) != nil:
		c.complain(t.Judge(a))
	}
}

// ask prints the request and the answer as they are.
func (c *Checkup) ask(ctx context.Context, r request, timeout time.Duration) (reply, error) {
	c.id++
	r.ID = c.id
	fmt.Fprintf(c.Out, "→ %s", r.encode())
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	line, err := c.program.ask(ctx, r.encode())
	if errors.Is(err, errSilent) {
		err = fmt.Errorf("no answer within %v; does the program flush its standard output?", timeout)
	}
	if err != nil {
		return reply{}, err
	}
	fmt.Fprintf(c.Out, "← %s\n", excerptOf(bytes.TrimSpace(line), 300))
	answer, err := decode(line, r.ID)
	if err == nil && answer.Type != history.OK {
		c.refused.Add("", "", answer.reason())
	}
	c.program.hear()
	if err == nil && c.program.unasked() != nil {
		err = broke("it wrote more than one line: %s", excerpt(c.program.unasked()))
	}
	return answer, err
}

func (c *Checkup) complain(err error) {
	c.wrong++
	fmt.Fprintf(c.Out, "  ✗ %v\n", err)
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
