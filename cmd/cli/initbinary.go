package cli

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"schism/clients/inline"
	"schism/cluster"
	"schism/run"
	"schism/scenario"
	"schism/systems/compose"
)

//go:embed initbinary.yaml.tmpl
var binaryScenario string

// fromBinary reads the help of a binary, for a scenario in the folder dir.
func (s *starter) fromBinary(ctx context.Context, subcommand []string, dir string) error {
	if _, err := os.Stat(s.Binary); err != nil && strings.Contains(strings.TrimSpace(s.Binary), " ") {
		words := strings.Fields(s.Binary)
		s.Binary, subcommand = words[0], append(words[1:], subcommand...)
	}
	if _, err := exec.LookPath(s.Binary); err != nil && !strings.Contains(s.Binary, "/") {
		if _, here := os.Stat(s.Binary); here == nil {
			s.Binary = "./" + s.Binary
		}
	}
	path, err := exec.LookPath(s.Binary)
	if err == nil {
		path, err = filepath.Abs(path)
	}
	if err == nil {
		s.Guess, err = guessFromHelp(ctx, path, subcommand)
	}
	if err != nil {
		return fmt.Errorf("cannot run the binary: %w; name an executable file, or a program on the PATH", err)
	}
	name := filepath.Base(path)
	s.Name = scenarioName(strings.TrimSuffix(name, filepath.Ext(name)))
	s.Known, s.Speaks.Protocol = compose.FindSystem(name), s.Guess.Protocol
	if s.Requests() && s.Guess.Addressed && (!s.Guess.Sure || s.Guess.Protocol == "grpc") {
		s.listen(ctx, path)
	}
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

// guessFromHelp reads the help of a binary. If that has no flag for clients, it goes on with the
// subcommand that probably starts a node.
func guessFromHelp(ctx context.Context, binary string, subcommand []string) (*commandGuess, error) {
	const deepest = 3
	for {
		help, err := askHelp(ctx, binary, subcommand)
		g, next := guessCommand(help), serverCommand(help)
		if err != nil || next == "" || len(subcommand) >= deepest || slices.Contains(subcommand, next) ||
			g.Addressed && g.Clustered {
			g.Subcommand = subcommand
			return g, err
		}
		subcommand = append(subcommand, next)
	}
}

// listen starts the nodes as they were guessed, and finds their protocol. One node may start where
// three do not find each other.
func (s *starter) listen(ctx context.Context, binary string) {
	guess := *s
	guess.Binary = binary
	files, err := guess.files()
	for _, nodes := range []string{"3", "1"} {
		var sc *scenario.Scenario
		if err == nil {
			sc, err = scenario.ParseVariant(files[0].name, files[0].content, "", "cluster.nodes="+nodes,
				"cluster.ready.within=5s", "nemesis=[]")
		}
		if err != nil {
			return // write reports it
		}
		failure := tryOut(ctx, sc, run.Options{}, false, func(nodes []cluster.Node) error {
			found := inline.Detect(ctx, nodes[0].Address(cluster.ClientPort))
			if found.Protocol != "" {
				s.Speaks = found
			}
			return nil
		})
		if failure == nil || ctx.Err() != nil {
			return
		}
		s.Trouble = cmp.Or(s.Trouble, failure.Error())
	}
}

// Requests reports whether the scenario describes the requests of its clients itself.
func (s *starter) Requests() bool {
	return (s.Binary != "" || s.Found != nil && s.Found.Manifests) && s.client == nil && s.Driver() == ""
}
