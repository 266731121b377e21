package list

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// key is everything that a history records about the list of one key. Tokens are numbered; a number
// stands for the text in the history.
type key struct {
	name      string
	total     int    // operations in the history
	notJudged string // why only the beginning of the key is judged; empty if all of it is

	// whole has all operations of a key on which a token is appended twice. They are only searched for
	// anomalies that need no order. It is nil if no token is appended twice, or if an operation does
	// not belong to a list.
	whole *key

	tokens []token
	ids    map[string]int32 // canonical text of a token → its number

	reads  []*view // successful reads, in the order of their calls
	finals []*view // the last state of each node
	// endKnown says that a majority of the nodes has such a state. With half of them, the others may
	// hold more.
	endKnown bool

	longest  *view // the longest read; nil without reads
	repeated int   // number of tokens that a view shows twice
}

// token is one element of a list.
type token struct {
	text   string
	append *history.Operation // the operation that may have appended it, or nil
	failed *history.Operation // the append that was refused, or nil
	sightings
	heldAtEnd bool // a node held it at the end
}

const none = -1

// view is a list that a read or a final state shows.
type view struct {
	op       *history.Operation
	text     history.Value // canonical
	isList   bool          // the value is a list or nil
	shown    []int32       // all elements in their order
	list     []int32       // shown without repetitions: each token stands where it appears first
	distinct int           // the first distinct elements of shown contain no token twice
	isPrefix bool          // list is a prefix of the longest read
}

// newKey reads the operations on one key, and its final states.
func newKey(of *checker.Key, end nodes.End) *key {
	k := &key{name: of.Name, ids: make(map[string]int32)}
	for _, o := range of.Ops {
		k.add(o)
	}
	k.fillWhole(of.Ops)
	if k.notJudged != "" {
		return k // the final states come from after the beginning
	}
	k.endKnown = end.Majority
	for _, s := range end.States {
		k.finals = append(k.finals, &view{op: s.Op, text: history.Canonical(s.State[k.name])})
	}
	return k
}

// fillWhole collects all operations of a key on which a token is appended twice.
func (k *key) fillWhole(ops []*history.Operation) {
	for _, o := range ops {
		switch w := k.whole; {
		case w == nil:
		case o.F == history.Read && o.Outcome == history.OK:
			w.reads = append(w.reads, &view{op: o, text: history.Canonical(o.Output)})
		case o.F == history.Append && o.Outcome == history.Fail:
			w.tokens[w.id(string(history.Canonical(o.Input)))].failed = o
		case o.F == history.Append:
			w.tokens[w.id(string(history.Canonical(o.Input)))].append = o
		case o.F != history.Read:
			k.whole = nil
		}
	}
}

func (k *key) add(o *history.Operation) {
	k.total++
	switch {
	case k.notJudged != "":
		if o.F == history.Append && o.Outcome != history.Fail { // an earlier read may show its token
			t := &k.tokens[k.id(string(history.Canonical(o.Input)))]
			t.append = cmp.Or(t.append, o)
		}
	case o.F == history.Append:
		k.addAppend(o)
	case o.F != history.Read:
		k.cutBefore(o, fmt.Sprintf("event %d invokes %q: a list supports only append and read", o.Call, o.F))
	case o.Outcome == history.OK:
		k.reads = append(k.reads, &view{op: o, text: history.Canonical(o.Output)})
	}
}

func (k *key) addAppend(o *history.Operation) {
	t := &k.tokens[k.id(string(history.Canonical(o.Input)))]
	switch {
	case o.Outcome == history.Fail:
		t.failed = o
	case t.append != nil:
		k.whole = &key{name: k.name, ids: make(map[string]int32)}
		k.cutBefore(o, fmt.Sprintf("the token %s was appended by two operations (events %d and %d): lists whose tokens "+
			"are not unique are not judged",
			checker.ShowValue(o.Input), t.append.Call, o.Call))
	default:
		t.append = o
	}
}

// cutBefore keeps only what was known when o was called. Later operations cannot undo an anomaly
// that was certain by then. Reads that returned later are removed. An append that was acknowledged
// later proves nothing by then.
func (k *key) cutBefore(o *history.Operation, why string) {
	k.notJudged = why
	if k.total > 1 {
		k.notJudged += fmt.Sprintf("; its first %d operations are linearizable", k.total-1)
	}
	k.reads = slices.DeleteFunc(k.reads, func(v *view) bool { return v.op.Return > o.Call })
}

// id returns the number of a token. Equal tokens have equal canonical texts.
func (k *key) id(text string) int32 {
	id, known := k.ids[text]
	if !known {
		id = int32(len(k.tokens))
		k.ids[text] = id
		k.tokens = append(k.tokens, token{text: text, sightings: noSightings()})
	}
	return id
}

// parse reads a list. Nil is the empty list.
func (k *key) parse(v *view) {
	var elements []json.RawMessage
	v.isList = json.Unmarshal(v.text, &elements) == nil
	v.shown = make([]int32, len(elements))
	for i, e := range elements {
		v.shown[i] = k.id(string(e))
	}
	v.list, v.distinct = k.withoutRepeats(v.shown)
}

// withoutRepeats removes repeated tokens. The first clean elements of shown contain no token twice.
func (k *key) withoutRepeats(shown []int32) (list []int32, clean int) {
	seen := make([]bool, len(k.tokens))
	list, clean = make([]int32, 0, len(shown)), len(shown)
	for i, t := range shown {
		if seen[t] {
			clean = min(clean, i)
			continue
		}
		seen[t] = true
		list = append(list, t)
	}
	return list, clean
}

// prefixParser parses lists that are prefixes of a parsed view, without looking at single tokens.
type prefixParser struct {
	checker.Longest
	of       *view
	distinct []int // number of elements → number of them that stand in the view's list
}

func newPrefixParser(of *view, tokens []token) *prefixParser {
	b := &prefixParser{of: of, distinct: []int{0}}
	b.Reset(of.text)
	different := 0
	for _, t := range of.shown {
		b.Add(len(tokens[t].text))
		if different < len(of.list) && of.list[different] == t {
			different++
		}
		b.distinct = append(b.distinct, different)
	}
	return b
}

func (b *prefixParser) parse(v *view) bool {
	n, is := b.Begins(v.text)
	if is {
		v.isList, v.shown, v.list, v.distinct = true, b.of.shown[:n], b.of.list[:b.distinct[n]], min(n, b.of.distinct)
	}
	return is
}
