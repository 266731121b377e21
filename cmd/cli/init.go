package cli

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/docker"
	"schism/internal/lazy"
	"schism/scenario"
	"schism/systems/compose"
)

func initCommand() *cobra.Command {
	var s starter
	var dir, example, client string
	var force bool
	cmd := &cobra.Command{
		Use: "init {[COMPOSE.yml] | MANIFESTS.yaml | --binary FILE [SUBCOMMAND] | --image IMAGE | " +
			"--system SYSTEM | --example NAME}",
		Short: "Write a scenario for your own database",
		Long: `Write a commented scenario, with a partition and a kill. Each guess in it is marked
with CHANGE.

Given a binary, schism runs it with --help in a temporary folder, and guesses the command of
a node from its flags. It looks into the subcommand that you name, or into one such as serve.
The scenario has the requests of the clients: for HTTP, RESP, gRPC or JSON. Unless the help
names HTTP or RESP, schism starts the nodes for a moment to find the protocol, and the methods
of gRPC.

For other systems without a driver, schism also writes client.py, a client program that you
adapt. --client always writes one, in the given language.

Given a compose file (default: the one in the current folder), the long-running services that
hold data become the nodes. The other services run too, but get no faults. schism recognizes
many databases and brokers by their images and commands. Given Kubernetes manifests, it
chooses among the pods of their StatefulSets in the same way.

Existing files are kept unless you add --force.`,
		Example: `  schism init --binary ./store
  schism init --binary ./store server
  schism init docker-compose.yml
  schism init docker-compose.yml --client java
  schism init --image nats:2.12.1
  schism init --system etcd
  schism init --example stale-read-local`,
		Args: func(cmd *cobra.Command, args []string) error {
			if s.Binary != "" { // the words of a subcommand
				return nil
			}
			return cobra.MaximumNArgs(1)(cmd, args)
		},
		ValidArgsFunction: scenarioFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			if example != "" {
				return writeExample(cmd.OutOrStdout(), example, dir, force)
			}
			if err := s.inspect(cmd.Context(), args, client, dir); err != nil {
				return err
			}
			return s.write(cmd.OutOrStdout(), dir, force)
		},
	}
	cmd.Flags().StringVar(&s.Binary, "binary", "", "the program of a node: a path, or a name on the PATH")
	cmd.Flags().StringVar(&s.Image, "image", "", "a container image of your database")
	cmd.Flags().StringVar(&s.System, "system", "", "a built-in system: "+strings.Join(systemChoices(), ", "))
	cmd.Flags().StringVar(&example, "example", "", "a bundled scenario: see \"schism list scenarios\"")
	cmd.Flags().StringVar(&client, "client", "", "write a client program in "+strings.Join(languageNames(), ", "))
	cmd.Flags().StringVar(&dir, "out", ".", "the folder for the files")
	cmd.Flags().BoolVar(&force, "force", false, "replace existing files")
	cmd.MarkFlagsMutuallyExclusive("binary", "image", "system", "example")
	cmd.MarkFlagsMutuallyExclusive("client", "system", "example")
	completeWith(cmd, "system", systemChoices)
	completeWith(cmd, "client", languageNames)
	completeWith(cmd, "example", builtinNames)
	return cmd
}

// inspect learns about the system from the one source that the user has named.
func (s *starter) inspect(ctx context.Context, args []string, client, dir string) (err error) {
	var subcommand []string
	if s.Binary != "" && !slices.ContainsFunc(args, isYAML) {
		subcommand, args = args, nil
	}
	named := cmp.Or(s.Binary, s.Image, s.System) != ""
	if len(args) == 0 && !named {
		if file := compose.FileIn("."); file != "" {
			args = []string{file}
		}
	}
	if (len(args) > 0) == named {
		return errors.New("name one of these: a compose file, --binary, --image, --system or --example")
	}
	if client != "" {
		if s.client, err = findLanguage(client); err != nil {
			return err
		}
	}
	switch {
	case len(args) == 1:
		return s.fromCompose(ctx, args[0], dir)
	case s.Binary != "":
		return s.fromBinary(ctx, subcommand, dir)
	case s.Image != "":
		return s.fromImage(ctx)
	}
	return s.fromSystem()
}

// write writes the files, and prints the next steps.
func (s *starter) write(out io.Writer, dir string, force bool) error {
	files, err := s.files()
	if err != nil {
		return err
	}
	if err := writeNew(dir, files, force); err != nil {
		return err
	}
	for _, f := range files {
		fmt.Fprintf(out, "wrote %s: %s\n", filepath.Join(dir, f.name), f.about)
	}
	if s.Found != nil && s.Found.Login.Variable != "" { // the scenario loads only if it is set
		if err := os.Setenv(s.Found.Login.Variable, "-"); err != nil {
			return err
		}
	}
	file := filepath.Join(dir, files[0].name)
	open := changes(file, files[0].content)
	if _, err := scenario.Load(file); err != nil {
		open = append(open, err.Error())
	}
	if s.Trouble != "" {
		open = append(open, "The guessed command starts no cluster yet: "+s.Trouble)
	}
	if len(open) > 0 {
		fmt.Fprintf(out, "\nDecide about this before the first run:\n%s\n", strings.Join(open, "\n"))
	}
	fmt.Fprintf(out, "\nnext:\n")
	for _, line := range s.next(dir) {
		fmt.Fprintf(out, "  %s\n", line)
	}
	return nil
}

func systemChoices() []string {
	var names []string
	for _, s := range scenario.Systems() {
		names = append(names, s.Name)
	}
	return names
}

// starter holds what the first scenario for a system depends on.
type starter struct {
	Name     string          // of the scenario
	System   string          // that schism knows
	Binary   string          // relative to the scenario
	Guess    *commandGuess   // from the help of the binary
	Speaks   inline.Detected // what the nodes of the binary have shown
	Trouble  string          // why they have shown nothing
	Image    string
	Ports    []int  // that the image exposes, in ascending order
	PortsWhy string // why there are none
	Compose  string // a compose file or manifests, relative to the scenario
	Found    *compose.Found
	client   *language       // of the program that the user asked for
	Known    *compose.System // what the image or the compose file runs; nil: schism does not know it
}

// Port is the one at which the nodes probably serve clients.
func (s *starter) Port() int {
	switch {
	case s.Found != nil && s.Found.Port != 0:
		return s.Found.Port
	case s.Known != nil:
		return s.Known.Ports[0]
	case len(s.Ports) > 0:
		return s.Ports[0]
	case s.Binary != "":
		return 8080
	}
	return 5432
}

// Driver is the one that schism has for the system, or empty: then clients are a program.
func (s *starter) Driver() string {
	if s.Known == nil || s.client != nil {
		return ""
	}
	return s.Known.Driver
}

// Workload is the one that suits the system.
func (s *starter) Workload() string {
	if s.Known != nil && s.Known.Broker {
		return "broker"
	}
	return "register"
}

// PortList is the ports as text.
func (s *starter) PortList() string { return strings.Trim(fmt.Sprint(s.Ports), "[]") }

// Single reports whether there is only one node, which no partition can cut off.
func (s *starter) Single() bool { return s.Found != nil && len(s.Found.Nodes) == 1 }

// Inline writes a value in one line of YAML.
func (*starter) Inline(value any) string { return compose.Inline(value) }

// Options are those of the driver, or empty.
func (s *starter) Options() string {
	if s.Found == nil || s.Driver() == "" {
		return ""
	}
	if options := compose.Inline(s.Found.Login); options != "{}" {
		return options
	}
	return ""
}

func (s *starter) fromSystem() error {
	s.Name = s.System
	if names := systemChoices(); !slices.Contains(names, s.System) {
		return fmt.Errorf("unknown system %q (%s)", s.System, strictyaml.DidYouMean(s.System, names))
	}
	return nil
}

func (s *starter) fromImage(ctx context.Context) error {
	if !imageName().MatchString(s.Image) {
		return fmt.Errorf("%q is not the name of an image, such as nats:2.12.1", s.Image)
	}
	base, _, _ := strings.Cut(path.Base(s.Image), "@")
	base, _, _ = strings.Cut(base, ":")
	s.Name, s.Known = scenarioName(base), compose.FindSystem(s.Image)
	return s.askPorts(ctx, s.Image)
}

func (s *starter) askPorts(ctx context.Context, image string) error {
	engine, err := docker.New(docker.Options{})
	if err != nil {
		return err
	}
	s.Ports = engine.ExposedPorts(ctx, image)
	state, err := engine.Prepared(ctx, cluster.Program{Image: image})
	switch {
	case err != nil:
		s.PortsWhy = "no Docker engine answers"
	case state == "ready":
		s.PortsWhy = "the image exposes none"
	default:
		s.PortsWhy = "the Docker engine does not have the image yet"
	}
	return nil
}

func (s *starter) fromCompose(ctx context.Context, file, dir string) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	if s.Compose, err = filepath.Rel(dir, file); err != nil {
		return err
	}
	if s.Found, err = compose.Find(ctx, file); err != nil {
		return err
	}
	if s.Found.Manifests && s.client != nil {
		return errors.New("a client program cannot reach pods: leave out --client")
	}
	s.Known = s.Found.System
	s.Name = scenarioName(strings.TrimRight(s.Found.Nodes[0], "0123456789"))
	if s.Known != nil {
		s.Name, _, _ = strings.Cut(s.Known.Names, " ")
	}
	if s.Compose == s.Name+".yaml" {
		s.Name += "-test" // not even --force replaces the compose file
	}
	if s.Found.Port == 0 && s.Found.Image != "" {
		return s.askPorts(ctx, s.Found.Image)
	}
	return nil
}

// imageName accepts every name that Docker does, and nothing that means something else in YAML.
var imageName = lazy.Regexp(`^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*[a-zA-Z0-9]$`)

// scenarioName replaces what the name of a scenario cannot contain.
func scenarioName(text string) string {
	name := regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(text), "-")
	return cmp.Or(strings.Trim(name, "-"), "database")
}

// starterFile is a file that init writes.
type starterFile struct {
	name, about string
	content     []byte
}

//go:embed init.yaml.tmpl
var starterScenario string

func (s *starter) files() ([]starterFile, error) {
	var text bytes.Buffer
	source := starterScenario
	if s.Binary != "" {
		source = binaryScenario
	}
	t := template.Must(template.New("scenario").Delims("<<", ">>").Parse(source))
	if err := t.Execute(&text, s); err != nil {
		return nil, err
	}
	content := text.Bytes()
	if len(changes("", content)) == 0 {
		content = bytes.Replace(content, []byte(" Lines with CHANGE need your attention."), nil, 1)
	}
	files := []starterFile{{s.Name + ".yaml", "the cluster, its clients and the faults", content}}
	if s.System != "" || s.Driver() != "" || s.Requests() {
		return files, nil
	}
	program, err := s.program().starterFiles()
	return append(files, program...), err
}

// changes returns what the user has to change in a scenario, with its lines.
func changes(file string, content []byte) (all []string) {
	for i, line := range strings.Split(string(content), "\n") {
		if _, text, found := strings.Cut(line, "# CHANGE: "); found {
			all = append(all, fmt.Sprintf("%s:%d: %s", file, i+1, text))
		}
	}
	return all
}

// writeNew writes all files, or none if one exists.
func writeNew(dir string, files []starterFile, force bool) error {
	for _, f := range files {
		name := filepath.Join(dir, f.name)
		if _, err := os.Lstat(name); err == nil && !force {
			return fmt.Errorf("%s exists already; choose another folder with --out, or replace it with --force", name)
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, f := range files {
		name := filepath.Join(dir, f.name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, f.content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
