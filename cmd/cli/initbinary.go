package cli

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"schism/systems/compose"
)

//go:embed initbinary.yaml.tmpl
var binaryScenario string

// fromBinary reads the help of a binary, for a scenario in the folder dir.
func (s *starter) fromBinary(ctx context.Context, dir string) error {
	if _, err := exec.LookPath(s.Binary); err != nil && !strings.Contains(s.Binary, "/") {
		if _, here := os.Stat(s.Binary); here == nil {
			s.Binary = "./" + s.Binary
		}
	}
	path, err := exec.LookPath(s.Binary)
	if err == nil {
		path, err = filepath.Abs(path)
	}
	var help string
	if err == nil {
		help, err = askHelp(ctx, path)
	}
	if err != nil {
		return fmt.Errorf("cannot run the binary: %w; name an executable file, or a program on the PATH", err)
	}
	name := filepath.Base(path)
	s.Name = scenarioName(strings.TrimSuffix(name, filepath.Ext(name)))
	s.Known, s.Guess = compose.FindSystem(name), guessCommand(help)
	if !strings.Contains(s.Binary, "/") || filepath.IsAbs(s.Binary) {
		return nil
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	s.Binary, err = filepath.Rel(dir, path)
	if !strings.Contains(s.Binary, "/") {
		s.Binary = "./" + s.Binary
	}
	return err
}

// Requests reports whether the scenario describes the requests of its clients itself.
func (s *starter) Requests() bool {
	return (s.Binary != "" || s.Found != nil && s.Found.Manifests) && s.client == nil && s.Driver() == ""
}
