package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/history"
)

// linkState says which nodes could communicate from a time on, until the next linkState.
type linkState struct {
	From    time.Duration `json:"from"`
	Cut     [][2]int      `json:"cut"` // from → to, as indexes in the list of nodes
	Stopped []int         `json:"stopped"`
	Text    string        `json:"text"`
}

// linkStates are all link states in the window. The matrix beside the story shows the one at the
// cursor.
func (c timeline) linkStates(w interval) []linkState {
	at := append([]time.Duration{w.from}, c.net.edges()...)
	for _, s := range c.strips {
		for _, x := range s.stretches {
			at = append(at, x.from)
		}
	}
	at = slices.DeleteFunc(at, func(t time.Duration) bool { return !w.contains(t) })
	var all []linkState
	for _, t := range sortedSet(at) {
		s := c.links(t)
		if k := len(all) - 1; k >= 0 && all[k].Text == s.Text && slices.Equal(all[k].Cut, s.Cut) &&
			slices.Equal(all[k].Stopped, s.Stopped) {
			continue
		}
		all = append(all, s)
	}
	return all
}

func (c timeline) links(t time.Duration) linkState {
	s := linkState{From: t}
	for i, a := range c.net.nodes {
		if c.net.stopped(a, t) {
			s.Stopped = append(s.Stopped, i)
		}
		for j, b := range c.net.nodes {
			if i != j && c.net.cut(a, b, t) {
				s.Cut = append(s.Cut, [2]int{i, j})
			}
		}
	}
	s.Text = c.net.sentence(t, "could not") + c.stoppedWords(s.Stopped) + c.leaderWords(t)
	return s
}

func (c timeline) stoppedWords(stopped []int) string {
	var who []string
	for _, i := range stopped {
		who = append(who, name(c.net.nodes[i]))
	}
	switch len(who) {
	case 0:
		return ""
	case 1:
		return " " + who[0] + " was not running."
	}
	return " " + list(who) + " were not running."
}

func (c timeline) leaderWords(t time.Duration) string {
	var who []string
	for _, s := range c.strips {
		if r := s.at(t); r.role == roleLeader {
			var about []string
			if r.term > 0 {
				about = append(about, fmt.Sprintf("term %d", r.term))
			}
			if r.alone {
				about = append(about, "without a majority")
			}
			w := name(s.node)
			if len(about) > 0 {
				w += " (" + strings.Join(about, ", ") + ")"
			}
			who = append(who, w)
		}
	}
	switch len(who) {
	case 0:
		return " No leader was seen."
	case 1:
		return " Leader at about that time: " + who[0] + "."
	}
	return " Leaders at about that time: " + list(who) + "."
}

// sentence says which nodes could not reach each other at t. not is "could not" or "can no longer".
func (n network) sentence(t time.Duration, not string) string {
	if !n.anyCut(t) {
		return "All links were open."
	}
	outsiders := slices.Clone(n.history.Header.Layout.Services)
	if !slices.Contains(n.nodes, history.Clients) {
		outsiders = append(outsiders, history.Clients)
	}
	return strings.Join(strings.Fields(n.amongNodes(t, not)+" "+n.oneWay(t, not, n.nodes, outsiders)+" "+
		n.oneWay(t, not, outsiders, slices.Concat(n.nodes, outsiders))), " ")
}

// amongNodes is the sentence about the links between nodes; empty if none was cut.
func (n network) amongNodes(t time.Duration, not string) string {
	sides := n.sides(t)
	if len(sides) > 1 && n.split(sides, t) {
		if len(sides) == 2 {
			return list(names(sides[0])) + " " + not + " reach " + list(names(sides[1])) + ", nor the other way round."
		}
		var parts []string
		for _, s := range sides {
			parts = append(parts, strings.Join(names(s), " "))
		}
		return strings.Join(parts, " | ") + " " + not + " reach each other."
	}
	return n.oneWay(t, not, n.nodes, n.nodes)
}

// split says whether every link between two sides was cut in both directions.
func (n network) split(sides [][]string, t time.Duration) bool {
	for i, a := range sides {
		for j, b := range sides {
			if i == j {
				continue
			}
			for _, x := range a {
				for _, y := range b {
					if !n.cut(x, y, t) {
						return false
					}
				}
			}
		}
	}
	return true
}

// oneWay describes cuts that do not separate the nodes into groups: for each sender, the nodes that
// it cannot reach. It is empty if there are none.
func (n network) oneWay(t time.Duration, not string, senders, receivers []string) string {
	var parts []string
	for _, a := range senders {
		var to []string
		for _, b := range receivers {
			if a != b && n.cut(a, b, t) {
				to = append(to, name(b))
			}
		}
		if len(to) > 0 {
			parts = append(parts, name(a)+" "+not+" reach "+list(to))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return strings.Join(parts, "; ") + "."
}
