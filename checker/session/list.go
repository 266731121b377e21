package session

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/align"
	"schism/history"
)

// list is a key with a list. Each value is appended at most once.
type list struct {
	key     *checker.Key
	appends map[string]item
	found   []*finding
}

// item is one value of a list.
type item struct {
	op     *history.Operation // its append; nil if there is none, or if it failed
	before *history.Operation // the last acknowledged append of the same session before it
	views  []*view            // lists that the session had read before; only the last of those that contain one another
}

// view is a list that a session read.
type view = align.Read

// lists decides a list. Each read shows all values of one replica at one moment, in their order.
// For a read that returned the list L, in any session, Terry's definitions say exactly this:
//
//   - Monotonic reads: L contains all values that the session had read before.
//   - Read your writes: L contains all values that the session had appended before, if the appends
//     were acknowledged.
//   - Monotonic writes: before each value, L contains the acknowledged appends that its session had
//     made earlier.
//   - Writes follow reads: before each value, L contains all values that its session had read
//     before appending it.
//
// Nearly all lists are a prefix of the longest one. Their order is checked once, for the longest.
func lists(ctx context.Context, k *checker.Key) ([]*finding, string) {
	l := &list{key: k, appends: make(map[string]item)}
	if problem := l.collect(); problem != "" {
		return nil, problem
	}
	longest, err := align.Find(k.Ops)
	if err != nil {
		return nil, err.Error()
	}
	views, err := l.views(longest)
	if err != nil {
		return nil, err.Error()
	}
	if !l.sessions(ctx, views) {
		return l.found, "time ran out before the whole key was checked"
	}
	calls := l.latestCalls(longest.Values)
	for _, v := range views {
		if v.Prefix && v.Op != longest.Op {
			if len(v.Values) > 0 && calls[len(v.Values)-1] > v.Op.Return {
				l.dirty(v)
			}
			continue
		}
		if ctx.Err() != nil {
			return l.found, "time ran out before the whole key was checked"
		}
		l.checkOrder(v)
	}
	return l.found, ""
}

// collect records the appends. It returns a reason if they cannot be judged.
func (l *list) collect() (problem string) {
	for _, o := range l.key.Ops {
		switch {
		case o.F != history.Read && o.F != history.Append:
			return fmt.Sprintf("event %d invokes %q: on lists, the check of sessions supports append and read", o.Call, o.F)
		case o.F != history.Append || o.Outcome == history.Fail:
			continue
		}
		text := history.Text(o.Input)
		if l.appends[text].op != nil {
			return fmt.Sprintf("event %d appends %s again: the check needs unique values", o.Call,
				checker.ShowValue(o.Input))
		}
		l.appends[text] = item{op: o}
	}
	return ""
}

// views returns all lists that were read. If the longest one shows a value twice, none counts as
// its prefix, because the shortcuts for prefixes need one place for each value.
func (l *list) views(longest *align.Longest) (views []*view, err error) {
	for _, o := range l.key.Ops {
		if o.F != history.Read || o.Outcome != history.OK {
			continue
		}
		v, err := longest.Align(o)
		if err != nil {
			return nil, err
		}
		v.Prefix = v.Prefix && !longest.Repeats
		views = append(views, v)
	}
	return views, nil
}

// latestCalls returns for each i the latest call of the appends of the values up to i.
func (l *list) latestCalls(values []string) (calls []int64) {
	latest := int64(-1)
	for _, text := range values {
		if o := l.appends[text].op; o != nil {
			latest = max(latest, o.Call)
		}
		calls = append(calls, latest)
	}
	return calls
}

// state is the state of a session on one key.
type state struct {
	views []*view
	own   []string // acknowledged appends
}

// sessions checks the reads of every session in order. It returns false if time ran out.
func (l *list) sessions(ctx context.Context, views []*view) bool {
	byOp := make(map[*history.Operation]*view, len(views))
	for _, v := range views {
		byOp[v.Op] = v
	}
	at := make(map[history.Process]*state)
	for i, o := range l.key.Ops {
		if i%256 == 0 && ctx.Err() != nil {
			return false
		}
		s := at[o.Process]
		if s == nil {
			s = new(state)
			at[o.Process] = s
		}
		if v := byOp[o]; v != nil {
			l.checkRead(s, v)
		}
		if o.Outcome == history.Info {
			delete(at, o.Process) // the session is over, even if its number is used again
		}
		if o.F == history.Append && o.Outcome != history.Fail {
			text := history.Text(o.Input)
			t := item{op: o, views: slices.Clone(s.views)}
			if len(s.own) > 0 {
				t.before = l.appends[s.own[len(s.own)-1]].op
			}
			l.appends[text] = t
			if o.Outcome == history.OK {
				s.own = append(s.own, text)
			}
		}
	}
	return true
}

// checkRead checks a read against the earlier operations of its own session.
func (l *list) checkRead(s *state, v *view) {
	for _, text := range s.own {
		if _, ok := v.Index(text); !ok {
			l.report(checker.ReadYourWrites, v, l.appends[text].op, text)
			break
		}
	}
	kept := s.views[:0]
	for _, before := range s.views {
		if text, gone := missingBefore(v, before, len(v.Values)); gone {
			if len(kept) == 0 {
				l.report(checker.MonotonicReads, v, before.Op, text)
			}
			kept = append(kept, before)
		}
	}
	s.views = append(kept, v)
}

// checkOrder checks a list against the sessions that appended its values.
func (l *list) checkOrder(v *view) {
	for at, text := range v.Values {
		t := l.appends[text]
		if t.op == nil || t.op.Call > v.Op.Return {
			l.dirty(v)
		}
		if first, _ := v.Index(text); first != at {
			continue // a duplicate; the first one counts
		}
		if t.before != nil {
			before := history.Text(t.before.Input)
			if place, ok := v.Index(before); !ok || place > at {
				l.report(checker.MonotonicWrites, v, t.before, before, t.op)
			}
		}
		for _, read := range t.views {
			if text, late := missingBefore(v, read, at); late {
				l.report(checker.WritesFollowReads, v, read.Op, text, t.op)
				break
			}
		}
	}
}

// missingBefore returns the first value of read that does not stand in v before the index at.
func missingBefore(v, read *view, at int) (text string, late bool) {
	if v.Prefix && read.Prefix {
		if len(read.Values) <= at {
			return "", false
		}
		return read.Values[at], true
	}
	for _, text := range read.Values {
		if place, ok := v.Index(text); !ok || place >= at {
			return text, true
		}
	}
	return "", false
}

func (l *list) dirty(v *view) {
	l.found = append(l.found, &finding{name: checker.DirtyRead, focus: v.Op, saw: checker.ShowValue(v.Text)})
}

func (l *list) report(name string, v *view, before *history.Operation, known string, proof ...*history.Operation) {
	f := &finding{name: name, focus: v.Op, before: before, saw: checker.ShowValue(v.Text),
		known: checker.ShowValue(history.Value(known)), list: true, proof: proof}
	if name == checker.MonotonicReads {
		f.known += " in it"
	}
	l.found = append(l.found, f)
}
