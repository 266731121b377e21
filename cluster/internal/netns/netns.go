// Package netns gives each child process of a cluster a network namespace and an address of its
// own. A bridge joins them, and each has the agent and the rules that a pod has.
//
// One helper process, `schism agent --namespaces`, holds the namespaces and runs all agents. For an
// ordinary user it has a user namespace, which a Go program cannot enter once it runs. So nodes and
// their commands start through nsenter(1). The helper ends when schism does, and the kernel then
// removes everything.
//
// The machine's own network gets no interface, route or rule. Instead, the addresses of the nodes
// are from 127.0.0.0/8, where any program may listen. While a node listens at 127.40.1.2:4001 in
// its namespace, the helper listens at that address on the machine, and relays. So clients stay on
// the machine, and reach a node at the address that it advertises. schism's own clients skip the
// relay: see sockets_linux.go.
package netns

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/cluster/netagent"
)

// answerTime limits the wait for the helper, which needs some milliseconds on an idle machine.
const answerTime = time.Minute

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// member is a node. The helper's first input is a list of them.
type member struct {
	IP    netip.Addr
	Ports []port
}

type port struct {
	Name   string
	Number uint16 // in the node's namespace
	// Reserved is a port of the machine's 127.0.0.1 that also leads there. It equals Number unless the
	// program has fixed that.
	Reserved uint16
	// Hidden means that the machine cannot have the node's address with this Number.
	Hidden bool
	UDP    bool // nothing is forwarded to it
}

// built is the helper's first answer.
type built struct {
	Error   string
	Members []member // with Hidden
	Spaces  []int    // the helper's file descriptors for their namespaces
}

// order is any later input. The helper answers it with a boolean when it has obeyed.
type order struct {
	Node int
	Do   string
}

const (
	doOpen  = "open"    // the node has been started
	doClose = "close"   // it has ended
	doCheck = "silent"  // the answer is true if it has never sent a packet to another node
	doSend  = "sockets" // the answer is true if it has sent sockets of that namespace
)

// Network is the network of one cluster. Its Mesh carries out the faults of links.
type Network struct {
	Mesh *mesh.Mesh

	nsenter string
	helper  *exec.Cmd
	said    mesh.Tail  // by the helper
	files   []*os.File // our ends of all pipes
	built   built
	up      []atomic.Bool // for each node: it has started, and not ended

	asking  sync.Mutex
	output  *os.File
	orders  *json.Encoder
	answers *json.Decoder

	fetching  sync.Mutex
	sockets   *os.File // carries them from the helper
	supplying sync.WaitGroup
	endSupply context.CancelFunc
}

// Start builds the network. binary is schism. id is a number from 256 to 65535 that no other
// network of this machine has. reserved returns a port of 127.0.0.1 that is free while the node
// runs.
func Start(
	ctx context.Context, binary string, spec cluster.Spec, id int, reserved func(node, port string) int,
) (_ *Network, err error) {
	n := &Network{Mesh: mesh.New("process", spec)}
	supply, end := context.WithCancel(context.Background())
	n.endSupply, n.up = end, make([]atomic.Bool, len(n.Mesh.Members()))
	var members []member
	for i, node := range n.Mesh.Members() {
		m := member{IP: netip.AddrFrom4([4]byte{127, byte(id >> 8), byte(id), byte(i + 1)})}
		for _, p := range spec.Program.Ports {
			free := reserved(node.Name, p.Name)
			number := cmp.Or(p.Numbers[node.Name], p.Number, free)
			m.Ports = append(m.Ports, port{Name: p.Name, Number: uint16(number), Reserved: uint16(free), UDP: p.UDP})
		}
		node.Addresses, members = map[string]netip.Addr{"bridge": m.IP}, append(members, m)
	}
	if err = n.startHelper(binary); err == nil {
		err = n.ask(members, &n.built)
	}
	if err == nil && n.built.Error != "" {
		err = errors.New(n.built.Error)
	}
	if err == nil {
		err = n.awaitLinks(ctx)
	}
	if err != nil {
		n.Close()
		return nil, withCure(err, os.Geteuid(), os.DirFS("/proc/sys"))
	}
	n.offerShortcuts(supply)
	go n.Mesh.Watch(n.Mesh.Members()[0]) // the agents end together
	return n, nil
}

// startHelper gives the helper two pipes for orders, two for each agent, and a way for sockets.
func (n *Network) startHelper(binary string) (err error) {
	helper := exec.Command(binary, "agent", "--namespaces")
	// The helper mostly waits in the kernel. With a spare processor, Go would poll each such thread.
	const nodesPerProcessor = 8
	helper.Env = append(os.Environ(), fmt.Sprint("GOMAXPROCS=", 1+len(n.Mesh.Members())/nodesPerProcessor))
	if helper.SysProcAttr, err = privileged(); err != nil {
		return err
	}
	if n.nsenter, err = exec.LookPath("nsenter"); err != nil {
		return errors.New("the program nsenter is missing: install util-linux")
	}
	var theirs []*os.File
	defer func() { closeAll(theirs) }()
	for range 1 + len(n.Mesh.Members()) {
		in, input, errIn := os.Pipe()
		output, out, errOut := os.Pipe()
		n.files, theirs = append(n.files, input, output), append(theirs, in, out)
		if err := errors.Join(errIn, errOut); err != nil {
			return err
		}
	}
	ours, sockets, err := socketPair()
	if err != nil {
		return err
	}
	n.sockets, n.files, theirs = ours, append(n.files, ours), append(theirs, sockets)
	helper.Stdin, helper.Stdout, helper.Stderr, helper.ExtraFiles = theirs[0], theirs[1], &n.said, theirs[2:]
	if err := helper.Start(); err != nil {
		return fmt.Errorf("cannot start a process that may create namespaces: %w", err)
	}
	n.helper, n.output = helper, n.files[1]
	n.orders, n.answers = json.NewEncoder(n.files[0]), json.NewDecoder(n.output)
	for i, node := range n.Mesh.Members() {
		n.Mesh.Attach(node, n.files[2+2*i], func(stdout, _ io.Writer) error {
			_, err := io.Copy(stdout, n.files[3+2*i])
			return err
		})
	}
	return nil
}

func (n *Network) ask(question, answer any) error {
	n.asking.Lock()
	defer n.asking.Unlock()
	err := errors.Join(n.output.SetReadDeadline(time.Now().Add(answerTime)), n.orders.Encode(question))
	if err == nil {
		err = n.answers.Decode(answer)
	}
	if err != nil {
		return fmt.Errorf("the process that holds the namespaces does not answer: %w", errors.Join(err, n.complaint()))
	}
	return nil
}

func (n *Network) complaint() error {
	if said := strings.TrimSpace(n.said.String()); said != "" {
		return errors.New(said)
	}
	return nil
}

// awaitLinks returns when the kernel has taken every kind of rule, and all links carry packets.
func (n *Network) awaitLinks(ctx context.Context) (err error) {
	nodes := n.Mesh.Members()
	for _, node := range nodes {
		if node.ProbePort, err = node.Agent.AwaitReady(ctx); err != nil {
			return err
		}
	}
	every := netagent.Impairment{Loss: 0.5, Rate: 1000, Delay: time.Millisecond}
	for _, rules := range []map[netip.Addr]netagent.Impairment{{localhost: every}, nil} {
		if _, err := nodes[0].Agent.Ask(ctx, netagent.Request{Do: netagent.Impair, Impair: rules}); err != nil {
			return fmt.Errorf("the kernel lacks a part of nftables, or xt_NFQUEUE: %w", err)
		}
	}
	silent := cluster.AllLinks(n.Mesh.Nodes())
	for began := time.Now(); len(silent) > 0; {
		if time.Since(began) > answerTime/4 {
			return fmt.Errorf("the new link %v carries no packets", silent[0])
		}
		arrived, err := n.Mesh.Probe(ctx, silent, 100*time.Millisecond)
		if err != nil {
			return err
		}
		silent = slices.DeleteFunc(silent, func(l cluster.Link) bool { return arrived[l] })
	}
	return nil
}

func (n *Network) index(node string) int { return slices.Index(n.Mesh.Nodes(), node) }

// Addresses returns the address of a port for the nodes, and the one for this machine. They are the
// same, unless the machine cannot have the number of the port.
func (n *Network) Addresses(node, name string) (inside, outside string) {
	m := n.built.Members[n.index(node)]
	p := m.Ports[slices.IndexFunc(m.Ports, func(p port) bool { return p.Name == name })]
	inside = netip.AddrPortFrom(m.IP, p.Number).String()
	if p.Hidden {
		return inside, netip.AddrPortFrom(localhost, p.Reserved).String()
	}
	return inside, inside
}

// Enter returns the words that run a program, which follows them, in the namespace of a node. The
// program keeps the process id and the user, and gets no privileges.
func (n *Network) Enter(node string) []string {
	helper := fmt.Sprintf("/proc/%d", n.helper.Process.Pid) // only Close frees the id
	words := []string{n.nsenter, fmt.Sprintf("--net=%s/fd/%d", helper, n.built.Spaces[n.index(node)])}
	if os.Geteuid() != 0 {
		words = append(words, "--user="+helper+"/ns/user", "--preserve-credentials")
	}
	return append(words, "--")
}

// Started lets clients reach each port of a node from the time at which it listens there.
func (n *Network) Started(node string) error {
	n.up[n.index(node)].Store(true)
	return n.ask(order{n.index(node), doOpen}, new(bool))
}

// Ended returns when clients of a node are refused.
func (n *Network) Ended(node string) error {
	n.up[n.index(node)].Store(false)
	return n.ask(order{n.index(node), doClose}, new(bool))
}

// Unused reports whether no node has ever sent a packet to another node.
func (n *Network) Unused() bool {
	for i := range n.built.Members {
		var silent bool
		if err := n.ask(order{i, doCheck}, &silent); err != nil || !silent {
			return false
		}
	}
	return true
}

// Close removes the network. It may be called twice.
func (n *Network) Close() {
	if n.Mesh.Closing.Swap(true) {
		return
	}
	if n.helper != nil {
		_ = n.helper.Process.Kill() // it may have ended
		_ = n.helper.Wait()
	}
	n.endSupply()
	n.supplying.Wait()
	closeAll(n.files)
}

func closeAll(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}
