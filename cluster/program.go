package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// Program is how a node of the system under test is run: a binary, an image, or a folder from which
// an image is built. The functions are called once for each node, and may be nil.
type Program struct {
	// System and Version are what a scenario calls the program, for reports. They may be empty.
	System, Version string

	// Binary is the absolute path of an executable on this machine. It may need shared libraries;
	// all other files come from Files.
	Binary string
	// Tools are the absolute paths of more programs on this machine, which commands on the nodes of a
	// Binary need. Exec finds them by their names, with every runtime.
	Tools []string
	// Image names a container image, such as "redis:7.2". An engine that lacks it pulls it. It keeps
	// its entrypoint, user and volumes. The process runtime cannot run one.
	Image string
	// Module is the program in Image, for an engine that cannot get that image. It is compiled on this
	// machine then, and runs in an image with nothing else. So the command must begin with its name.
	Module Module
	// Build is a folder with a Dockerfile, from which the engine builds the image once.
	Build fs.FS
	// Compose is a compose file. The services that have the names of nodes are the nodes; the others
	// run beside them. Args and Env override those of the nodes. Files and Data are for other
	// programs.
	Compose *types.Project
	// Running means that the nodes already run, and have the names of pods. No file of theirs changes.
	Running bool
	// Copies are files that services of Compose mount. They get copies of them, to which they can
	// write.
	Copies []string

	Ports []Port
	// Args are the arguments of the binary, or the command of the image; none: that of the image
	// itself.
	Args func(View) []string
	// Env adds to the environment: "NAME=value".
	Env func(View) []string
	// Files maps paths to contents. The files are there before the node starts for the first time,
	// and belong to the owner of their folder. A relative path is one in the data folder.
	Files func(View) map[string]string
	// Data is the folder in which an image keeps its data; empty: its volume if it has just one,
	// else /data. A binary gets to know its own by View.Data.
	Data string

	// Restart returns the arguments and the environment of a node that has run before; nil: the same
	// as at its first start.
	Restart func(View) Setup
	// InOrder starts each node only when the one before it is ready. Restarts have no order.
	InOrder bool

	Ready Readiness
}

// Port is a socket that every node of a program listens on.
type Port struct {
	Name string
	// Peer ports carry the traffic between nodes: faults of the network act on them. The others
	// serve clients, which reach every node at all times.
	Peer bool
	// Number is for a program that always listens on the same port; 0: the runtime chooses, and
	// View.Listen has the address. Child processes then need network namespaces.
	Number int
	// Numbers are the port's numbers by node, for a program that does not listen on the same one
	// everywhere.
	Numbers map[string]int
	// At are the nodes that must open the port to be ready; empty: all.
	At []string
	// UDP ports are only for other nodes, and no readiness check can ask them.
	UDP bool
}

// ClientPort is the name of the port at which a system serves its clients.
const ClientPort = "client"

// View is the cluster as one node sees it: which addresses it binds, and at which it finds the
// others. Under the process runtime the latter may be proxies.
type View struct {
	Node   string
	Nodes  []string                     // all of them, in order
	Data   string                       // a directory that survives kill and restart
	Listen map[string]string            // port name → host:port
	Dial   map[string]map[string]string // node → port name → host:port; this node included
	// Restart is for Program.Restart, which may set it for its templates. A runtime never does.
	Restart bool
	Spares  []string // those of Nodes that were no members at the start
	Changes *Changes // nil: the node sees the members of the start
}

// Setup is what a program needs on one node.
type Setup struct {
	Args, Env []string
	Files     map[string]string
}

// Setup calls the program's functions for the node that sees v.
func (p Program) Setup(v View) (s Setup) {
	if p.Args != nil {
		s.Args = p.Args(v)
	}
	if p.Env != nil {
		s.Env = p.Env(v)
	}
	if p.Files != nil {
		s.Files = p.Files(v)
	}
	return s
}

// InContainer says whether the program is an image, which only a container can run.
func (p Program) InContainer() bool { return p.Binary == "" }

// NeedsContainers returns why the nodes cannot be child processes of one machine; nil if they can.
func (p Program) NeedsContainers() error {
	if p.Running {
		return errors.New("the nodes are pods; use the kubernetes runtime")
	}
	if p.InContainer() {
		return errors.New("the process runtime cannot run images, only binaries")
	}
	return nil
}

// Sketch returns views of the nodes with invented addresses, to check settings before there is a
// cluster.
func (p Program) Sketch(nodes []string) []View {
	dial := make(map[string]map[string]string)
	for i, node := range nodes {
		dial[node] = make(map[string]string)
		for j, port := range p.Ports {
			dial[node][port.Name] = fmt.Sprintf("192.0.2.%d:%d", i+1, cmp.Or(port.Number, 7001+j))
		}
	}
	views := make([]View, len(nodes))
	for i, node := range nodes {
		views[i] = View{Node: node, Nodes: nodes, Data: "/data", Listen: dial[node], Dial: dial}
	}
	return views
}

// Check returns everything that is wrong with the program under any runtime.
func (p Program) Check() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	sources := 0
	for _, given := range []bool{p.Binary != "", p.Image != "", p.Build != nil, p.Compose != nil, p.Running} {
		if given {
			sources++
		}
	}
	switch {
	case sources == 0:
		wrong("the program has no binary, no image, no folder to build an image from, and no compose file")
	case sources > 1:
		wrong("the program has more than one of binary (%q), image (%q), build folder, compose file and running pods",
			p.Binary, p.Image)
	case p.Binary != "":
		if _, err := exec.LookPath(p.Binary); err != nil {
			wrong("cannot run the nodes: %w", err)
		} else if !filepath.IsAbs(p.Binary) {
			wrong("the path of the node's binary is not absolute: %q", p.Binary)
		}
	case p.Build != nil:
		if _, err := fs.Stat(p.Build, "Dockerfile"); err != nil {
			wrong("cannot build the image of the nodes: %w", err)
		}
	}
	names, numbers := map[string]bool{}, map[string]bool{}
	for _, port := range p.Ports {
		if port.Name == "" || names[port.Name] {
			wrong("the program has two ports named %q, or one without a name", port.Name)
		}
		number := fmt.Sprint(port.Number, port.UDP)
		if port.Number != 0 && numbers[number] {
			wrong("two ports of the program have the number %d", port.Number)
		}
		names[port.Name], numbers[number] = true, true
	}
	if port, _, _ := strings.Cut(p.Ready.HTTP, "/"); p.Ready.HTTP != "" && !names[port] {
		wrong("the readiness check asks port %q, which the program does not have", port)
	}
	return errors.Join(append(errs, p.checkTools())...)
}
