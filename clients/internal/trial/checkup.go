package trial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/reasons"
	"schism/internal/trialkey"
	"schism/internal/wait"
	"schism/workload"
)

// Mistake stands in the Error of an operation that was not sent. It begins a reason that will not
// pass, so nothing waits for that.
const Mistake = "the scenario is wrong: "

// The usual limits of a Checkup, before a run and without one.
const (
	Timeout = 10 * time.Second
	Within  = 45 * time.Second
	Lag     = 500 * time.Millisecond
)

// Transcriber is an optional ability of a client: it writes down its requests and their answers.
type Transcriber interface{ Transcribe(io.Writer) }

// Checkup tries a client at the nodes of a cluster.
type Checkup struct {
	Dial    func(cluster.Node) workload.Client
	Kind    workload.Kind
	Queue   string        // empty: a new one
	OneKey  bool          // the client ignores keys, so no result is known
	Brief   bool          // the client is known to be right, so the trials only wait for the cluster
	Timeout time.Duration // of one operation
	Within  time.Duration // limits the wait for a node that serves
	Lag     time.Duration // how long an operation may take to show in reads
	// Waiting gets the best result so far, once, if no node has served all trials after a while. It
	// may be nil.
	Waiting func(Result)

	broke atomic.Pointer[string]
}

// Report takes a breach of the protocol, which is a mistake. It is safe for concurrent use.
func (c *Checkup) Report(i cluster.Incident) { c.broke.CompareAndSwap(nil, &i.What) }

// Result is the result of the trials at one node.
type Result struct {
	Node       cluster.Node
	Transcript string // the requests, the answers, and what is wrong with them
	Wrong      int
	Served     bool // an operation was ok
	Apart      bool // the answers of this node are right, but another node lacks its writes
	Refusals   reasons.Count

	right int
	// unsure is true if an operation was refused or had no answer. The node may not lead, or the
	// cluster may not be ready.
	unsure   bool
	misled   bool   // a result was wrong, although all operations before it were served
	hopeless bool   // neither time nor another node can help
	wrote    bool   // a write was served
	last     string // the last answer that was wrong
	first    Trial  // it uses the key before any write
}

// First tries the nodes in turn until all answers of one are right, and returns the best result.
// After a wrong result it pauses after each operation, for systems whose reads lag, and the third
// wrong result ends it. It waits for a node that serves writes as long as it may, because the first
// election may be due, and for the other operations a fifth of that.
func (c *Checkup) First(ctx context.Context, nodes []cluster.Node) (best Result) {
	ctx, done := pending.For(ctx, "a node that gives the right answers to the client's requests")
	defer done()
	began, waiting := time.Now(), c.Waiting
	end := began.Add(c.Within)
	for wrong, round := 0, 0; ; round++ {
		lags := false
		for _, n := range nodes {
			r := c.At(ctx, n, c.pause(wrong))
			if r.Wrong == 0 {
				return c.oneCluster(ctx, r, nodes)
			}
			if r.hopeless || wrong >= 2 && r.misled {
				return r
			}
			if soon := time.Now().Add(c.Within / 5); r.wrote && soon.Before(end) {
				end = soon
			}
			if lags = lags || r.misled; r.right >= best.right {
				best = r
				pending.Seen(ctx, n.Name+": "+r.last)
			}
			if ctx.Err() != nil {
				return best
			}
		}
		switch {
		case lags:
			wrong++
		case round > 0 && time.Now().After(end):
			return best
		case waiting != nil && time.Since(began) > c.Within/10:
			waiting(best)
			waiting = nil
		default:
			time.Sleep(c.Lag / 5)
		}
	}
}

func (c *Checkup) pause(round int) time.Duration { return time.Duration(min(round, 2)) * c.Lag / 2 }

// sitting is one client that takes the trials at one node.
type sitting struct {
	*Checkup
	Result
	client workload.Client
	out    strings.Builder
}

func (c *Checkup) sit(n cluster.Node) *sitting {
	s := &sitting{Checkup: c, Node: n, client: c.Dial(n)}
	if t, ok := s.client.(Transcriber); ok {
		t.Transcribe(&s.out)
	}
	return s
}

// end closes the client, and returns the result.
func (s *sitting) end() Result {
	s.client.Close()
	s.breached()
	s.Transcript = s.out.String()
	return s.Result
}

// breached writes down a breach of the protocol, and reports whether there was one.
func (s *sitting) breached() bool {
	what := s.broke.Swap(nil)
	if what != nil {
		s.complain(errors.New(*what))
		s.hopeless = true
	}
	return what != nil
}

func (s *sitting) complain(err error) {
	fmt.Fprintf(&s.out, "  ✗ %v\n", err)
	s.Wrong++
}

// newKey returns a key that no earlier trial has used.
func newKey() (key string, now time.Time) {
	time.Sleep(time.Millisecond) // the time names the keys
	now = time.Now()
	return trialkey.New(now), now
}

func (c *Checkup) trials() []Trial {
	queue, now := newKey()
	if c.Queue != "" {
		queue = c.Queue
	}
	return All(c.Kind, queue, now)
}

// At sends the trials to one node, with a pause after each.
func (c *Checkup) At(ctx context.Context, n cluster.Node, pause time.Duration) Result {
	s, trials, spoilt := c.sit(n), c.trials(), false
	if s.first = trials[0]; c.Brief && s.first.Op.F == history.Read {
		trials = trials[1:2] // the first write, which oneCluster reads
	}
	for _, t := range trials {
		if t.Then && spoilt {
			continue
		}
		a, late := s.do(ctx, s.client, t.Op)
		if spoilt = !s.judge(t, a); late || isMistake(a) { // the others would go the same way
			break
		}
		wait.For(ctx, pause)
	}
	if s.Wrong == 0 && !c.OneKey && !c.Brief {
		s.runRaces(ctx, pause)
	}
	return s.end()
}

// do sends an operation, and writes down what the history would say.
func (s *sitting) do(ctx context.Context, c workload.Client, op workload.Op) (a workload.Answer, late bool) {
	workload.Prepare(ctx, c)
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	a = c.Do(ctx, op)
	fmt.Fprintf(&s.out, "  %s\n", inWords(op, a))
	s.Served = s.Served || a.Kind == history.OK
	s.wrote = s.wrote || a.Kind == history.OK && !history.TraitsOf(op.F).Shows
	s.hopeless = s.hopeless || isMistake(a)
	if a.Kind != history.OK {
		s.Refusals.Add("", "", a.Error)
	}
	deadline, _ := ctx.Deadline() // a client may notice it before ctx does
	return a, ctx.Err() != nil || time.Now().After(deadline)
}

func isMistake(a workload.Answer) bool { return strings.HasPrefix(a.Error, history.NotSent+Mistake) }

// judge writes down what is wrong with an answer, and reports whether it is right.
func (s *sitting) judge(t Trial, a workload.Answer) bool {
	err, served := t.Judge(a), history.Served(a.Kind, a.Error)
	switch {
	case s.breached():
		return false
	case err == nil || s.OneKey && served:
		s.right++
		return true
	case a.Error == history.NotSent+reasons.NoCreate && s.Kind.Mix[history.Write] > 0:
		fmt.Fprintln(&s.out, "  that is allowed: writes create the keys")
		return false
	case strings.HasPrefix(a.Error, history.Unexpected):
		err = errors.New("say in the scenario what this answer means: with ok, value, absent or fail")
	case isMistake(a):
		err = errors.New("this request cannot be sent")
	}
	s.complain(err)
	s.last, s.unsure = inWords(t.Op, a), s.unsure || !served
	s.misled = s.misled || !s.unsure
	return false
}

// inWords returns what the history would say.
func inWords(op workload.Op, a workload.Answer) string {
	switch {
	case a.Kind != history.OK:
		return fmt.Sprintf("%s: %s, %s", op.F, a.Kind, a.Error)
	case history.TraitsOf(op.F).Shows:
		return fmt.Sprintf("%s: ok, %s", op.F, a.Value)
	}
	return op.F + ": ok"
}
