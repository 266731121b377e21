package nemesis

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"gopkg.in/yaml.v3"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
)

// Condition is something that a schedule waits for. The zero value means no condition.
type Condition struct {
	region bool // it is about the region leader
	test   test
	node   string  // for is and isNot; for fired it is empty if any node counts
	name   string  // of a failpoint, or of an operation in the schedule
	count  int     // how often the failpoint fired, or how many nodes hold the entry
	moment *Moment // for reached
}

// test is the question that a condition asks.
type test string

const (
	exists  test = "leader"         // a node says that it leads
	changed test = "leader changed" // the leader is not the one that the sequence knew
	is      test = "leader =="
	isNot   test = "leader !="
	fired   test = "fired" // the failpoint fired count times since the sequence began
	held    test = "hold"  // exactly count nodes have the operation's entry on their disks

	answered  test = "answered"  // a background operation of the schedule has its answer
	wrote     test = "written"   // a write has succeeded since the last fault began or ended
	recovered test = "recovered" // also, every node is back
	reached   test = "reached"   // a node writes a line or makes a call
)

// The conditions that have no arguments.
var (
	UntilLeader        = Condition{test: exists}
	UntilLeaderChanged = Condition{test: changed}
	UntilWritten       = Condition{test: wrote}
	UntilRecovered     = Condition{test: recovered}
)

// UntilMoment returns the condition that a node reaches a moment.
func UntilMoment(m *Moment) Condition { return Condition{test: reached, moment: m} }

// Moment returns the moment for which the condition waits, or nil for other conditions.
func (c Condition) Moment() *Moment { return c.moment }

// conditions lists an example of each condition, for error messages.
const conditions = "written, recovered, leader, leader changed, leader == n1, leader != n1, " +
	"the same with region-leader, fired ack.hold, " +
	"fired ack.hold at n1 4 times, 3 hold NAME, answered NAME, {log: PATTERN}, {before: fsync}"

var (
	comparison = lazy.Regexp(`^leader\s*([=!]=)\s*(\S+)$`)
	firing     = lazy.Regexp(`^fired (\S+)(?: at (\S+))?(?: (\d{1,4}) times)?$`)
	holding    = lazy.Regexp(`^(\d{1,3}) hold (\S+)$`)
	answering  = lazy.Regexp(`^answered (\S+)$`)
)

// ofRegion is the prefix of a condition about the region leader.
const ofRegion = "region-"

// UnmarshalText reads a condition.
func (c *Condition) UnmarshalText(text []byte) error {
	if t := test(text); t == wrote || t == recovered {
		*c = Condition{test: t}
		return nil
	}
	bare, region := bytes.CutPrefix(text, []byte(ofRegion))
	if t := test(bare); t == exists || t == changed {
		*c = Condition{region: region, test: t}
		return nil
	}
	if m := comparison().FindSubmatch(bare); m != nil {
		*c = Condition{region: region, test: test("leader " + string(m[1])), node: string(m[2])}
		return nil
	}
	if m := firing().FindSubmatch(text); m != nil {
		*c = Condition{test: fired, name: string(m[1]), node: string(m[2]), count: 1}
		if len(m[3]) > 0 {
			c.count, _ = strconv.Atoi(string(m[3])) // the pattern allows only a few digits
		}
		return nil
	}
	if m := holding().FindSubmatch(text); m != nil {
		*c = Condition{test: held, name: string(m[2])}
		c.count, _ = strconv.Atoi(string(m[1])) // the pattern allows only a few digits
		return nil
	}
	if m := answering().FindSubmatch(text); m != nil {
		*c = Condition{test: answered, name: string(m[1])}
		return nil
	}
	return fmt.Errorf("unknown condition %q (known: %s)", text, conditions)
}

// decode reads a condition, or the fields of a moment.
func (c *Condition) decode(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind != yaml.MappingNode {
		d.Value(n, c)
		return
	}
	c.test = reached
	d.Place(c, n)
	d.Value(n, &c.moment)
}

// written returns what decode reads.
func (c Condition) written() any {
	if c.moment != nil {
		return c.moment
	}
	return c.String()
}

func (c Condition) String() string {
	switch c.test {
	case fired:
		text := "fired " + c.name
		if c.node != "" {
			text += " at " + c.node
		}
		if c.count > 1 {
			text += fmt.Sprintf(" %d times", c.count)
		}
		return text
	case held:
		return fmt.Sprintf("%d hold %s", c.count, c.name)
	case answered:
		return "answered " + c.name
	case reached:
		return inOneLine(c.moment)
	}
	words := string(c.test)
	if c.region {
		words = ofRegion + words
	}
	if c.node != "" {
		words += " " + c.node
	}
	return words
}

// Counts returns the operation whose holders the condition counts, or "" for other conditions.
func (c Condition) Counts() string {
	if c.test == held {
		return c.name
	}
	return ""
}

// FromWithin reports whether only the nodes' control ports can answer the condition.
func (c Condition) FromWithin() bool { return c.test == fired || c.test == held }

// ofLeaders reports whether the condition is about who leads.
func (c Condition) ofLeaders() bool {
	return !c.FromWithin() && !slices.Contains([]test{wrote, recovered, answered, reached}, c.test)
}

// check reports a node that does not exist, and a moment that cannot come.
func (c *Condition) check(nodes []string, d *strictyaml.Document) {
	if c.moment != nil {
		c.moment.check(nodes, d)
	}
	if c.node != "" && !slices.Contains(nodes, c.node) {
		d.Errorf(hintFor(c.node, nodes, nodes), []any{c}, "unknown node %q: the cluster has %d nodes", c.node, len(nodes))
	}
}

// holds reports whether the condition is true for this leader. known is the leader that the
// sequence knew.
func (c Condition) holds(leader, known string) bool {
	switch c.test {
	case changed:
		return leader != known
	case is:
		return leader == c.node
	case isNot:
		return leader != c.node
	}
	return true
}

// knownLeaders is the leader and the region leader that a sequence saw last.
type knownLeaders struct{ leader, region string }

// of returns the one that the condition is about.
func (r *knownLeaders) of(c Condition) *string {
	if c.region {
		return &r.region
	}
	return &r.leader
}

var errTooLate = errors.New("not true within")

// whyUnmet returns the code for the error of a wait for a condition.
func (n *Nemesis) whyUnmet(c Condition, err error) history.Code {
	if c != UntilRecovered || !errors.Is(err, errTooLate) {
		return history.CodeWaited
	}
	if service, ok := n.Env.Health.(interface{ Unserved() bool }); ok && n.Env.Written() && service.Unserved() {
		return history.CodeNotServed
	}
	return history.CodeLateRecovery
}

// conditionPoll is the time between two checks of a condition.
const conditionPoll = 20 * time.Millisecond

// poll repeats a test until it holds or returns an error. If the time is up first, the error says
// what the test saw last.
func poll(
	run context.Context, within time.Duration, test func(context.Context) (seen string, holds bool, err error),
) error {
	ctx, cancel := clock.WithTimeout(run, within)
	defer cancel()
	for seen := ""; ; {
		began := clock.Now(ctx)
		now, holds, err := test(ctx)
		if err != nil || holds {
			return err
		}
		// A test that the limit has cut short only says how far it had come.
		if seen == "" || ctx.Err() == nil || clock.Since(ctx, began) > within/4 {
			seen = now
		}
		clock.Sleep(ctx, conditionPoll)
		switch {
		case run.Err() != nil:
			return fmt.Errorf("the run ended before this became true: %s", seen)
		case ctx.Err() != nil:
			return fmt.Errorf("%w %v: %s", errTooLate, within, seen)
		}
	}
}

// await waits until a condition about leaders is true, and returns the leader at that moment.
func (c Condition) await(
	ctx context.Context, within time.Duration, leaders Leadership, known string,
) (leader string, err error) {
	ask, seen := leaders.Leader, "no leader was seen"
	if c.region {
		ask, seen = leaders.RegionLeader, "no region leader was seen"
	}
	err = poll(ctx, within, func(ctx context.Context) (string, bool, error) {
		now, err := ask(ctx)
		if err == nil {
			leader, seen = now, now+" led last"
		}
		return seen, err == nil && c.holds(now, known), nil
	})
	return leader, err
}

// fires counts the announcements on the board, after a mark, that match the condition.
func (c Condition) fires(b *Board, mark int) int {
	return len(b.since(mark, func(a history.Announcement) bool {
		return a.Failpoint == c.name && (c.node == "" || a.Node == c.node)
	}))
}

// awaitCondition waits for a condition that is not about leaders.
func (n *Nemesis) awaitCondition(ctx context.Context, c Condition, within time.Duration, mark int) error {
	looked := clock.Now(ctx)
	return poll(ctx, within, func(ctx context.Context) (string, bool, error) {
		if (c.test == wrote || c.test == recovered) && clock.Since(ctx, looked) > within/4 {
			if err := n.Env.admitLate(ctx); err != nil {
				return "", false, err
			}
			looked = clock.Now(ctx)
		}
		return n.evaluate(ctx, c, mark)
	})
}

// evaluate tests a condition once, and describes what it saw.
func (n *Nemesis) evaluate(ctx context.Context, c Condition, mark int) (seen string, holds bool, err error) {
	switch c.test {
	case held:
		return n.count(ctx, c)
	case wrote, recovered:
		if n.Env.Written == nil || !n.Env.Written() {
			return "no write succeeded", false, nil
		}
		if c.test == recovered && n.Env.Recovered != nil {
			seen, err = n.Env.Recovered(ctx)
		}
		return seen, seen == "", err
	case answered:
		return c.name + " has not been answered", n.Env.operations.isAnswered(c.name), nil
	}
	times := c.fires(n.Env.Board, mark)
	return fmt.Sprintf("it fired %d times", times), times >= c.count, nil
}
