package process_test

import (
	"os"
	"testing"

	"schism/cluster/clustertest"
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
