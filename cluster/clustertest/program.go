package clustertest

import (
	"encoding/json"
	"testing"

	"schism/cluster"
	"schism/internal/testenv"
)

// Program describes the node program of the suite. It has the peer port "peer" and the client port
// "client".
func Program(t *testing.T) cluster.Program { return testProgram(t) }

func testProgram(t testing.TB) cluster.Program {
	t.Helper()
	return cluster.Program{
		Binary: testenv.BuildStatic(t, "schism/cluster/clustertest/testnode"),
		Ports:  []cluster.Port{{Name: "peer", Peer: true}, {Name: "client"}},
		Args: func(v cluster.View) []string {
			b, err := json.Marshal(v)
			if err != nil {
				panic(err) // a View consists of strings, so this cannot fail
			}
			return []string{"-view", string(b)}
		},
		Env: func(v cluster.View) []string { return []string{"WORD=" + v.Node} },
		Files: func(v cluster.View) map[string]string {
			return map[string]string{"greeting": "good morning " + v.Node}
		},
	}
}
