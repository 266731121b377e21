package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"schism/configs"
)

// A bundled scenario that tests a Go library has the source of a small server in the folder _NAME.
// Go embeds no folder with a go.mod, so the files of that module are NAME.mod and NAME.sum.

// serverOf returns the name of the scenario's server, or "" if it has none.
func serverOf(s configs.Scenario) string {
	for _, file := range s.Beside() {
		if name, is := strings.CutSuffix(path.Base(file), ".mod"); is {
			return name
		}
	}
	return ""
}

// moduleFile returns the name under which an embedded file is written.
func moduleFile(name string) string {
	if ext := filepath.Ext(name); ext == ".mod" || ext == ".sum" {
		return filepath.Join(filepath.Dir(name), "go"+ext)
	}
	return name
}

// buildArguments make the go command compile a server into the folder of its scenario.
func buildArguments(dir, server string) []string {
	return []string{"build", "-C", filepath.Join(dir, "_"+server), "-o", "../" + server}
}

// compileServer compiles the scenario's server into the user's cache, unless it is there.
func compileServer(s configs.Scenario) error {
	server := serverOf(s)
	if server == "" {
		return nil
	}
	file, err := unpacked(s)
	if err != nil {
		return err
	}
	dir := filepath.Dir(file)
	if _, err := exec.LookPath(filepath.Join(dir, server)); err == nil {
		return nil
	}
	fmt.Fprintf(os.Stderr, "Go compiles the server of %s, which can take a minute the first time\n", s.Name)
	build := exec.Command("go", append(buildArguments(dir, server), "-buildvcs=false")...)
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if output, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot compile the server of %s, which needs Go and its module proxy: %w\n%s",
			s.Name, err, output)
	}
	return nil
}
