package engine

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/history"
)

// moment is what was true of each node at one time.
type moment struct {
	roles map[string]history.Role
	side  map[string]int // of a partition that works
}

// randomPast returns a history of roles and partitions, and the truth for each of its seconds.
func randomPast(t *testing.T, r *rand.Rand) (h *history.History, truth []moment) {
	h = &history.History{Header: history.Header{Nodes: []string{"n1", "n2", "n3", "n4", "n5"}[:2+r.IntN(4)]}}
	nodes, roles := h.Header.Nodes, make(map[string]history.Role)
	for second := range 8 {
		at, now := time.Duration(second)*time.Second, moment{make(map[string]history.Role), make(map[string]int)}
		for _, node := range nodes {
			if r.IntN(3) == 0 {
				role := history.Role{Role: []string{"leader", "follower", "candidate", "down"}[r.IntN(4)], Term: r.Uint64N(3)}
				if r.IntN(3) == 0 {
					role.Region.Holder, role.Region.Epoch = nodes[r.IntN(len(nodes))], 1+r.Uint64N(3)
					role.Region.Holds = role.Region.Holder == node && r.IntN(4) > 0
				}
				value, err := json.Marshal(role)
				if err != nil {
					t.Fatal(err)
				}
				roles[node], h.Roles = role, append(h.Roles, history.Event{Time: int64(at), Node: node, Value: value})
			}
			now.roles[node] = roles[node]
		}
		if r.IntN(2) == 0 {
			works, groups := r.IntN(4) > 0, make([][]string, 3)
			for _, node := range nodes {
				side := r.IntN(len(groups))
				groups[side] = append(groups[side], node)
				if works {
					now.side[node] = side
				}
			}
			h.Faults = append(h.Faults, history.FaultLife{Active: at, End: at + 900*time.Millisecond, Bit: &works,
				Events: []history.Fault{{Groups: groups}}})
		}
		truth = append(truth, now)
	}
	return h, truth
}

// TestBelief_IsTrue reads each claim about a node, and compares it with what happened.
func TestBelief_IsTrue(t *testing.T) {
	var now, next moment
	var node string
	var nodes []string
	term := func(text string) bool { return fmt.Sprint(now.roles[node].Term) == text || text == "" }
	epoch := func(of, text string) bool { return fmt.Sprint(now.roles[of].Region.Epoch) == text }
	named := func(text string) bool { return text == node || strings.HasPrefix(text, "it") }
	apart := func(other string) bool { return now.side[other] != now.side[node] }
	claims := []struct {
		form string
		is   func(m []string) bool
	}{
		{`was cut off from the majority`, func([]string) bool {
			return 2*len(slices.DeleteFunc(slices.Clone(nodes), apart)) < len(nodes)
		}},
		{`was cut off from (n\d)(?: and (n\d))?`, func(m []string) bool {
			return apart(m[1]) && (m[2] == "" || apart(m[2]))
		}},
		{`At about that time (it|it still believed it|n\d) was leader(?: of term (\d))?`, func(m []string) bool {
			return named(m[1]) && now.roles[node].Role == "leader" && term(m[2])
		}},
		{`At about that time (it|n\d) was a (follower|candidate)(?: in term (\d))?`, func(m []string) bool {
			return named(m[1]) && now.roles[node].Role == m[2] && term(m[3])
		}},
		{`but a poll 999 ms later showed it as leader`, func([]string) bool { return next.roles[node].Role == "leader" }},
		{`It believed it held the region lease of epoch (\d)`, func(m []string) bool {
			return now.roles[node].Region.Holds && epoch(node, m[1])
		}},
		{`Its region lease of epoch (\d) had run out`, func(m []string) bool {
			return !now.roles[node].Region.Holds && now.roles[node].Region.Holder == node && epoch(node, m[1])
		}},
		{`It took (n\d) for the region leader, of epoch (\d)`, func(m []string) bool {
			return now.roles[node].Region.Holder == m[1] && epoch(node, m[2])
		}},
		{`(?:and )?(n\d) believed it held that of epoch (\d)`, func(m []string) bool {
			return m[1] != node && now.roles[m[1]].Region.Holds && epoch(m[1], m[2])
		}},
	}
	forms, seen := make([]*regexp.Regexp, len(claims)), make([]int, len(claims))
	for i, c := range claims {
		forms[i] = regexp.MustCompile("^" + c.form)
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		h, truth := randomPast(t, r)
		for second := range truth {
			now, next, nodes = truth[second], truth[min(second+1, len(truth)-1)], h.Header.Nodes
			node = nodes[r.IntN(len(nodes))]
			text := belief(h, &history.Operation{Node: node, CallTime: time.Duration(second)*time.Second + time.Millisecond})
			for rest := strings.TrimPrefix(text, " "+node); ; {
				rest = strings.TrimLeft(rest, " ,.")
				if rest == "" {
					break
				}
				i := slices.IndexFunc(forms, func(form *regexp.Regexp) bool { return form.MatchString(rest) })
				if i < 0 || !claims[i].is(forms[i].FindStringSubmatch(rest)) {
					t.Fatalf("%q is unknown or false from %q on, for %s in %+v", text, rest, node, now)
				}
				rest = rest[len(forms[i].FindString(rest)):]
				seen[i]++
			}
		}
	}
	if i := slices.Index(seen, 0); i >= 0 {
		t.Errorf("no sentence said %q", claims[i].form)
	}
}
