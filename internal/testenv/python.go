package testenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// PlainPython puts the interpreter itself on the PATH if python3 is a wrapper, as with pyenv. A
// wrapper takes ten times as long to start. It is for the TestMain of a package that starts many
// clients in Python.
func PlainPython() {
	wrapper, _ := exec.LookPath("python3")
	out, err := exec.Command("python3", "-c", "import sys; print(sys.executable)").Output()
	if plain := strings.TrimSpace(string(out)); err == nil && plain != wrapper {
		os.Setenv("PATH", filepath.Dir(plain)+string(os.PathListSeparator)+os.Getenv("PATH"))
	}
}
