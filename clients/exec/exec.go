package exec

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clients"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/workload"
)

// Driver says which program to start. Its fields are those of a scenario's client.
type Driver struct {
	Exec Command `yaml:"exec,flow"`
	// Image is the image in which the program runs. Empty: it runs on this machine.
	Image string `yaml:"image,omitempty"`
	// Dir is the folder in which the program runs. The scenario's own folder if it is left out.
	Dir string `yaml:"dir,omitempty"`
	// Env are environment variables of the program, beside those of schism.
	Env map[string]templates.Text `yaml:"env,omitempty"`
	// Port is the name of the port that the program connects to.
	Port string `yaml:"port,omitempty"`
	// Spares is how many more programs wait for each client, already connected. nil: one for
	// each node, or none for consumers of queues.
	Spares *int `yaml:"spares,omitempty"`
	// Supports lists the operations that the program has, such as read and write. nil: all.
	Supports []string `yaml:"operations,omitempty,flow"`
	// Workloads names those that the program supports, if Supports cannot say so: all transactions
	// are the operation txn. nil: all for which it has the operations.
	Workloads []string `yaml:"workloads,omitempty,flow"`
}

// mostSpares limits Driver.Spares.
const mostSpares = 8

// CheckSpares reports a number of spares that is out of range.
func (d *Driver) CheckSpares(doc *strictyaml.Document) {
	if n := d.Spares; n != nil && (*n < 0 || *n > mostSpares) {
		doc.Errorf(fmt.Sprintf("write 0 to %d", mostSpares), []any{n, d}, "a client cannot have %d spares", *n)
	}
}

var (
	_ clients.Starter   = (*Driver)(nil)
	_ clients.UserSizer = (*Driver)(nil)
)

// StoresPadding says that programs get large values as strings.
func (*Driver) StoresPadding() {}

// MayRejectPadding says that a program may accept only numbers.
func (*Driver) MayRejectPadding() {}

// Command is a program and its arguments. In YAML it is a list of words, or one line.
type Command []string

// Split makes a command of a line. No shell sees the line, so characters that only a shell
// understands are errors.
func Split(line string) (Command, error) {
	if i := strings.IndexAny(line, "\"'\\|&;<>`"); i >= 0 {
		return nil, fmt.Errorf("no shell reads this line, which has a %c", line[i])
	}
	if words := strings.Fields(line); len(words) > 0 {
		return words, nil
	}
	return nil, fmt.Errorf("the command is empty")
}

// SplitHint says how to write a command that Split refuses.
const SplitHint = `write a list of words: [python3, "my client.py"], or [sh, -c, "..."] for a shell`

// DecodeYAML reads a line or a list.
func (c *Command) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind == yaml.SequenceNode {
		var words []string
		d.Value(n, &words)
		*c = words
		if len(words) == 0 || words[0] == "" {
			d.Fail(n, "exec: python3 client.py", "the command is empty")
		}
		return
	}
	var line string
	before := d.Failures()
	d.Value(n, &line)
	if d.Failures() > before {
		return
	}
	words, err := Split(line)
	if err != nil {
		d.Fail(n, SplitHint, "%v", err)
	}
	*c = words
}

func (c Command) String() string { return strings.Join(c, " ") }

// expanded returns the command with the values of environment variables.
func (c Command) expanded() Command {
	words := make(Command, len(c))
	for i, word := range c {
		words[i] = strictyaml.Expand(word)
	}
	return words
}

// Dial makes a client outside of a run: nobody hears of its errors but those who ask it.
func (d *Driver) Dial(n cluster.Node) workload.Client {
	s := newSession(d, clients.Run{Report: func(cluster.Incident) {}})
	s.forkers = nil // nothing would end them
	return s.Dial(n)
}

// Start looks for the program.
func (d *Driver) Start(r clients.Run) (clients.Session, error) {
	if err := d.find(); err != nil {
		return nil, fmt.Errorf("the client program cannot be started: %w", err)
	}
	return newSession(d, r), nil
}

func (d *Driver) find() error {
	dir, err := filepath.Abs(d.Dir)
	if err != nil {
		return err
	}
	if info, err := os.Stat(dir); err != nil {
		return err
	} else if !info.IsDir() {
		return fmt.Errorf("%s is not a folder", dir)
	}
	if d.Image != "" {
		return d.pull() // the program may be there and not here
	}
	name := d.Exec.expanded()[0]
	file := name // that the program is, if it is not in the PATH
	if !filepath.IsAbs(file) {
		file = filepath.Join(dir, file)
	}
	if strings.Contains(name, "/") {
		_, err := exec.LookPath(file)
		return err
	}
	_, err = exec.LookPath(name)
	if _, here := os.Stat(file); err != nil && here == nil {
		return fmt.Errorf("%w; write ./%s for the file in %s", err, name, dir)
	}
	return err
}

// port is the name of the port at which clients reach a node.
func (d *Driver) port() string { return cmp.Or(d.Port, cluster.ClientPort) }
