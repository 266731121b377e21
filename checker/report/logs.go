package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/logtime"
)

// These limits keep a report small enough to open at once.
const (
	mostLines    = 2500
	longestLine  = 400       // characters
	mostLogBytes = 600 << 10 // escaping can make them five times as many
	mostRare     = 10        // kinds
	inHead       = 4         // lines
	linesOfRare  = 20        // of each rare kind, which come before all others
)

// The logs reach this far beyond the story, because causes come before effects.
const logsBefore, logsAfter = time.Second, 300 * time.Millisecond

// logsView is what the nodes logged around the first anomaly, merged with its operations and
// faults.
type logsView struct {
	Sub  string
	Rare []logRow // a line of each kind that appears only here
	Rows []logRow
	Head []logRow // the few of Rare that stand beside the verdict
}

// logRow is a line of a log, or an event of the history.
type logRow struct {
	At                time.Duration
	Node, Text, Class string
	Count             int // of a rare kind

	offset int64
}

func (r logRow) Time() string { return seconds(r.At) }
func (r logRow) Nanos() int64 { return int64(r.At) }

// logs returns nil if there is no anomaly, or no line.
func (c timeline) logs(in Input, stories []story) *logsView {
	if in.Logs == nil || len(in.Result.Anomalies) == 0 {
		return nil
	}
	var ops []proofOp
	var w interval
	if a := in.Result.Anomalies[0]; len(stories) > 0 && stories[0].anomaly.Name == a.Name {
		ops, w = stories[0].ops, stories[0].window
	} else {
		w.to = c.timeOf(a)
		w.from = w.to - 2*logsBefore
	}
	q := logtime.Query{Start: c.h.Header.Started, Nodes: c.net.nodes,
		From: max(0, w.from-logsBefore), To: w.to + logsAfter}
	v := &logsView{Rows: c.eventRows(ops, q)}
	if q.Moments = []time.Duration{w.to}; len(ops) > 0 {
		q.Moments[0] = focusOf(ops).CallTime
	}
	for _, r := range v.Rows {
		q.Moments = append(q.Moments, r.At)
	}
	e := logtime.Read(in.Logs, q)
	if len(e.Lines) == 0 {
		return nil
	}
	shown := v.add(e.Lines, in.Mask)
	v.Head = v.nearest(q.Moments[0], ops)
	slices.SortStableFunc(v.Rows, func(a, b logRow) int {
		return cmp.Or(cmp.Compare(a.At, b.At), strings.Compare(a.Node, b.Node), cmp.Compare(a.offset, b.offset))
	})
	v.Sub = fmt.Sprintf("From %s to %s, with the operations of the proof and the faults. A line has the time at which "+
		"it reached schism, a few milliseconds after the node wrote it.", instant(q.From), instant(min(q.To, c.h.End)))
	if e.Cut || shown < len(e.Lines) {
		v.Sub += fmt.Sprintf(" These are the %s nearest to these events; nodes/ has all.", count(shown, "line", "lines"))
	}
	if e.Sampled && len(v.Rare) > 0 {
		v.Sub += " The logs are long, so only a sample of the other times was compared."
	}
	return v
}

// nearest returns the rare lines that are most likely to explain an anomaly: the last ones before
// it, first those of the node that gave the wrong answer.
func (v *logsView) nearest(at time.Duration, ops []proofOp) []logRow {
	node := ""
	if len(ops) > 0 {
		node, at = name(focusOf(ops).Node), max(at, focusOf(ops).ReturnTime)
	}
	var own, others []logRow
	for _, r := range v.Rare {
		if r.At <= at && r.Node == node {
			own = append(own, r)
		} else if r.At <= at {
			others = append(others, r)
		}
	}
	all := append(others, own...)
	all = all[max(0, len(all)-inHead):]
	slices.SortStableFunc(all, func(a, b logRow) int { return cmp.Compare(a.At, b.At) })
	return all
}

// timeOf returns when an anomaly without operations happened, or else the end of the run.
func (c timeline) timeOf(a checker.Anomaly) time.Duration {
	for _, e := range c.h.Exits {
		if slices.Contains(a.Events, e.Event) {
			return e.At
		}
	}
	for _, e := range slices.Backward(c.h.Roles) {
		if slices.Contains(a.Events, e.Index) {
			return e.At()
		}
	}
	return c.h.End
}

// add adds as many lines as fit, and returns their number. Of two rare kinds, the one with fewer
// lines comes first, and then the one that is nearer to an event.
func (v *logsView) add(lines []logtime.Line, mask func(string) string) (shown int) {
	var first, others []logtime.Line
	seen := make(map[*logtime.Kind]int)
	for _, l := range lines {
		if seen[l.Kind]++; !l.Kind.Elsewhere && seen[l.Kind] <= linesOfRare {
			first = append(first, l)
		} else {
			others = append(others, l)
		}
	}
	clear(seen)
	size := 0
	for _, l := range slices.Concat(first, others) {
		if shown == mostLines || size > mostLogBytes {
			break
		}
		if mask != nil {
			l.Text = mask(l.Text)
		}
		row := logRow{At: l.At, Node: name(l.Node), offset: l.Offset,
			Text: ellipsis(history.PlainLine(strings.ReplaceAll(l.Text, "\t", " ")), longestLine)}
		if seen[l.Kind]++; !l.Kind.Elsewhere {
			if row.Class, row.Count = "rare", l.Kind.Inside; seen[l.Kind] == 1 {
				v.Rare = append(v.Rare, row)
			}
		}
		v.Rows, shown, size = append(v.Rows, row), shown+1, size+len(row.Text)
	}
	slices.SortStableFunc(v.Rare, func(a, b logRow) int { return cmp.Compare(a.Count, b.Count) })
	v.Rare = v.Rare[:min(len(v.Rare), mostRare)]
	slices.SortStableFunc(v.Rare, func(a, b logRow) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.offset, b.offset))
	})
	return shown
}

// eventRows returns the operations, faults, starts and exits within the time of a query.
func (c timeline) eventRows(ops []proofOp, q logtime.Query) (rows []logRow) {
	add := func(at time.Duration, node, class, text string) {
		if at >= q.From && at <= q.To && len(rows) < 4*maxRows {
			rows = append(rows, logRow{At: at, Node: name(node), Class: class, Text: text, offset: -1})
		}
	}
	for _, o := range ops {
		class, outcome := "event", string(o.Outcome)
		if o.focus {
			class = "event focus"
		}
		add(o.CallTime, o.Node, class, o.who()+" begins: "+o.words())
		if !o.noAnswer() && o.ReturnTime > o.CallTime {
			add(o.ReturnTime, o.Node, class, o.who()+" ends, "+outcome+": "+o.words())
		}
	}
	for _, e := range c.h.Exits {
		add(e.At, e.Node, "event focus", ellipsis(history.PlainLine(e.Text), longestLine))
	}
	for _, f := range c.h.Struck() {
		what, next := plain(f.F)+" "+struckWords(f), " ends"
		if down := f.Resolved().Effects[history.Down]; len(down) > 0 {
			next += ", and schism starts " + list(names(down)) + " again"
		}
		add(f.Start, "", "event", what)
		add(f.End, "", "event", what+next)
	}
	return rows
}
