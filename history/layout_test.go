package history

import (
	"slices"
	"strings"
	"testing"
)

func TestLayout_Reaches(t *testing.T) {
	words := strings.Fields
	proxies := Layout{ClientsAt: words("p"), DataAt: [][]string{words("a b c")}}
	brokers := Layout{ClientsAt: words("x y z"), DataAt: [][]string{words("a b c"), words("x y z")}}
	for _, c := range []struct {
		layout           Layout
		nodes, cut, want string // the links in cut are cut both ways
	}{
		{Layout{}, "a b c", "ab ac", "b c"},
		{Layout{}, "a b c d", "ac ad bc bd", ""},
		{proxies, "a b c p", "pa", "a b c p"},
		{proxies, "a b c p", "pa pb", "a b c"},
		{proxies, "a b c p", "ab ac bc", ""},
		{brokers, "a b c x y z", "xa xb", "a b c y z"},
		{brokers, "a b c x y z", "ab ac bc", ""},
		{Layout{Services: words("s")}, "a b c", "as", "b c"},
		{Layout{Services: words("s")}, "a b c", "as bs", ""},
		{Layout{Services: words("s t")}, "a b c", "st", ""},
		{proxies, "a b c p s", "ps", "a b c s"},
	} {
		linked := func(a, b string) bool { return !strings.Contains(c.cut, a+b) && !strings.Contains(c.cut, b+a) }
		got := slices.DeleteFunc(words(c.nodes), func(n string) bool { return !c.layout.Reaches(words(c.nodes), n, linked) })
		if !slices.Equal(got, words(c.want)) {
			t.Errorf("%+v without the links %s: %v reach a majority, want %s", c.layout, c.cut, got, c.want)
		}
	}
}
