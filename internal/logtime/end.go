package logtime

import (
	"cmp"
	"io/fs"
	"math"
	"slices"

	"schism/internal/lazy"
)

// endBytes is how much of a log counts as its end.
const endBytes = 256 << 10

// An end has this many of the last kinds of lines, and this many errors.
const lastKinds, mostErrors = 4, 4

// Ending is a kind of line at the end of a log. Line is its last one, and Kind.Inside their number.
type Ending struct {
	Line
	Error    bool  // it reads like an error or a warning
	previous int64 // the offset of the line of its kind before that
}

var trouble = lazy.Regexp(`(?i)\b(e(rr|rror|rro)|wa?rn|warning|fatal|ftl|crit\w*|emerg?|panic\w*|fail\w*|cannot|` +
	`can't|could not|unable|corrupt\w*|invalid|segmentation|abort\w*|assert\w*|\w*exception)\b|\w(?-i:Error)\b|` +
	`^(?-i:[EF])\d{4,8} `)

// MostRepeated returns the error that the end of a log repeats most, and that still comes twice
// after an offset: a single line may only answer a test of a port. ok is false without one.
func MostRepeated(end []Ending, from int64) (most Line, ok bool) {
	for _, e := range end {
		if e.Error && e.previous >= from && e.Kind.Inside > 1 && (!ok || e.Kind.Inside >= most.Kind.Inside) {
			most, ok = e.Line, true
		}
	}
	return most, ok
}

// Calmed returns the size of each log when the first quarter of the query's time was over. If that
// time begins with the end of a fault, errors that stop before are only its echo. The sizes are 0
// if the run has no stamps.
func Calmed(dir fs.FS, q Query) map[string]int64 {
	q.From, q.To = math.MinInt64, q.From+(q.To-q.From)/4
	r, sizes := newReader(dir, q), make(map[string]int64)
	for _, node := range q.Nodes {
		defer r.open(node)()
	}
	early, _ := r.parts()
	for _, p := range early {
		sizes[p.node] = p.to
	}
	return sizes
}

// End returns how the log of a node ends, in the order of the log: its last lines, and the errors
// that it repeats most. It needs no stamps, so the lines have no times.
func End(dir fs.FS, node string, nodes []string) []Ending {
	all := endings(dir, node, nodes)
	split := max(0, len(all)-lastKinds)
	errors := slices.DeleteFunc(slices.Clone(all[:split]), harmless)
	slices.SortStableFunc(errors, func(a, b Ending) int { return cmp.Compare(a.Kind.Inside, b.Kind.Inside) })
	all = append(errors[max(0, len(errors)-mostErrors):], all[split:]...)
	slices.SortFunc(all, inOrder)
	return all
}

// Errors returns each kind of error at the end of a node's log.
func Errors(dir fs.FS, node string, nodes []string) []Ending {
	return slices.DeleteFunc(endings(dir, node, nodes), harmless)
}

func endings(dir fs.FS, node string, nodes []string) []Ending {
	r := newReader(dir, Query{Nodes: nodes})
	defer r.open(node)()
	log := r.logs[node]
	if log == nil {
		return nil
	}
	last := make(map[*Kind]Ending)
	for offset, text := range r.lines(part{node: node, from: max(0, log.Size()-endBytes), to: log.Size()}) {
		kind := r.kind(text)
		kind.Inside++
		last[kind] = Ending{Line: Line{Node: node, Text: text, Kind: kind, Offset: offset}, previous: last[kind].Offset}
	}
	var all []Ending
	for _, e := range last {
		e.Error = trouble().MatchString(e.Text)
		all = append(all, e)
	}
	slices.SortFunc(all, inOrder)
	return all
}

func inOrder(a, b Ending) int { return cmp.Compare(a.Offset, b.Offset) }

func harmless(e Ending) bool { return !e.Error }
