package nemesis

import (
	"slices"
	"testing"

	"schism/cluster"
	"schism/history"
)

func TestBusiest(t *testing.T) {
	links := cluster.AllLinks(cluster.Names(3))
	for name, c := range map[string]struct {
		bytes   [6]uint64 // n1→n2, n1→n3, n2→n1, n2→n3, n3→n1, n3→n2
		writers []string
		want    string
	}{
		"silence":                {writers: []string{"n1"}},
		"followers send more":    {[6]uint64{90, 1, 20, 20, 1, 90}, []string{"n1"}, "n2"},
		"of two, one sends much": {[6]uint64{0, 10, 0, 0, 90, 0}, []string{"n1", "n3"}, "n3"},
		"of two, one is faster":  {[6]uint64{0, 60, 0, 0, 40, 0}, []string{"n2", "n3", "n1"}, "n3"},
	} {
		sent := make(map[cluster.Link]uint64)
		for i, l := range links {
			sent[l] = c.bytes[i]
		}
		if got := busiest(links, sent, c.writers); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestWithoutCoordinators(t *testing.T) {
	all := cluster.Names(4)
	for name, c := range map[string]struct {
		clientsAt, want []string
	}{
		"a coordinator":             {all[:3], all[:3]},
		"a replica without clients": {all[:1], all[:3]},
		"clients at all nodes":      {nil, all},
		"clients at a proxy":        {[]string{"proxy"}, all},
		"clients at a single node":  {all[3:], all},
	} {
		l := history.Layout{ClientsAt: c.clientsAt, DataAt: [][]string{all[:3], all[3:]}}
		if got := withoutCoordinators(l, all); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
