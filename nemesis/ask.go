package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
)

// Ask is one operation that the schedule sends itself, at a moment that it chooses and with a
// client of its own. It arranges what must happen between two faults, instead of hoping for it.
// Each write has a value that no other operation of the run writes.
type Ask struct {
	F   string   `yaml:"f"` // read, write, append
	Key string   `yaml:"key,omitempty"`
	At  Selector `yaml:"at"` // a single node, chosen when the operation is sent
	// EveryKey, in the place of Key, reads all keys that clients have used, one after the other. It
	// repeats a read until the node serves it, and gives up if that takes longer than Timeout.
	EveryKey bool `yaml:"every-key,omitempty"`
	// Name lets other steps refer to this operation; empty: no step does.
	Name string `yaml:"name,omitempty"`
	// Retry is what the client does when an attempt fails; empty: the same as the clients of the
	// workload.
	Retry   string        `yaml:"retry,omitempty"`
	Timeout time.Duration `yaml:"timeout,omitempty"` // for all attempts together; 0: the workload's
	// Expect is the outcome without which the run is vacuous; empty: any outcome will do.
	Expect history.Kind `yaml:"expect,omitempty"`
	// Background lets the next step begin at once. The round waits for the answer at its end.
	Background bool `yaml:"background,omitempty"`
	// Repeat sends the operation again and again in the background, until the steps of the same list
	// are over. At least one answer must be the expected one. Only reads can be repeated, because each
	// write needs a value of its own.
	Repeat bool `yaml:"repeat,omitempty"`
	// Connection names a connection that stays open after an ok, for the next Ask with this name and
	// node. A frozen node accepts no new session, but a request can wait in an old one.
	Connection string `yaml:"connection,omitempty"`
}

// Question is an operation that is ready to be sent.
type Question struct {
	Process history.Process
	F, Key  string
	Value   history.Value // nil for a read
	Node    string
	Name    string
	Retry   string
	Timeout time.Duration
	// EveryKey asks for the reads that Ask.EveryKey describes. The reply is that to the last one.
	EveryKey bool
	// Connection is that of the Ask. If it is set, the operation has one attempt.
	Connection string
}

// Reply is the outcome of an operation: ok, fail or info. Error is the reason for fail and info.
type Reply struct {
	Kind  history.Kind
	Error string
}

// Asker sends operations to the system and records them, as the clients of the workload do.
type Asker interface {
	// Ask sends an operation. It sends it over the same connection again as long as the function
	// again, which gets each reply, returns true. The error says that the history cannot be written.
	Ask(q Question, again func(Reply) bool) error
}

// repeatPause is the pause between two repetitions of an Ask. It is short enough for many answers,
// and long enough not to load the system.
const repeatPause = 20 * time.Millisecond

func (a *Ask) String() string            { return "ask: " + inOneLine(a) }
func (a *Ask) MarshalYAML() (any, error) { return flowFields(*a) }

func (a *Ask) check(nodes []string, d *strictyaml.Document) {
	if fs := []string{history.Read, history.Write, history.Append}; !slices.Contains(fs, a.F) {
		d.Errorf("use one of "+strings.Join(fs, ", "), []any{&a.F, a}, "the schedule cannot send the operation %q", a.F)
	}
	if a.Key == "" && !a.EveryKey {
		d.Errorf("write key: x", []any{&a.Key, a}, "an operation needs a key")
	}
	if a.EveryKey && (a.Key != "" || a.F != history.Read || a.Repeat) {
		d.Errorf("write f: read, without key and repeat", []any{&a.EveryKey, a}, "every-key reads each key once")
	}
	if a.At == "" {
		d.Errorf("write at: leader, or the name of a node", []any{a}, "an operation needs a node")
	} else {
		a.At.check(nodes, d, a)
		if a.At.size(len(nodes)) != 1 {
			d.Errorf("write at: leader, or the name of a node", []any{&a.At},
				"%s selects several nodes, but an operation goes to one", a.At)
		}
	}
	if kinds := []history.Kind{history.OK, history.Info, history.Fail}; a.Expect != "" &&
		!slices.Contains(kinds, a.Expect) {
		d.Errorf("write ok, info or fail", []any{&a.Expect}, "unknown outcome %q", a.Expect)
	}
	if a.Repeat && a.F != history.Read {
		d.Errorf("add one step for each write", []any{&a.Repeat}, "only reads can be repeated")
	}
}

// unnamed is where the values of writes without a name begin. They are numbers, which every client
// can store, and fit into 31 bits. The generators of the workload count from 1, and a history that
// reached this number would be too large to check.
const unnamed = 2_000_000_000

// tokens gives each write of a run a unique value: the name of the operation, or a number.
type tokens struct {
	mu   sync.Mutex
	used map[string]int
}

func (t *tokens) next(name string) history.Value {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.used == nil {
		t.used = make(map[string]int)
	}
	t.used[name]++
	switch n := t.used[name]; {
	case name == "":
		return history.Int(unnamed + int64(n))
	case n > 1:
		return history.Encode(fmt.Sprintf("%s:%d", name, n))
	}
	return history.Encode(name)
}

// ask sends the operation of a step. It waits for the answer, unless the operation runs in the
// background.
func (r *round) ask(ctx context.Context, step Step, number int) error {
	q, err := r.question(ctx, step.Ask, number)
	if err != nil {
		r.unmet = fmt.Errorf("%s: %w", step, err)
		return r.n.newLife(step).missed(err)
	}
	asker := r.askerOf(number, q.Node)
	if step.Ask.Background || step.Ask.Repeat {
		r.background.Go(func() error {
			_, err := r.answer(ctx, asker, step, q)
			return err
		})
		return nil
	}
	unmet, err := r.answer(ctx, asker, step, q)
	if unmet != nil {
		r.unmet = fmt.Errorf("%s: %w", step, unmet)
	}
	return err
}

func (r *round) question(ctx context.Context, a *Ask, number int) (Question, error) {
	q := Question{F: a.F, Key: a.Key, Name: a.Name, Retry: a.Retry, Timeout: a.Timeout, EveryKey: a.EveryKey,
		Connection: a.Connection}
	if ctx.Err() != nil {
		return q, errors.New("the run ended before it was sent")
	}
	ctx, cancel := context.WithTimeout(ctx, r.n.Env.aimBound())
	defer cancel()
	pick := r.n.picker(&Step{Ask: a}, r.random(number))
	chosen, err := pick.Groups(ctx, []Group{{a.At}})
	if err != nil {
		return q, err
	}
	q.Node = chosen[0][0]
	r.n.Env.chosen.add(a.Name, pick.Targets())
	q.Process = history.Process(r.n.lastAsk.Add(1) - 1)
	if a.F != history.Read {
		q.Value = r.n.tokens.next(a.Name)
	}
	r.n.Env.operations.add(q)
	return q, nil
}

// answer sends the operation, repeatedly if the step says so, and compares the answer with the
// expected one: unmet says how they differ. err means that schism itself failed.
func (r *round) answer(ctx context.Context, asker Asker, step Step, q Question) (unmet, err error) {
	want := step.Ask.Expect
	err = asker.Ask(q, func(reply Reply) bool {
		r.n.Env.operations.answer(q)
		unmet = differs(want, reply)
		if unmet == nil {
			want = "" // the expected answer has arrived
		}
		if !step.Ask.Repeat {
			r.n.announce("▌ %s of %s at %s: %s", q.F, cmp.Or(q.Key, "every key"), q.Node,
				strings.TrimSpace(string(reply.Kind)+" "+reply.Error))
			return false
		}
		clock.Sleep(ctx, repeatPause)
		return ctx.Err() == nil
	})
	if err != nil || unmet == nil {
		return nil, err
	}
	return unmet, r.n.newLife(step).missed(unmet)
}

func differs(want history.Kind, reply Reply) error {
	if want == "" || reply.Kind == want {
		return nil
	}
	return fmt.Errorf("expected the outcome %s, found %s", want, strings.TrimSpace(string(reply.Kind)+" "+reply.Error))
}
