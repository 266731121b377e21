package process_test

import (
	"os"
	"runtime"
	"testing"

	"schism/cluster/clustertest"
	"schism/cluster/process"
)

func TestEnvironment_OwnTemporaryFiles(t *testing.T) {
	t.Setenv("TMPDIR", "") // restores it at the end
	os.Unsetenv("TMPDIR")
	c := startCluster(t, clustertest.Spec(t, clustertest.Program(t)))
	var folder string
	for _, node := range c.Nodes() {
		var err error
		folder, err = c.Exec(t.Context(), node, []string{"sh", "-uc", `mkdir "$TMPDIR/once" && printf %s "$TMPDIR"`})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(folder); !os.IsNotExist(err) {
		t.Errorf("%s is still there: %v", folder, err)
	}
}

func TestEnvironment_LineByLine(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only programs of Linux get the library")
	}
	clustertest.LineByLine(t, process.Runtime{Temp: t.TempDir()})
}
