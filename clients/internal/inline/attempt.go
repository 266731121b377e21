package inline

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/internal/reasons"
	"schism/workload"
)

// attempt sends the requests of one operation to one node.
type attempt struct {
	*client
	op   workload.Op
	data *data

	value   history.Value // the result
	refusal *answer       // that ended the attempt, if nothing has changed
	sent    int           // the requests that have been answered
	used    map[*protocol]bool
}

// run returns the outcome of the operation.
func (t *attempt) run(ctx context.Context, steps []*step) workload.Answer {
	t.value, t.data.Kept = t.op.Value, nil
	changed := false
	for i, s := range steps {
		last := i == len(steps)-1
		if last && t.between != nil {
			t.between()
		}
		result, over := t.send(ctx, s)
		if !over {
			changed = changed || s.changes
			continue
		}
		if len(steps) > 1 && (!last || result.Kind != history.OK && result.Error != reasons.Conflict) {
			t.forget()
		}
		if changed && result.Kind == history.Fail {
			t.refusal = nil
			return workload.Unknown(t.op, "after a request with changes: "+result.Error)
		}
		return result
	}
	return workload.Answer{Kind: history.OK, Value: t.value}
}

// forget closes the connections on which a node may remember half an operation, such as MULTI.
func (t *attempt) forget() {
	for p := range t.used {
		t.disconnect(t.data.Node, p)
	}
}

// send sends one request. over is true if its answer decides the operation before its end.
func (t *attempt) send(ctx context.Context, s *step) (result workload.Answer, over bool) {
	m, err := s.render(t.data)
	if t.data.redirected = ""; errors.Is(err, errNoValue) && t.op.F == history.CAS && t.data.From == nil {
		return clients.NotSent(reasons.NoCreate), true
	} else if err != nil {
		return clients.NotSent(err.Error()), true
	}
	t.note("→", m)
	a, err := t.exchange(ctx, s.protocol, m)
	if errors.As(err, new(unsent)) {
		return clients.NotSent(reason(ctx, err)), true
	} else if err != nil {
		return t.unknown(s, reason(ctx, err)), true
	}
	t.note("←", a)
	t.sent++
	if a.refused || s.fail.refuse(a) || t.redirects && a.redirect != "" {
		t.refusal = a
		return workload.Answer{Kind: history.Fail, Error: "refused: " + a.String()}, true
	}
	result, over, understood := t.interpret(s, a)
	if !understood {
		if s.name == "send" { // more lines may follow
			t.disconnect(t.data.Node, s.protocol)
		}
		t.reusable = len(t.used) == 0
		t.noteNearMiss(s, a)
		return t.unknown(s, history.Unexpected+a.String()), true
	}
	return result, over
}

// unknown is the outcome after a request without a clear answer.
func (t *attempt) unknown(s *step, why string) workload.Answer {
	if !s.changes {
		return workload.Answer{Kind: history.Fail, Error: why}
	}
	return workload.Unknown(t.op, why)
}

func (t *attempt) exchange(ctx context.Context, p *protocol, m message) (*answer, error) {
	if err := ctx.Err(); err != nil {
		return nil, unsent{err}
	}
	to := route{t.data.Node, p}
	conn := t.connections[to]
	switch {
	case t.used[p] && !conn.isOpen():
		return nil, unsent{errors.New("the connection ended between two requests")}
	case t.used[p]: // another connection would not know of the earlier requests
	case conn == nil || !conn.isQuiet():
		t.disconnect(to.node, p)
		address := t.node.Cluster.Address(to.node, cmp.Or(t.Port, cluster.ClientPort))
		var err error
		if conn, err = p.dial(ctx, address, &t.Link); err != nil {
			return nil, unsent{err}
		}
		t.connections[to] = conn
	}
	if t.Reconnect {
		defer conn.close()
	} else if p.stateful {
		t.used[p] = true
	}
	return m.exchange(ctx, conn)
}

func (t *attempt) note(arrow string, what fmt.Stringer) {
	if t.transcript != nil {
		fmt.Fprintf(t.transcript, "%s %s  %s\n", arrow, t.data.Node, what)
	}
}

// noteNearMiss explains why a condition that has the text of an error does not hold for it.
func (t *attempt) noteNearMiss(s *step, a *answer) {
	if t.transcript == nil || !a.failed || a.text == "" {
		return
	}
	for _, c := range slices.Concat(s.mismatch, s.absent, s.ok) {
		if c.exact && c.status == nil && c.holds(a) {
			fmt.Fprintf(t.transcript, "  %s holds for an error only with its status: %s and %[1]s\n", c.source, a.status)
		}
	}
}

// interpret returns what an answer means that is not a refusal.
func (t *attempt) interpret(s *step, a *answer) (result workload.Answer, over, understood bool) {
	switch mismatch := s.mismatch.prove(a); {
	case mismatch && s.conflicts:
		return workload.Answer{Kind: history.Fail, Error: reasons.Conflict}, true, true
	case mismatch:
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch}, true, true
	}
	found, absent := history.Nil, s.absent.prove(a)
	if !absent && !s.accepts(a) || !t.keep(s, a, absent) {
		return result, true, false
	}
	if understood = true; s.reads && !absent && t.op.ReadsAll() {
		found, understood = words(t.isWritten).list(s.list.find(a))
	} else if s.reads && !absent {
		found, understood = words(t.isWritten).element(s.value.find(a))
	}
	switch {
	case isRead(t.op.F) && absent && len(s.keep) > 0: // the next request would have nothing to name
		return workload.Answer{Kind: history.OK, Value: history.Nil}, true, true
	case isRead(t.op.F) && s.reads:
		t.value = found
	case s.reads && !bytes.Equal(found, t.expected()):
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch}, true, understood
	}
	return result, false, understood
}

// keep notes the parts of an answer for later requests. Only a key without a value may lack them.
func (t *attempt) keep(s *step, a *answer, absent bool) (complete bool) {
	for name, part := range s.keep {
		if t.data.Kept == nil {
			t.data.Kept = make(map[string]any)
		}
		if t.data.Kept[name] = part.find(a); absent && (a.failed || t.data.Kept[name] == "") {
			t.data.Kept[name] = nil
		} else if t.data.Kept[name] == nil && !absent {
			return false
		}
	}
	return true
}

// expected returns the value without which the operation is a mismatch.
func (t *attempt) expected() history.Value {
	switch t.op.F {
	case history.Release:
		return history.Canonical(t.op.Value)
	case history.CAS:
		if from, _, _ := history.SplitPair(t.op.Value); !history.IsNil(from) { // prepare has read the pair
			return history.Canonical(from)
		}
	}
	return history.Nil
}
