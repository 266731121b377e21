//go:build linux

package kubernetes

import (
	"strings"
	"testing"
	"testing/fstest"

	"schism/cluster"
	"schism/cluster/clustertest"
)

func TestCheckProgram(t *testing.T) {
	flags := func(cluster.View) []string { return []string{"--port", "1"} }
	for want, p := range map[string]cluster.Program{
		"builds no images":       {Build: fstest.MapFS{}},
		"entrypoint":             {Image: "db"},
		"begin with the program": {Image: "db", Args: flags},
	} {
		if err := CheckProgram(p, cluster.Names(1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestStart_Image(t *testing.T) {
	r := newRuntime(t)
	spec := clustertest.Spec(t, cluster.Program{Image: r.Image, Data: "/var/db",
		Args:  func(cluster.View) []string { return []string{"sleep", "1000"} },
		Env:   func(cluster.View) []string { return []string{"A=b"} },
		Files: func(cluster.View) map[string]string { return map[string]string{"conf": "text"} },
	})
	spec.Nodes = cluster.Names(1)
	c, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	out, err := c.Exec(t.Context(), "n1", []string{"sh", "-c", "echo $A $(uname -n) $(cat /var/db/conf)"})
	if err != nil || out != "b n1 text\n" {
		t.Errorf("%q, %v", out, err)
	}
}
