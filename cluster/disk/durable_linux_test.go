package disk

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestFsyncOfFolder(t *testing.T) {
	d := newDisk(t)
	script := `cd "$0" && echo 1 >a.tmp && sync a.tmp && mv a.tmp a && sync .`
	if out, err := exec.Command("sh", "-c", script, d.Data()).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	losePower(t, d)
	if _, err := os.Stat(filepath.Join(d.Data(), "a")); err != nil {
		t.Error(err)
	}
}
