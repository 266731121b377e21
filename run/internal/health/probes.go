package health

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/reasons"
	"schism/workload"
)

const (
	// slowProbe is the least time-out of an operation that decides whether a node serves.
	slowProbe = 5 * time.Second
	// Promptly is how soon a node answers if it gets enough of the machine.
	Promptly = 250 * time.Millisecond
)

// wholeCluster replaces the name of a node in a failure of the whole cluster.
const wholeCluster = ""

// failure is why a node, or the whole cluster, does not serve. Its zero value means that it does.
type failure struct {
	node    string
	why     string
	unready bool   // it fails the readiness check
	dead    bool   // it is unready, or refuses the reads that it served before the faults
	doubt   string // why the system may not be the cause
}

// prober finds out whether the system serves. Its writes come after the last reads, and no later
// read would show them. So they go to unused keys, and are no part of the history.
type prober struct {
	*Monitor
	End
	thorough bool // it asks all nodes, and writes
	evicts   bool // a write has waited for a paused node, which may have lost its place
	patient  bool // the next operation may take as long as the system's slowest time-out
	// last is true in the round before a report. That round swaps the used and the unused keys, in
	// case a key is the cause: a list may be too long, or a client may know only some keys. None of
	// its operations go into the history.
	last   bool
	only   string // the key of all reads; "": any
	random *rand.Rand
	err    error // from writing the history

	wasReady map[string]bool // the nodes that have passed the readiness check, or need none
	control  []string        // a bare majority that has taken a write

	prompt, late int // the answers of this round that came promptly, and all other outcomes
	answers      int // how many requests of this round got any answer
}

// unheard reports whether a fault has restarted the node, and it has served none of the last reads.
func (p *prober) unheard(node string) bool { return p.Restarted(node) && !p.Served[node] }

func (p *prober) suspects() []string {
	if p.thorough {
		return append(p.Observer.Present(), wholeCluster)
	}
	return slices.DeleteFunc(p.Observer.Present(), func(node string) bool { return !p.unheard(node) })
}

// round returns those of the suspects that do not serve. unread is the result of ofUnread.
func (p *prober) round(ctx context.Context, suspects []string, unread failure) (failures []failure) {
	for _, node := range suspects {
		var f failure
		if node == wholeCluster {
			f = cmp.Or(p.ofCluster(ctx), unread)
		} else {
			f = p.ofSuspect(ctx, node)
		}
		if f.why != "" {
			failures = append(failures, f)
		}
	}
	return failures
}

// ofSuspect is ofNode for each round. It does not repeat a readiness check while the node fails for
// another reason: many systems log an error for each one, which would look like the cause.
func (p *prober) ofSuspect(ctx context.Context, node string) (f failure) {
	if p.wasReady[node] {
		f = p.ofNode(ctx, node, false)
	}
	if f.why == "" {
		f = p.ofNode(ctx, node, p.Troubled || p.unheard(node))
	}
	p.wasReady[node] = !f.unready
	return f
}

// ofCluster asks whether some node serves writes, and some node reads, if any ever did.
func (p *prober) ofCluster(ctx context.Context) failure {
	for _, k := range []kind{writes, reads} {
		of, nodes := p.of(k), p.byRecency(k, p.at(k))
		if len(of.last) == 0 || len(nodes) == 0 || slices.ContainsFunc(nodes, func(n string) bool { return of.now[n] }) {
			continue
		}
		f := p.askInTurn(ctx, nodes, k)
		if f.why == "" {
			continue
		}
		if len(nodes) < len(p.Observer.Layout.Serving(p.Observer.Present())) {
			f.doubt = fmt.Sprintf("clients send %s only to %s, and another node may serve them now", k,
				strings.Join(p.at(k), ", "))
		}
		f.why = fmt.Sprintf("all %s fail (%s), and the last one succeeded at %.3f s", k, f.why,
			of.last[nodes[0]].Seconds())
		return f
	}
	return failure{}
}

// ofUnread asks whether some node now serves the key that none served in the last reads. A store
// with a corrupt record or a dead shard serves all other keys.
func (p *prober) ofUnread(ctx context.Context) failure {
	if !p.thorough || !p.readable(p.Unread) {
		return failure{}
	}
	p.only = p.Unread
	defer func() { p.only = "" }()
	f := p.askInTurn(ctx, p.Observer.Layout.Serving(p.Observer.Present()), reads)
	if f.why != "" {
		f.why = fmt.Sprintf("no node can read the key %s (%s), although a write to it was acknowledged", p.Unread, f.why)
	}
	return f
}

// readable reports whether the client can certainly read a key. It may not understand that a key
// has no value, may wait at an empty queue, or may not take a large answer.
func (p *prober) readable(key string) bool {
	const largest, number = 60 << 10, 20 // bytes
	size := max(p.ValueSize, number)
	if !p.stored[key] || len(p.of(reads).last) == 0 || size > largest {
		return false
	}
	switch {
	case p.Kind.Mix[history.Append] > 0:
		return p.sent[key]*size <= largest
	case p.Kind.Mix[history.Dequeue] > 0:
		return p.emptied
	}
	return p.Kind.Model == history.ModelCASRegister || p.Kind.Model == history.ModelCounter
}

// askInTurn asks nodes for an operation until one serves it. Otherwise the failure has their
// reasons.
func (p *prober) askInTurn(ctx context.Context, nodes []string, k kind) (f failure) {
	var refused reasons.Count
	for _, node := range nodes {
		why := p.refusal(ctx, node, k)
		if why == "" {
			return failure{}
		}
		refused.Add(node, "", why)
		f.doubt += clientDoubt(why, f.doubt)
	}
	f.why = cmp.Or(refused.ByNode(), "no node was asked")
	return f
}

// ofNode asks whether a node does what every node did before the faults. With check, it must also
// be ready.
func (p *prober) ofNode(ctx context.Context, node string, check bool) failure {
	if check {
		if err := p.ready(ctx, node); err != nil {
			// The readiness check may itself be broken, so a read must fail too.
			if p.Observer.Layout.Serves(node) && p.refusal(ctx, node, reads) == "" {
				return failure{}
			}
			return failure{node: node, why: "it is not ready: " + err.Error(), unready: true, dead: true}
		}
	}
	astray := p.astray(node)
	if astray == "" && slices.Contains(p.Behind, node) && !p.unheard(node) {
		return failure{} // it is stuck or slow, which its lag shows
	}
	for _, k := range []kind{reads, writes} {
		founders := p.Observer.Layout.Founders(p.places(k)).Nodes
		owed := slices.Contains(p.at(k), node) && p.owedByEach(k, founders) && (p.thorough || k == reads)
		if !owed || p.of(k).now[node] {
			continue
		}
		why := p.refusal(ctx, node, k)
		if doubt := clientDoubt(why, ""); why != "" && (p.thorough || doubt == "") {
			return failure{node: node, dead: k == reads, doubt: doubt,
				why: fmt.Sprintf("its %s fail (%s), although every node served them before the first fault", k, why)}
		}
	}
	if !p.thorough || astray == "" || slices.Contains(p.at(writes), node) && p.refusal(ctx, node, writes) == "" {
		return failure{}
	}
	return failure{node: node, why: astray}
}

// clientDoubt returns a doubt if an error may be that of the client, and there is none yet.
func clientDoubt(why, known string) string {
	if known == "" && strings.Contains(why, "client program") {
		return "the client program may be the cause"
	}
	return ""
}

// ready asks once whether a node is as ready as all were when the run began.
func (p *prober) ready(ctx context.Context, node string) error {
	patient, cancel := context.WithTimeout(ctx, 2*slowProbe)
	defer cancel()
	err := p.Observer.Program.CheckReady(patient, p.Observer.Cluster, node)
	if err == nil && p.Observer.Polls(node) {
		_, err = p.Observer.System.Status(patient, cluster.Node{Name: node, Cluster: p.Observer.Cluster})
	}
	return err
}

// refusal asks a node for an operation with a new client. It returns "" if the node serves it, and
// else the reason. A client may learn from refusals where the leader is, so it tries a few times.
func (p *prober) refusal(ctx context.Context, node string, k kind) (why string) {
	client := p.Dial(node)
	defer client.Close()
	why = "it was not asked"
	for range len(p.Observer.Nodes) + 1 {
		op, from, ok := p.operation(k)
		workload.Prepare(ctx, client)
		if !ok || ctx.Err() != nil || p.err != nil {
			break
		}
		a, took := p.do(ctx, client, node, op, k == reads && !p.last)
		from.Done(op, a)
		sent := !strings.HasPrefix(a.Error, history.NotSent)
		answered := sent && took < slowProbe
		if answered {
			p.answers++
		}
		if sent && (took < Promptly || p.alert(ctx, node)) {
			p.prompt++
		} else {
			p.late++
		}
		if history.Served(a.Kind, a.Error) {
			p.of(k).now[node] = true
			return ""
		}
		why = a.Error
		if !answered || a.Kind != history.Fail {
			break
		}
	}
	return why
}

// alert reports whether a node gives its status promptly. An operation that hangs at such a node
// waits for something else than the machine.
func (p *prober) alert(ctx context.Context, node string) bool {
	if !p.Observer.Polls(node) {
		return false
	}
	brief, cancel := context.WithTimeout(ctx, Promptly)
	defer cancel()
	_, err := p.Observer.System.Status(brief, cluster.Node{Name: node, Cluster: p.Observer.Cluster})
	return err == nil
}

// operation returns a read or a write, and the generator that must hear of its answer.
func (p *prober) operation(k kind) (op workload.Op, from workload.Generator, ok bool) {
	from, keys := p.Generator, p.Keys
	if (k == writes) != p.last {
		from, keys = p.Unused, append(p.Unused.Keys(), keys...) // some generators begin without keys
	}
	if k == reads {
		if p.Kind.Look == nil || len(keys) == 0 {
			return op, from, false
		}
		return p.Kind.Look(cmp.Or(p.only, keys[0])), from, true
	}
	op, ok = DrawWrite(from, p.random)
	return op, from, ok
}

// DrawWrite returns an operation of a generator that writes.
func DrawWrite(from workload.Generator, random *rand.Rand) (op workload.Op, ok bool) {
	const draws = 1000 // enough for any share that made a write in the run
	for range draws {
		if next := from.Next(random); kindOf(next.F, next.Value) == writes && !next.Abort {
			op, ok = next, true
			if op.F != history.CAS { // a node may refuse a cas without a write
				break
			}
		}
	}
	return op, ok
}

// do sends an operation. Its values are small: the system may have a limit that the workload meets.
func (p *prober) do(ctx context.Context, c workload.Client, node string, op workload.Op, record bool) (
	workload.Answer, time.Duration,
) {
	rec := p.Recorder
	if !record {
		rec = Unrecorded{}
	}
	op.Model = p.Kind.Model
	if kindOf(op.F, op.Value) == reads {
		op.Size = p.ValueSize
	}
	began, timeout := time.Now(), max(p.Timeout, slowProbe)
	if p.patient {
		c, timeout, p.patient = interruptible{c, ctx}, max(timeout, p.Slowest), false
	}
	a, err := workload.Do(rec, c, p.Free, node, op, timeout)
	p.Free++
	if err != nil {
		p.err = err
	}
	return a, time.Since(began)
}

// interruptible is a client whose operations also end with the run.
type interruptible struct {
	workload.Client
	run context.Context
}

func (c interruptible) Do(ctx context.Context, op workload.Op) workload.Answer {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.run, cancel)()
	return c.Client.Do(ctx, op)
}

// Unrecorded is a Recorder that drops all events.
type Unrecorded struct{}

func (Unrecorded) Record(e history.Event) (history.Event, error) { return e, nil }
