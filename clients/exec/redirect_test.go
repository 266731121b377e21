package exec_test

import (
	"testing"

	"schism/clients/exec"
	"schism/history"
	"schism/workload"
)

// An answer can name the node that gave it.
func TestDo_NodeThatAnswered(t *testing.T) {
	for node, want := range map[string]string{
		`"n1"`: "n1", `"127.0.0.1:7001"`: "n1", `"http://127.0.0.1:7001/kv/x"`: "n1", `"127.0.0.1:7002"`: "", `7`: "",
	} {
		d := &exec.Driver{Exec: exec.Command{"sed", "-u", `s|"f".*|"type":"ok","node":` + node + `}|`}}
		client := d.Dial(exec.At("127.0.0.1:7001"))
		a := client.Do(t.Context(), workload.Op{F: history.Write, Key: "x", Value: history.Int(1)})
		client.Close()
		if a.Kind != history.OK || a.Node != want {
			t.Errorf("%s: got %+v, want ok at %q", node, a, want)
		}
	}
}
