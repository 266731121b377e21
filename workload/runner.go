package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/clock"
	"schism/history"
)

// Recorder is the part of a history that the runner needs.
type Recorder interface {
	Record(history.Event) (history.Event, error)
}

// A client whose node keeps rejecting operations waits longer and longer. Otherwise it would use up
// the rate of the other clients, and fill the history with rejections. See Runner.longestPause.
const (
	firstPause = 10 * time.Millisecond // doubled after each rejection in a row
	lastPause  = 160 * time.Millisecond
)

// Runner runs the clients. Each client is a goroutine that sends one operation at a time to one
// node; clients are assigned to the nodes in turn. A client that retries starts there and then
// tries the others.
type Runner struct {
	Nodes     []string
	Clients   int           // maximum number of pending operations
	Loop      Loop          // empty: Closed
	Rate      Rate          // of all clients together; 0: as fast as answers come
	Retry     Retry         // empty: RetryNone
	Once      int           // the last Once clients never retry
	Timeout   time.Duration // of one operation
	Attempt   time.Duration // of one attempt; 0: a quarter of Timeout
	Seed      uint64
	Generator Generator
	Model     string // of the workload; each operation says it
	Size      int    // of each value; see Op
	Mixed     bool   // see Op
	Dial      Dial
	Recorder  Recorder
	// Readers are the nodes at which clients read, and Writers those at which they do everything else.
	// Empty: Nodes.
	Readers, Writers []string
	// Watch returns a read of a key, for the watchers. If it is nil, there are none.
	Watch func(key string) Op
	// Closed reports whether a node must get no operations now. Its clients wait. It may be nil.
	Closed func(node string) bool
	// FirstProcess is the number of the first process. After an unknown outcome, a client gets a new
	// process number, which is higher by Clients.
	FirstProcess history.Process

	spares      spares
	seats       []seat        // that Open has connected
	written     []chan string // for each watcher, the last written key, unless it has read that
	lastWritten string
	turns       watchTurns

	mu      sync.Mutex // guards Generator, random and gaps
	random  *rand.Rand
	gaps    writeGaps
	load    load
	highest history.Process
	late    *Lateness // of an open loop that has ended
}

// Open dials the clients and connects them, all at the same time, and then their spares. Without
// it, Run connects the clients, and they have no spares.
func (r *Runner) Open(ctx context.Context) {
	began := time.Now()
	r.seats, r.spares.pools = make([]seat, r.Clients), make(map[string]*pool)
	var group sync.WaitGroup
	for i := range r.seats {
		r.seats[i] = r.sit(i)
		if !r.closed(r.seats[i]) {
			group.Go(func() { r.seats[i].open(ctx) })
		}
	}
	group.Wait()
	// A system may accept no more connections, so the spares get only the time that they should need.
	ctx, cancel := context.WithTimeout(ctx, 2*time.Since(began)+time.Second)
	defer cancel()
	r.spares.fill(ctx)
}

// Run returns when ctx has ended and all pending operations have completed, each within Timeout. It
// returns at once if the history cannot be written.
func (r *Runner) Run(ctx context.Context) error {
	defer r.spares.close() // an idle consumer could hold back messages from the final reads
	if err := r.check(); err != nil {
		return err
	}
	r.random, r.gaps = Random(r.Seed), newWriteGaps()
	for r.watches(len(r.written)) {
		r.written = append(r.written, make(chan string, 1))
	}
	group, ctx := errgroup.WithContext(ctx)
	r.beginLoad(ctx)
	ended := make(chan time.Time, 1)
	context.AfterFunc(ctx, func() { ended <- clock.Now(ctx) })
	for i := range r.Clients {
		group.Go(func() error { return r.client(ctx, i) })
	}
	err := group.Wait()
	if r.Loop == Open {
		r.late = new(lateness(r.load.open, <-ended))
	}
	return err
}

// Random returns the source of a Runner's operations. It depends only on the seed.
func Random(seed uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, 0x776f726b6c6f6164))
}

func (r *Runner) check() error {
	if r.Loop == Open && r.Rate <= 0 {
		return errors.New("an open loop needs a rate")
	}
	if r.Retry != RetrySame {
		return nil
	}
	probe := r.Dial(r.Nodes[0])
	defer probe.Close()
	if _, ok := probe.(Sessions); !ok {
		return errors.New("the system under test has no sessions, which retry: same-identity needs")
	}
	return nil
}

// Lateness returns how far an open loop fell behind its rate. ok is false before the end of Run,
// and for a closed loop.
func (r *Runner) Lateness() (l Lateness, ok bool) {
	if r.late == nil {
		return Lateness{}, false
	}
	return *r.late, true
}

// NextProcess returns a process number that Run has not used.
func (r *Runner) NextProcess() history.Process {
	r.mu.Lock()
	defer r.mu.Unlock()
	return max(r.highest+1, r.FirstProcess+history.Process(r.Clients))
}

// longestPause limits the pause of a client whose node keeps rejecting operations. It is at least
// the average time between two operations of a client at the full rate: with 50 nodes, nearly all
// clients are rejected.
func (r *Runner) longestPause() time.Duration {
	if r.Rate <= 0 {
		return lastPause
	}
	return max(lastPause, time.Duration(float64(r.Clients)/float64(r.fullRate())*float64(time.Second)))
}

func (r *Runner) client(ctx context.Context, i int) error {
	process := r.FirstProcess + history.Process(i)
	seat := r.first(i)
	defer func() { seat.close() }()
	pause, restarts := firstPause, make(restarts)
	for op, followed := range r.operations(ctx, i, &seat) {
		began := time.Now()
		a, err := r.operation(seat.of(op), process, op)
		if err != nil {
			return err
		}
		rest := restarts.pause(seat.of(op).Client, op.F, a, began, r.Timeout)
		if a.Kind == history.Info { // the operation may still take effect, so its process is never used again
			process = r.replace(process)
		}
		switch {
		case a.Kind == history.Info && !isReusable(seat.of(op).Client):
			seat.close()
			seat = r.sit(i)
		case followed: // after a pause, the write might reach a node that has just come back
		case !history.Served(a.Kind, a.Error):
			clock.Sleep(ctx, min(pause, r.longestPause())-time.Since(began)) // a timeout has already used up this time
			pause = min(2*pause, r.longestPause())
		default:
			pause = firstPause
		}
		if rest -= time.Since(began); rest > 0 {
			clock.Sleep(ctx, rest)
		}
	}
	return nil
}

// operations yields each operation of client i when it may be sent, until ctx ends. The flag marks
// a read that a write of the same key follows at once: see writeGaps. Both share one turn.
func (r *Runner) operations(ctx context.Context, i int, s *seat) iter.Seq2[Op, bool] {
	return func(yield func(Op, bool) bool) {
		for {
			op, turn, ok := r.next(ctx, i, *s)
			if !ok {
				return
			}
			if read, needed := r.readBefore(s.of(op).node, op); needed {
				if !yield(read, true) {
					return
				}
				Prepare(ctx, s.of(op).Client)
				if turn.ctx.Err() != nil { // the rate has changed, or the run is over
					continue
				}
			}
			if !yield(op, false) {
				return
			}
		}
	}
}

// next waits until client i may send, and returns its operation. ok is false if ctx has ended.
func (r *Runner) next(ctx context.Context, i int, s seat) (op Op, turn *pace, ok bool) {
	for r.closed(s) && ctx.Err() == nil {
		clock.Sleep(ctx, firstPause)
	}
	if r.watches(i) {
		op, ok = r.nextWatch(ctx, i, s)
	} else if turn = r.turn(ctx); turn != nil {
		op = r.draw()
		Prepare(ctx, s.of(op).Client)
		ok = r.begin(ctx, turn)
	}
	return op, turn, ok
}

// readBefore never adds a read to a mix without reads: the system may promise nothing about them.
func (r *Runner) readBefore(node string, op Op) (read Op, needed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	read, needed = r.gaps.readBefore(node, op)
	return read, needed && slices.Contains(r.Generator.Kinds(), read.F)
}

// first is the seat that Open has connected, or a new one.
func (r *Runner) first(i int) seat {
	if r.seats != nil {
		return r.seats[i]
	}
	return r.sit(i)
}

func (r *Runner) replace(p history.Process) history.Process {
	r.mu.Lock()
	defer r.mu.Unlock()
	p += history.Process(r.Clients)
	r.highest = max(r.highest, p)
	return p
}

// draw returns the next operation of all clients.
func (r *Runner) draw() Op {
	r.mu.Lock()
	defer r.mu.Unlock()
	op := r.Generator.Next(r.random)
	op.Model, op.Size, op.Mixed = r.Model, r.Size, r.Mixed
	return op
}

// operation runs one operation to its end, even if the run ends meanwhile: an answer is worth more
// than an unknown outcome.
func (r *Runner) operation(at *connection, p history.Process, op Op) (Answer, error) {
	client := at.Client
	if _, retries := client.(*retrier); !retries && r.Closed != nil && r.Closed(at.node) { // while it waited for its turn
		client = closedNode{}
	}
	began := time.Now()
	a, err := Do(r.Recorder, client, p, at.node, op, r.Timeout)
	if err != nil {
		return a, err
	}
	r.mu.Lock()
	r.Generator.Done(op, a)
	r.noteWrite(at.node, op, a)
	r.gaps.note(at.node, op, a, time.Since(began))
	r.mu.Unlock()
	return a, nil
}

// Do sends one operation, and records its invocation and its completion.
func Do(rec Recorder, c Client, p history.Process, node string, op Op, timeout time.Duration) (Answer, error) {
	call := history.Event{Process: p, Kind: history.Invoke, F: op.F, Node: node, Key: op.Key, Value: op.Value,
		Name: op.Name}
	if _, err := rec.Record(call); err != nil {
		return Answer{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	a := c.Do(ctx, op)
	cancel()
	if op.Size > 0 {
		a.Value, a.Found = Unpadded(a.Value), Unpadded(a.Found)
	}
	if err := op.CheckResult(a.Value); err != nil && a.Kind == history.OK {
		bad := Malformed(op, err.Error())
		a.Kind, a.Error, a.Value = bad.Kind, bad.Error, nil
	}
	if err := a.check(); err != nil {
		return Answer{}, fmt.Errorf("client of %s, %s %s: %w", node, op.F, op.Key, err)
	}
	done := call
	done.Kind, done.Error, done.Found = a.Kind, a.Error, a.Found
	done.Node = cmp.Or(a.Node, node)
	if a.Attempts > 1 {
		done.Attempts = a.Attempts
	}
	if a.Kind == history.OK && (op.Result || op.F == history.Txn || op.Value == nil && op.F != history.Delete) {
		done.Value = a.Value
	}
	_, err := rec.Record(done)
	return a, err
}

// check returns an error if the answer violates the contract of Client.
func (a Answer) check() error {
	switch a.Kind {
	case history.OK:
		return nil
	case history.Fail, history.Info:
		if a.Error != "" {
			return nil
		}
		return fmt.Errorf("the answer is %s without a reason", a.Kind)
	}
	return fmt.Errorf("the answer is of kind %q", a.Kind)
}
