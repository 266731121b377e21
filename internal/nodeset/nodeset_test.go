package nodeset

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"testing/synctest"
)

type node struct{ name string }

func (n *node) String() string { return n.name }

var nodes = []*node{{"n1"}, {"n2"}, {"n3"}}

func onlyN2Works(n *node) error {
	if n.name == "n2" {
		return nil
	}
	return io.EOF
}

func TestAt(t *testing.T) {
	for name, want := range map[string]string{
		"n1": "docker: n1: EOF", "n2": "<nil>", "n4": `docker: no node "n4" among [n1 n2 n3]`,
	} {
		if got := fmt.Sprint(At("docker", nodes, name, onlyN2Works)); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestEach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var begun sync.WaitGroup
		begun.Add(len(nodes))
		err := Each(nodes, func(n *node) error {
			begun.Done()
			begun.Wait() // a deadlock, unless all run at the same time
			return onlyN2Works(n)
		})
		if want := "n1: EOF\nn3: EOF"; !errors.Is(err, io.EOF) || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	})
}
