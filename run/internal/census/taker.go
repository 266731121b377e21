package census

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/logline"
)

// Taker takes the census of a run. It counts in a goroutine of its own, because no fault may wait
// for a log or an agent.
type Taker struct {
	nodes   []string
	tails   map[string]*logline.Tail
	disks   cluster.DiskCalls // nil: the disks do not count calls
	leaders func() string

	turns     chan turn
	done      chan struct{} // closed when all turns are counted
	kinds     map[[2]string]*Kind
	occasions []Cause

	mu      sync.Mutex // guards the rest
	begun   map[int]turn
	awaited []history.Moment
}

// turn is the beginning or the end of a fault.
type turn struct {
	Cause
	killed []string
	at     time.Time
	marked chan struct{} // closed when all that follows will count for this turn
}

// These limit the work and the size of a census.
const (
	mostKinds  = 1000
	mostShapes = 300 // of lines that are masked, between two turns and for one node
	markWait   = 50 * time.Millisecond
	countWait  = 2 * time.Second
)

// Take begins to count. leaders names the nodes that lead at the time of the call.
func Take(c cluster.Cluster, faultyDisks bool, leaders func() string) *Taker {
	t := &Taker{nodes: c.Nodes(), leaders: leaders, turns: make(chan turn, 16), done: make(chan struct{}),
		tails: make(map[string]*logline.Tail), kinds: make(map[[2]string]*Kind), begun: make(map[int]turn)}
	if faultyDisks {
		t.disks, _ = c.(cluster.DiskCalls)
	}
	if logs, ok := c.(cluster.Logs); ok {
		for _, node := range t.nodes {
			if tail, err := logline.Follow(logs.LogFile(node)); err == nil {
				t.tails[node] = tail
			}
		}
	}
	go t.count()
	return t
}

// Note takes notice of an event of the schedule.
func (t *Taker) Note(e history.Event) {
	next, ok := t.turnOf(e)
	if !ok {
		return
	}
	select {
	case t.turns <- next:
	default: // the count is far behind
		return
	}
	if next.Lasted > 0 { // a node starts faster than a goroutine may wake up
		select {
		case <-next.marked:
		case <-time.After(markWait):
		}
	}
}

func (t *Taker) turnOf(e history.Event) (next turn, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m := (history.Moment{}); e.F == history.Awaited && json.Unmarshal(e.Value, &m) == nil {
		t.awaited = append(t.awaited, m)
	}
	next = turn{at: time.Now(), marked: make(chan struct{})}
	switch f, _ := history.FaultOf(e); {
	case f.Phase == history.FaultStart && f.What != "":
		next.Fault, next.killed = t.alone(f), f.Effects[history.Down]
		for id, outer := range t.begun {
			outer.Maintained = outer.Maintained || next.IsMaintenance()
			t.begun[id] = outer
		}
		t.begun[f.ID] = next
	case f.Phase == history.FaultEnd:
		begun := t.begun[f.ID]
		next.Fault, next.killed, next.Lasted = begun.Fault, begun.killed, rounded(time.Since(begun.at))
		next.Maintained = begun.Maintained
		delete(t.begun, f.ID)
	default:
		return next, false
	}
	return next, true
}

// rounded rounds up, so that the result is never 0.
func rounded(span time.Duration) time.Duration {
	const unit = 100 * time.Millisecond
	return span.Truncate(unit) + unit
}

// alone returns a fault as a schedule can have it without the steps before it.
func (t *Taker) alone(f history.Fault) string {
	text := f.Text
	for selector, nodes := range f.Targets {
		if !strings.HasPrefix(selector, "nodes of ") {
			continue
		}
		plain := fmt.Sprintf("random(%d)", len(nodes))
		switch leaders := strings.Fields(strings.ReplaceAll(t.leaders(), ",", "")); {
		case len(nodes) == len(t.nodes):
			plain = "all"
		case len(nodes) == 1 && slices.Contains(leaders, nodes[0]):
			plain = "leader"
		case len(nodes) == 1:
			plain = "one"
		}
		text = strings.ReplaceAll(text, selector, plain)
	}
	return text
}

// End ends the census and saves it. No Note may follow.
func (t *Taker) End(dir history.RunDir) error {
	t.turns <- turn{at: time.Now(), marked: make(chan struct{})}
	close(t.turns)
	<-t.done
	for _, tail := range t.tails {
		tail.Close()
	}
	kinds := slices.SortedFunc(maps.Values(t.kinds), func(a, b *Kind) int {
		return strings.Compare(a.Line+"\n"+a.Call, b.Line+"\n"+b.Call)
	})
	return (&Census{kinds, t.occasions, t.awaited}).save(dir)
}

// count counts at each turn what has come since the one before.
func (t *Taker) count() {
	defer close(t.done)
	last := turn{at: time.Now()}
	t.calls() // those of the first start
	for next := range t.turns {
		logs := make(map[string]iter.Seq[string])
		for node, tail := range t.tails {
			logs[node] = tail.Lines()
		}
		calls := t.calls()
		close(next.marked)
		last.Within = rounded(next.at.Sub(last.at))
		last.Came = 1
		var killed, others []string
		for _, node := range t.nodes {
			if last.Lasted > 0 && slices.Contains(last.killed, node) {
				killed = append(killed, node)
			} else {
				others = append(others, node)
			}
		}
		t.follow(last.Cause, others, logs, calls)
		last.Recovery = true
		t.follow(last.Cause, killed, logs, calls)
		last = next
	}
}

// follow counts what some nodes have done after a cause.
func (t *Taker) follow(c Cause, nodes []string, logs map[string]iter.Seq[string], calls map[string]map[string]int) {
	if len(nodes) == 0 {
		return
	}
	t.occasions = with(t.occasions, c)
	counts := make(map[[2]string]int)
	for _, node := range nodes {
		for call, n := range calls[node] {
			name, files, _ := strings.Cut(call, " ")
			counts[[2]string{1: name + " " + logline.Glob(files, t.nodes...)}] += n
		}
		for line, n := range t.kindsOf(logs[node]) {
			counts[[2]string{line}] += n
		}
	}
	for key, n := range counts {
		if t.kinds[key] == nil && len(t.kinds) < mostKinds {
			t.kinds[key] = &Kind{Line: key[0], Call: key[1]}
		}
		if k := t.kinds[key]; k != nil {
			k.Add(n, c)
		}
	}
}

// calls counts the calls of each node since the last count.
func (t *Taker) calls() map[string]map[string]int {
	if t.disks == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), countWait)
	defer cancel()
	all := make(map[string]map[string]int)
	for _, node := range t.nodes {
		all[node], _ = t.disks.CountDiskCalls(ctx, node) // a run reports a lost agent by itself
	}
	return all
}

// kindsOf counts lines by their kind. It leaves out those that continue another one, as in a stack
// trace, and those with hardly any text or with a secret.
func (t *Taker) kindsOf(lines iter.Seq[string]) map[string]int {
	const fewestLetters = 4
	if lines == nil {
		return nil
	}
	counts := make(map[string]int)
	shapes := make(map[string]string) // kinds by the letters of a line, because masking is slow
	for line := range lines {
		shape := letters(line)
		kind, known := shapes[shape]
		if !known && len(shapes) < mostShapes {
			if strings.TrimLeft(line, " \t") == line && strictyaml.Mask(line) == line {
				kind = logline.Kind(line, t.nodes...)
			}
			if len(letters(kind)) < fewestLetters {
				kind = ""
			}
			shapes[shape] = kind
		}
		counts[kind]++
	}
	delete(counts, "")
	return counts
}

func letters(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return r
		}
		return -1
	}, text)
}
