package yamlnode

import (
	"testing"

	"gopkg.in/yaml.v3"
)

func TestEdits(t *testing.T) {
	parse := func(text string) *yaml.Node {
		var doc yaml.Node
		if err := yaml.Unmarshal([]byte(text), &doc); err != nil {
			t.Fatal(err)
		}
		return doc.Content[0]
	}
	check := func(n *yaml.Node, want string) {
		t.Helper()
		if got, err := yaml.Marshal(n); err != nil || string(got) != want+"\n" {
			t.Errorf("got %s (%v), want %s", got, err, want)
		}
	}
	n := parse("{a: {b: 1, c: 2}, d: [b, e]}")
	if At(n, "a.c").Value != "2" || At(n, "") != n || At(n, "d.b") != nil || At(n, "x.b") != nil {
		t.Error("At must find the fields of mappings, and nothing else")
	}
	check(Merged(n, parse("{d: [f], a: {b: 3, g: 4}}")), "{a: {b: 3, c: 2, g: 4}, d: [f]}")
	check(Without(n, "a", "x"), "{d: [b, e]}")
	Put(n, "a.b", Scalar("5"))
	Put(n, "h.i", Scalar("6"))
	Drop(Field(n, "d"), "b")
	check(n, "{a: {b: 5, c: 2}, d: [b, e], h: {i: 6}}")
}
