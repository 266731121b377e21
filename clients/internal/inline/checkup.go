package inline

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"schism/clients"
	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/trialkey"
	"schism/internal/wait"
	"schism/workload"
)

// Checkup is the result of the trials at one node.
type Checkup struct {
	Transcript string // the requests, the answers, and what is wrong with them
	Wrong      int

	right int
	// unsure is true if an operation was refused or had no answer. The node may not lead, or the
	// cluster may not be ready.
	unsure bool
	wrote  bool        // a write was served
	last   string      // the last answer that was wrong
	first  trial.Trial // it uses the key before any write
	apart  bool        // the answers of one node are right, but another node lacks its writes
}

// Checkup sends the request setup and each kind of operation of the mix, with keys that no workload
// uses. timeout limits each of them.
func (d *Driver) Checkup(ctx context.Context, nodes []cluster.Node, timeout time.Duration) (Checkup, error) {
	s := d.compile(nil)
	if err := s.setUp(ctx, nodes); err != nil {
		return Checkup{}, err
	}
	return s.checkup(ctx, nodes, timeout, 3*timeout), ctx.Err()
}

// The limits for the trials before a run.
const (
	trialTimeout = 10 * time.Second
	trialsTime   = 45 * time.Second
)

// Setup prepares the system, and tries the description. One that reads another key than it writes,
// for example, would make a correct system look broken.
func (s *session) Setup(ctx context.Context, nodes []cluster.Node) error {
	if err := s.setUp(ctx, nodes); err != nil || !s.isTried() {
		return err
	}
	c := s.checkup(ctx, nodes, trialTimeout, trialsTime)
	if c.Wrong == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	if c.apart {
		return fmt.Errorf("the nodes do not share their data, even without faults:\n\n%s\n"+
			"  if the scenario is right, add check: false under client", c.Transcript)
	}
	return fmt.Errorf("the requests of the client get wrong answers, even without faults:\n\n%s\n"+
		"  correct them under client; if the system is wrong and they are right, add check: false there", c.Transcript)
}

// isTried reports whether a run begins with the trials. They need keys of their own.
func (d *Driver) isTried() bool {
	for name, o := range d.described() {
		if name != setup && !o.sends(".Key") {
			return false
		}
	}
	return d.Check == nil || *d.Check
}

// setUp sends the request setup, if there is one.
func (s *session) setUp(ctx context.Context, nodes []cluster.Node) error {
	if s.operations[setup] == nil {
		return nil
	}
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, trialTimeout)
		defer cancel()
		c := s.Dial(n)
		defer c.Close()
		if a := c.Do(ctx, workload.Op{F: setup}); a.Kind != history.OK {
			return true, errors.New(a.Error)
		}
		return false, nil
	})
}

// checkup tries the nodes in turn until all answers of one are right, and returns the best result.
// From the second round on it pauses after each operation, for systems whose reads lag. It gives up
// when the time is over, or when a node has served all operations of the third round. A round does
// not count while all nodes refuse writes, as they do before their first election.
func (s *session) checkup(ctx context.Context, nodes []cluster.Node, timeout, within time.Duration) (best Checkup) {
	ctx, done := pending.For(ctx, "a node that gives the right answers to the client's requests")
	defer done()
	for round, end := 0, time.Now().Add(within); ; {
		serving := false
		for _, n := range nodes {
			c := s.try(ctx, n, timeout, time.Duration(min(round, 2))*s.lag/2)
			if c.Wrong == 0 {
				return s.oneCluster(ctx, c, nodes, timeout, within)
			}
			if round >= 2 && !c.unsure {
				return c
			}
			serving = serving || c.wrote || !c.unsure
			if c.right >= best.right {
				best = c
				pending.Seen(ctx, n.Name+": "+c.last)
			}
			if ctx.Err() != nil || round > 0 && time.Now().After(end) {
				return best
			}
		}
		if serving || time.Now().After(end) {
			round++
		} else {
			time.Sleep(s.lag / 5)
		}
	}
}

func (s *session) try(ctx context.Context, n cluster.Node, timeout, pause time.Duration) (result Checkup) {
	var out strings.Builder
	c := s.dial(n)
	defer c.Close()
	c.transcript = &out
	time.Sleep(time.Millisecond) // the time names the keys
	now, spoilt := time.Now(), false
	kind, _ := workload.Find(s.Model) // a user's model has a workload of its name, whose generator the trials need
	kind.Model, kind.Mix = s.Model, s.Mix
	trials := trial.All(kind, trialkey.New(now), now)
	result.first = trials[0]
	for _, t := range trials {
		if t.Then && spoilt {
			continue
		}
		bounded, cancel := context.WithTimeout(ctx, timeout)
		a := c.Do(bounded, t.Op)
		late := bounded.Err() != nil
		cancel()
		fmt.Fprintf(&out, "  %s\n", inWords(t.Op, a))
		result.wrote = result.wrote || a.Kind == history.OK && !isRead(t.Op.F)
		err := t.Judge(a)
		if err != nil && strings.HasPrefix(a.Error, "unexpected answer") {
			err = errors.New("say in the scenario what this answer means: with ok, value, absent or fail")
		}
		spoilt = err != nil
		switch {
		case err == nil:
			result.right++
		case a.Error == history.NotSent+noCreate && s.Mix[history.Write] > 0:
			fmt.Fprintln(&out, "  that is allowed: writes create the keys")
		default:
			fmt.Fprintf(&out, "  ✗ %v\n", err)
			result.Wrong, result.last = result.Wrong+1, inWords(t.Op, a)
			result.unsure = result.unsure || !history.Served(a.Kind, a.Error)
		}
		if late { // the other trials would take as long
			break
		}
		wait.For(ctx, pause)
	}
	result.Transcript = out.String()
	return result
}

// inWords returns what the history would say.
func inWords(op workload.Op, a workload.Answer) string {
	switch {
	case a.Kind != history.OK:
		return fmt.Sprintf("%s: %s, %s", op.F, a.Kind, a.Error)
	case isRead(op.F):
		return fmt.Sprintf("%s: ok, %s", op.F, a.Value)
	}
	return op.F + ": ok"
}
