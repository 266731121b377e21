// Package sequential judges registers whose writes are linearizable, and whose reads may be stale
// but never go back, as in ZooKeeper. The operations on a key must fit one order that keeps
//
//   - the order of each client's operations, and
//   - real time before each write: it follows every operation that ended before it began.
//
// Source: Lev-Ari, Bortnikov, Keidar and Shraer, Composing ordered sequential consistency (2017).
//
// All written values must be unique. It is then enough to order the values. A cas puts its value
// right after another one, so values form chains, and order.go orders the chains.
package sequential

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// Check returns the checker.
func Check(l checker.Limits) checker.Checker {
	return engine.Promise{
		Limits: l, Title: "ordered-sequential", Kept: "writes are linearizable, and no client's reads go back",
		Judge:    judge,
		Tests:    func(o *history.Operation) bool { return o.F == history.Read },
		Untested: "No read succeeded.",
	}
}

const never = math.MaxInt64

// version is a value of the register.
type version struct {
	value  history.Value
	write  *history.Operation // nil: the value from before the first write
	since  int64              // it was written after this event
	until  int64              // and before this one; never: no answer says that it was written
	proven *history.Operation // the operation that ended then

	after, next *version // its neighbours in its chain
	chain       *chain
	place       int // in the chain
}

// register is what a history says about one key.
type register struct {
	versions []*version
	byValue  map[string]*version
	failed   map[string]*history.Operation
	found    engine.Findings
}

func judge(k *checker.Key) ([]*engine.Finding, string) {
	first := &version{value: k.Initial, since: -2, until: -1}
	r := &register{versions: []*version{first}, byValue: map[string]*version{history.Text(k.Initial): first},
		failed: make(map[string]*history.Operation)}
	for _, o := range k.Ops {
		if err := r.noteWrite(k, o); err != nil {
			return nil, err.Error()
		}
	}
	sessions := r.noteAnswers(k.Ops)
	if len(r.found) == 0 {
		r.order(sessions)
	}
	if len(r.found) > 0 {
		return r.found, ""
	}
	inferred := *k
	inferred.Ops = r.checkMisses(k.Ops, sessions)
	if inferred.Ops == nil {
		return r.found, ""
	}
	found, undecided := judge(&inferred)
	for _, f := range found {
		const how = " A cas that failed counts as a read of the only value that it can have found."
		f.Proof = strings.TrimSuffix(f.Proof, how) + how
	}
	return found, undecided
}

func (r *register) noteWrite(k *checker.Key, o *history.Operation) error {
	value, writes, err := checker.Written(o)
	switch text := history.Text(value); {
	case err != nil || !writes:
		return err
	case o.Outcome == history.Fail:
		r.failed[text] = o
	case r.byValue[text] != nil:
		return errors.New(checker.ShowRepeated(k, o, value))
	default:
		r.byValue[text] = &version{value: value, write: o, since: o.Call, until: never}
		r.versions = append(r.versions, r.byValue[text])
	}
	return nil
}

// noteAnswers notes by when each value was written, and returns the steps of the clients from one
// value to another one.
func (r *register) noteAnswers(ops []*history.Operation) (sessions []edge) {
	last := make(map[history.Process]edge) // with the end of the next edge's beginning
	for _, o := range ops {
		value, writes, _ := checker.Written(o)
		if writes = writes && o.Outcome == history.OK; !writes {
			var shown bool
			if value, shown = checker.Shown(o); !shown {
				continue
			}
		}
		v := r.seen(value, o)
		if before := last[o.Process]; v != nil && !writes && before.from != nil && before.from != v {
			sessions = append(sessions, edge{from: before.from, to: v, first: before.first, second: o, session: true})
		}
		last[o.Process] = edge{from: v, first: o}
	}
	return sessions
}

// seen returns the version that an answer shows. A cas that wrote it has happened, so seen also
// links the versions before it.
func (r *register) seen(value history.Value, by *history.Operation) *version {
	v := r.known(value, by)
	if v != nil && by.Return < v.until {
		v.until, v.proven = by.Return, by
	}
	for to := v; to != nil && to.after == nil && to.write != nil && to.write.F == history.CAS; to = to.after {
		expected, _, _ := history.SplitPair(to.write.Input) // noteWrite has parsed it
		from := r.known(expected, to.write)
		if from == nil {
			break
		}
		if other := from.next; other != nil {
			r.found.Add(checker.LostWrite, "only one cas can replace a value.", func() string {
				return fmt.Sprintf("both %s and %s took effect", engine.ShowAt(other.write), engine.ShowAt(to.write))
			}, to.write, other.write, other.proven, by)
		}
		to.after, from.next = from, to
	}
	return v
}

func (r *register) known(value history.Value, by *history.Operation) *version {
	v, failed := r.byValue[history.Text(value)], r.failed[history.Text(value)]
	if v == nil {
		r.found.Add(checker.DirtyRead, "no operation can have written this value.", func() string {
			saw := engine.ShowAt(by) + " saw " + checker.ShowValue(value)
			if failed == nil {
				return saw + ", which no client wrote"
			}
			return saw + ", although " + checker.ShowRefused(failed, by)
		}, by, failed)
	}
	return v
}
