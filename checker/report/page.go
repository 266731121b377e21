package report

import (
	"html/template"
	"maps"
	"slices"
	"strings"

	"schism/checker"
)

// page is the data for the template.
type page struct {
	frame
	Head    head
	Parts   []part
	Stories []storyView
	Rest    []anomalyRow // anomalies without a story
	More    int          // number of further anomalies
	Broken  []brokenRow  // the reasons why the run is vacuous
	Logs    *logsView
	Whole   wholeView
	Checks  []checkRow
	Periods []periodRow // the service for clients in each part of the run
	Worth   []worthRow
	Table   opTable
	Picture template.URL // the time of the proof, drawn by Porcupine; may be empty
	Again   []command
	Files   []file
	About   string // the scenario's own description
	YAML    string
	Data    []storyData
}

func (page) Script() template.JS { return template.JS(scriptJS) }

// fact is a line beside the head.
type fact struct {
	Name   string
	Values []string
}

// part is a section of the page.
type part struct{ ID, Title string }

// maxRows limits the tables that grow with the history.
const maxRows = 50

func newPage(in Input) *page {
	nodes := nodesOf(in)
	c := newTimeline(in.History, nodes)
	p := &page{
		frame: frame{Skip: "verdict", Run: runLine(in), Version: in.Result.Versions.Schism, Facts: facts(in)},
		YAML:  plain(in.Scenario.YAML), About: ellipsis(plain(in.Scenario.Description), 1000),
	}
	var stories []story
	stories, p.Rest = c.stories(in.Result.Anomalies)
	if len(p.Rest) > maxRows {
		p.More, p.Rest = len(p.Rest)-maxRows, p.Rest[:maxRows]
	}
	p.Head = newHead(in, c, stories)
	p.Title = mark(in.Result.Verdict) + " " + p.Head.Heading + ": " + plain(in.Scenario.Name) + " · schism report"
	p.Icon = icon(in.Result.Verdict)
	for i, s := range stories {
		v, d := c.view(s, i)
		p.Stories, p.Data = append(p.Stories, v), append(p.Data, d)
	}
	p.Logs, p.Whole = c.logs(in, stories), c.whole(stories)
	p.Checks, p.Worth, p.Periods = checkRows(in.Result), worthRows(in.Result), periodRows(in.Result)
	if in.Result.Verdict == checker.Vacuous {
		p.Broken = c.broken(in.Result)
	}
	p.Table = c.table(in.Result, stories)
	p.Again, p.Files = again(in), files(in, stories)
	if in.Picture != "" {
		p.Picture = beside(in.Picture)
	}
	p.Parts = parts(in.Result.Verdict, p)
	return p
}

// parts returns the sections in an order that suits the verdict.
func parts(v checker.Verdict, p *page) []part {
	story, run, checks := part{"story", "What happened"}, part{"run", "Whole run"}, part{"checks", "Checks"}
	all := []part{story, run, checks}
	switch {
	case v == checker.Vacuous:
		all = []part{{"broken", "What did not happen"}, checks, run}
	case len(p.Stories)+len(p.Rest) == 0 && v == checker.Valid:
		all = []part{checks, run}
	case len(p.Stories)+len(p.Rest) == 0:
		all = []part{run, checks}
	}
	if p.Logs != nil {
		all = slices.Insert(all, 1, part{"logs", "Logs"})
	}
	if len(p.Table.Rows) > 0 {
		all = append(all, part{"operations", "Operations"})
	}
	return append(all, part{"again", "Run it again"})
}

func nodesOf(in Input) []string {
	if len(in.Scenario.Nodes) > 0 {
		return in.Scenario.Nodes
	}
	if len(in.History.Header.Nodes) > 0 {
		return in.History.Header.Nodes
	}
	seen := make(map[string]bool)
	for _, o := range in.History.Operations {
		seen[o.Node] = true
	}
	delete(seen, "")
	return slices.Sorted(maps.Keys(seen))
}

// stories makes a story of the worst anomaly of each kind, and table rows of the others.
func (c timeline) stories(anomalies []checker.Anomaly) (all []story, rest []anomalyRow) {
	kinds := make(map[string]bool)
	for _, a := range anomalies {
		if !kinds[a.Name] {
			if s, ok := c.storyOf(a); ok {
				kinds[a.Name] = true
				all = append(all, s)
				continue
			}
		}
		rest = append(rest, anomalyRow{upper(kindWords(a.Name)), name(a.Key), c.capital(ellipsis(messageOf(a), 400))})
	}
	return all, rest
}

// capital starts a sentence with a capital letter, unless it starts with the name of a node.
func (c timeline) capital(s string) string {
	if first, _, _ := strings.Cut(s, " "); slices.Contains(c.net.nodes, first) {
		return s
	}
	return upper(s)
}

// anomalyRow is the table row of an anomaly.
type anomalyRow struct{ Kind, Key, Message string }
