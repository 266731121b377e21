package history

import (
	"fmt"
	"slices"
	"testing"
)

func TestSightings_Leaderships(t *testing.T) {
	var h History
	see := func(node, role string, term uint64) {
		h.Roles = append(h.Roles, Event{Index: int64(len(h.Roles)), Node: node, Value: Encode(Role{Role: role, Term: term})})
	}
	see("n1", "leader", 1)
	see("n2", "down", 0)
	h.Roles = append(h.Roles, Event{Node: "n1", Value: Value(`"unreadable"`)})
	see("n1", "leader", 1)
	see("n1", "down", 0)
	see("n2", "leader", 2)
	see("n1", "leader", 1)
	see("n2", "leader", 3)
	see("n2", "follower", 3)
	see("n2", "leader", 3)
	var got []string
	for _, l := range h.Sightings().Leaderships() {
		got = append(got, fmt.Sprintf("%s %d-%d initial=%t again=%t", l.Node, l.Event, l.Last.Event, l.Initial, l.Again))
	}
	want := []string{"n1 0-3 initial=true again=false", "n2 5-5 initial=false again=false",
		"n1 6-6 initial=false again=true", "n2 7-7 initial=false again=false", "n2 9-9 initial=false again=false"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
