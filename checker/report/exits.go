package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
	"schism/internal/logtime"
)

// exits returns the exits of nodes that no fault ordered, in order. Each text begins with its node.
func (c timeline) exits() (all []logRow) {
	add := func(x history.Exit) {
		if !strings.Contains(x.Text, x.Words) {
			x.Text += history.LastLine + x.Words
		}
		all = append(all, logRow{At: x.At, Node: name(x.Node), Text: ellipsis(plain(x.Text), longestLine)})
	}
	for _, x := range c.h.Exits {
		add(x)
	}
	for _, r := range c.h.Refusals {
		add(history.Exit{At: r.At, Node: r.Node, Text: r.Node + " refused to start", Words: r.Said})
	}
	slices.SortStableFunc(all, func(a, b logRow) int { return cmp.Compare(a.At, b.At) })
	return all
}

// exitNote returns a sentence about the exits for the top of the page, whatever the verdict is. It
// is empty if there are none, or if the finding there is about them.
func (c timeline) exitNote(r *checker.Result) string {
	exits := c.exits()
	if len(exits) == 0 || len(r.Anomalies) > 0 && r.Anomalies[0].Name == checker.CrashedNode {
		return ""
	}
	return sentence(fmt.Sprintf("The run has %s that no fault ordered. At %s: %s",
		count(len(exits), "exit of a node", "exits of nodes"), instant(exits[0].At), exits[0].Text))
}

// addEnds adds how the logs end. That explains a node that exited, or a system that stays broken:
// they log the cause last, or again and again. Nodes that an exit or an anomaly names come first.
func (c timeline) addEnds(v *logsView, in Input) {
	ofState := func(a checker.Anomaly) bool { return len(a.Ops) == 0 || a.Name == checker.Unavailable }
	found := in.Result.Anomalies
	if len(v.Rows) > 0 && len(c.exits()) == 0 && !slices.ContainsFunc(found, ofState) {
		return
	}
	var nodes []string
	for _, x := range slices.Concat(c.h.Exits, c.h.NotBack, c.h.NotRecovered, c.h.WrongMembers) {
		if slices.Contains(c.net.nodes, x.Node) && !slices.Contains(nodes, x.Node) {
			nodes = append(nodes, x.Node)
		}
	}
	named := len(nodes)
	for _, node := range c.net.nodes {
		if !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	var calmed map[string]int64
	if len(found) > 0 && found[0].Name == checker.NoRecovery { // an outage may have ended long ago
		q := logtime.Query{Start: c.h.Header.Started, Nodes: nodes, From: c.h.LastFault(), To: c.h.End}
		calmed = logtime.Calmed(in.Logs, q)
	}
	var repeated []logRow
	for i, node := range nodes {
		end := logtime.End(in.Logs, node, c.net.nodes)
		most, repeats := logtime.MostRepeated(end, calmed[node])
		for _, e := range end {
			row := newLogRow(e.Line, in.Mask)
			row.Count = e.Kind.Inside
			if e.Error {
				row.Class = "rare"
			}
			v.Ends = append(v.Ends, row)
			if repeats && e.Line == most && (i < named || named == 0) {
				repeated = append(repeated, row)
			}
		}
	}
	if len(found) > 0 && ofState(found[0]) && found[0].Name != checker.CrashedNode && len(repeated) > 0 {
		v.Head, v.HeadEnds = nil, repeated[:min(len(repeated), inHead)]
	}
}
