package exec

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// request is a line that a program reads. The names are those of history.jsonl.
type request struct {
	ID    int64         `json:"id"`
	F     string        `json:"f"`
	Key   string        `json:"key,omitempty"`
	Value history.Value `json:"value,omitempty"`
}

func operation(op workload.Op) request {
	r := request{F: op.F, Key: op.Key, Value: op.Value}
	if r.Value == nil {
		r.Value = history.Nil
	}
	return r
}

func (r request) encode() []byte { return append(history.Encode(r), '\n') }

// reply is a line that a program writes. Other fields are ignored, so that a program may send the
// request back with its answer filled in.
type reply struct {
	ID    json.RawMessage `json:"id"`
	Type  history.Kind    `json:"type"`
	Value history.Value   `json:"value"`
	Error string          `json:"error"`
	Found history.Value   `json:"found"`
	Node  any             `json:"node"` // that answered, after a redirect: its name or its address
	// Reopen is true if the program can connect anew after this info. Any other value is ignored.
	Reopen any `json:"reopen"`
}

func decode(line []byte, id int64) (r reply, err error) {
	if err := json.Unmarshal(line, &r); err != nil {
		line = []byte(strictyaml.Mask(string(line)))
		err = cmp.Or(json.Unmarshal(line, new(reply)), err) // it has the place in the masked line
		return r, broke("it answered %s, which is not a valid answer: %v", excerpt([]byte(history.Excerpt(line, err))), err)
	}
	switch {
	case r.ID == nil:
		return r, broke("it answered without an id: %s", excerpt(line))
	case string(r.ID) != strconv.FormatInt(id, 10):
		if other, err := strconv.ParseInt(string(r.ID), 10, 64); err == nil && 0 < other && other < id {
			return r, broke("it wrote more than one line for the request with the id %d: %s", other, excerpt(line))
		}
		return r, broke("it answered %s to the request with the id %d", excerpt(line), id)
	case !slices.Contains([]history.Kind{history.OK, history.Fail, history.Info}, r.Type):
		return r, broke("it answered with the type %q, which is not ok, fail or info: %s", r.Type, excerpt(line))
	}
	return r, nil
}

// answeredBy returns the name of the node that the reply names, or "" if it names none. The client
// belongs to the node own, and uses this port.
func (r reply) answeredBy(own cluster.Node, port string) string {
	text, _ := r.Node.(string)
	if text == "" {
		return ""
	}
	if link, err := url.Parse(text); err == nil && link.Host != "" {
		text = link.Host
	}
	v, _ := own.View() // without it, only names and the addresses of clients are known
	for _, name := range own.Cluster.Nodes() {
		if text == name || text == own.Cluster.Address(name, port) || text == v.Dial[name][port] {
			return name
		}
	}
	return ""
}

// reason is the error of a fail or an info. One that looks like a finding of schism itself must not
// become one.
func (r reply) reason() string {
	why := cmp.Or(strings.TrimSpace(strictyaml.Mask(r.Error)), "the client program gave no reason")
	if strings.HasPrefix(why, history.Malformed) {
		why = "client program: " + why
	}
	return fmt.Sprintf("%.500s", why)
}

// answer is what the reply says about an operation.
func (r reply) answer(op workload.Op, w *words) (workload.Answer, error) {
	switch r.Type {
	case history.Info:
		return workload.Unknown(op, r.reason()), nil
	case history.Fail:
		a := workload.Answer{Kind: history.Fail, Error: r.reason()}
		if r.Found != nil && (a.Error == history.Mismatch || a.Error == history.Compacted) {
			found, err := w.element(r.Found)
			if err != nil {
				return a, broke("found: %v", err)
			}
			a.Found = found
		}
		return a, nil
	}
	a := workload.Answer{Kind: history.OK, Value: op.Value}
	var err error
	switch shows := history.TraitsOf(op.F).Shows; {
	case shows && r.Value == nil:
		return a, broke("it answered ok to a %s without a value", op.F)
	case op.Result:
		if a.Value = history.Canonical(r.Value); op.Model == history.ModelScan {
			a.Value, err = w.list(r.Value)
		} else if err = op.CheckResult(a.Value); string(a.Value) == "[]" && (op.F == history.Poll || op.F == history.Watch) {
			a.Value = history.Nil
		}
	case shows:
		a.Value, err = w.value(op.Model, r.Value)
	case op.F == history.Txn:
		a.Value, err = r.transaction(op, w)
	}
	if err != nil {
		return a, broke("it answered ok to a %s, but %v", op.F, err)
	}
	return a, nil
}

// transaction is the value of a transaction with what its reads returned. All else must be as it
// was asked for.
func (r reply) transaction(op workload.Op, w *words) (history.Value, error) {
	asked, err := history.SplitTxn(op.Value)
	if err != nil {
		return nil, err
	}
	if r.Value == nil {
		return nil, fmt.Errorf("there is no value")
	}
	answered, err := history.SplitTxn(r.Value)
	if err != nil {
		return nil, err
	}
	if len(answered) != len(asked) {
		return nil, fmt.Errorf("the transaction has %d parts, and the answer has %d", len(asked), len(answered))
	}
	for i, a := range answered {
		if a.Kind != asked[i].Kind || a.Register != asked[i].Register || a.Bare {
			return nil, fmt.Errorf("part %d of the answer does not match the transaction", i+1)
		}
		if a.Kind != history.Reads {
			continue // what it wrote is known
		}
		if asked[i].Value, err = w.value(op.Model, a.Value); err != nil {
			return nil, fmt.Errorf("part %d: %w", i+1, err)
		}
	}
	return history.JoinTxn(asked), nil
}

// words are the strings that the clients of a run have written. Generated values are numbers, but a
// write of the schedule has a word as its value.
type words struct{ written sync.Map }

func (w *words) learn(v history.Value) {
	if len(v) > 0 && v[0] == '"' {
		w.written.Store(history.Text(v), true)
	}
}

// value is a value that was read, as our own clients would spell it.
func (w *words) value(model string, v history.Value) (history.Value, error) {
	switch model {
	case history.ModelAppend, history.ModelSet, history.ModelListAppend, history.ModelPredicate:
		return w.list(v)
	}
	return w.element(v)
}

func (w *words) list(v history.Value) (history.Value, error) {
	if history.IsNil(v) {
		return history.Nil, nil
	}
	var parts []json.RawMessage
	if err := json.Unmarshal(v, &parts); err != nil {
		return nil, fmt.Errorf("the value is %s, which is not a list", excerpt(v))
	}
	if len(parts) == 0 {
		return history.Nil, nil // as a list is that was never written
	}
	all := make(history.Value, 0, len(v))
	for i, part := range parts {
		part, err := w.element(part)
		if err != nil || history.IsNil(part) {
			return nil, fmt.Errorf("the value is a list with %s, which is not a whole number", excerpt(part))
		}
		all = append(append(all, "[,"[min(i, 1)]), part...)
	}
	return append(all, ']'), nil
}

// maxExact is the largest number up to which every whole number is exact in the floating-point
// numbers of other languages.
const maxExact = 1 << 53

// element is a whole number, a word that was written, or null. Some languages spell 3 as 3.0.
func (w *words) element(v history.Value) (history.Value, error) {
	if history.IsNil(v) {
		return history.Nil, nil
	}
	if n, err := strconv.ParseInt(string(v), 10, 64); err == nil {
		return history.Int(n), nil
	}
	if f, err := strconv.ParseFloat(string(v), 64); err == nil && f == math.Trunc(f) && math.Abs(f) <= maxExact {
		return history.Int(int64(f)), nil
	}
	if _, known := w.written.Load(history.Text(v)); known {
		return history.Canonical(v), nil
	}
	if text, err := strconv.Unquote(string(v)); err == nil {
		if _, err := strconv.ParseInt(text, 10, 64); err == nil {
			return nil, fmt.Errorf("the value is the string %s; send the number %s", excerpt(v), text)
		}
	}
	return nil, fmt.Errorf("the value is %s, which is neither a whole number nor null", excerpt(v))
}

// excerpt is the beginning of a line, in quotes if it is not plain.
func excerpt(line []byte) string { return excerptOf(line, 100) }

func excerptOf(line []byte, most int) string {
	text := strings.TrimSpace(strictyaml.Mask(string(line)))
	if len(text) > most {
		text = text[:most] + "..."
	}
	if plain := history.PlainLine(text); plain != text || text == "" {
		return strconv.Quote(text)
	}
	return text
}
