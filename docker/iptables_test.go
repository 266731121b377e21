package docker

import (
	"os"
	"path/filepath"
	"testing"

	"schism/internal/testenv"
)

// An entry of PATH that is not a directory must not hide iptables.
func TestFindIptables_FileInPath(t *testing.T) {
	want, err := findIptables()
	testenv.Need(t, "tools", err)
	file, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", file+string(filepath.ListSeparator)+os.Getenv("PATH"))
	if got, err := findIptables(); err != nil || got != want {
		t.Errorf("with a file in PATH: %q, %v; want %q", got, err, want)
	}
}
