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

// logsView is what the nodes logged around the anomalies, merged with their operations and faults.
type logsView struct {
	Sub  string
	Rare []logRow // a line of each kind that appears only near the first anomaly
	Rows []logRow
	Head []logRow // the few of Rare that stand beside the verdict
	// Ends are the ends of the logs, and HeadEnds the few of them that stand beside the verdict.
	Ends, HeadEnds []logRow

	cut, sampled bool // as in logtime.Excerpt
}

// logRow is a line of a log, or an event of the history.
type logRow struct {
	At                time.Duration
	Node, Text, Class string
	Count             int // of the lines of its kind

	offset int64
}

func newLogRow(l logtime.Line, mask func(string) string) logRow {
	if mask != nil {
		l.Text = mask(l.Text)
	}
	return logRow{At: l.At, Node: name(l.Node), offset: l.Offset,
		Text: ellipsis(history.PlainLine(strings.ReplaceAll(l.Text, "\t", " ")), longestLine)}
}

func (r logRow) Time() string { return seconds(r.At) }
func (r logRow) Nanos() int64 { return int64(r.At) }

// mostExcerpts limits the kinds of anomalies that get the lines of their time.
const mostExcerpts = 4

// logs returns nil if there is neither an anomaly nor an exit, or no line.
func (c timeline) logs(in Input, stories []story) *logsView {
	if in.Logs == nil || len(in.Result.Anomalies)+len(c.exits()) == 0 {
		return nil
	}
	v := &logsView{}
	var kinds []checker.Anomaly
	for _, a := range in.Result.Anomalies {
		known := slices.ContainsFunc(kinds, func(b checker.Anomaly) bool { return b.Name == a.Name })
		if !known && len(kinds) < mostExcerpts {
			kinds = append(kinds, a)
		}
	}
	var times []string
	for i, a := range kinds {
		part := c.excerpt(in, a, stories, len(kinds))
		if part == nil {
			continue
		}
		if i == 0 {
			v.Rare, v.Head = part.Rare, part.Head
		}
		v.Rows, times = append(v.Rows, part.Rows...), append(times, part.Sub)
		v.cut, v.sampled = v.cut || part.cut, v.sampled || part.sampled
	}
	compare := func(a, b logRow) int {
		return cmp.Or(cmp.Compare(a.At, b.At), strings.Compare(a.Node, b.Node), cmp.Compare(a.offset, b.offset),
			strings.Compare(a.Text, b.Text))
	}
	slices.SortStableFunc(v.Rows, compare)
	v.Rows = slices.CompactFunc(v.Rows, func(a, b logRow) bool { return compare(a, b) == 0 }) // the excerpts may overlap
	v.Sub = upper(list(slices.Compact(times))) + ", with the operations of the proof and the faults. A line has the " +
		"time at which it reached schism, a few milliseconds after the node wrote it."
	if v.cut {
		v.Sub += " These are the lines nearest to these events; nodes/ has all."
	}
	if v.sampled && len(v.Rare) > 0 {
		v.Sub += " The logs are long, so only a sample of the other times was compared."
	}
	c.addEnds(v, in)
	if len(v.Rows)+len(v.Ends) == 0 {
		return nil
	}
	return v
}

// excerpt returns the lines around one anomaly, or nil if there are none. Sub is only their time.
// The limits are shared among a number of excerpts.
func (c timeline) excerpt(in Input, a checker.Anomaly, stories []story, shares int) *logsView {
	ops, w := []proofOp(nil), c.timeOf(a)
	if i := slices.IndexFunc(stories, func(s story) bool { return s.anomaly.Name == a.Name }); i >= 0 {
		ops, w = stories[i].ops, stories[i].window
	}
	q := logtime.Query{Start: c.h.Header.Started, Nodes: c.net.nodes,
		From: max(0, w.from-logsBefore), To: w.to + logsAfter}
	v := &logsView{Rows: c.eventRows(ops, q)}
	q.Moments = []time.Duration{w.to}
	if len(ops) > 0 {
		q.Moments[0] = focusOf(ops).CallTime
	}
	for _, r := range v.Rows {
		q.Moments = append(q.Moments, r.At)
	}
	e := logtime.Read(in.Logs, q)
	if len(e.Lines) == 0 {
		return nil
	}
	shown := v.add(e.Lines, in.Mask, shares)
	v.Head, v.cut, v.sampled = v.nearest(q.Moments[0], ops), e.Cut || shown < len(e.Lines), e.Sampled
	v.Sub = fmt.Sprintf("from %s to %s", instant(q.From), instant(min(q.To, c.h.End)))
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

// timeOf returns when an anomaly without operations happened. If it only shows at the end of the
// run, that is the time since the last fault began.
func (c timeline) timeOf(a checker.Anomaly) interval {
	until := func(t time.Duration) interval { return interval{t - 2*logsBefore, t} }
	for _, e := range c.h.Exits {
		if slices.Contains(a.Events, e.Event) {
			return until(e.At)
		}
	}
	for _, e := range slices.Backward(c.h.Roles) {
		if slices.Contains(a.Events, e.Index) {
			return until(e.At())
		}
	}
	w := until(c.h.End)
	if struck := c.h.Struck(); len(struck) > 0 {
		w.from = min(w.from, struck[len(struck)-1].Start)
	}
	return w
}

// add adds as many lines as fit, and returns their number. Of two rare kinds, the one with fewer
// lines comes first, and then the one that is nearer to an event.
func (v *logsView) add(lines []logtime.Line, mask func(string) string, shares int) (shown int) {
	var first, others []logtime.Line
	seen := make(map[*logtime.Kind]int)
	for _, l := range lines {
		seen[l.Kind]++
		if !l.Kind.Elsewhere && seen[l.Kind] <= linesOfRare {
			first = append(first, l)
		} else {
			others = append(others, l)
		}
	}
	clear(seen)
	size := 0
	for _, l := range slices.Concat(first, others) {
		if shown == mostLines/shares || size > mostLogBytes/shares {
			break
		}
		row := newLogRow(l, mask)
		seen[l.Kind]++
		if !l.Kind.Elsewhere {
			row.Class, row.Count = "rare", l.Kind.Inside
			if seen[l.Kind] == 1 {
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
	for _, e := range c.exits() {
		add(e.At, e.Node, "event focus", e.Text)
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
