package netns

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"schism/cluster/netagent"
)

// privileged returns how to start a helper that may create namespaces. In its own process group, it
// does not get an interrupt that is typed at the terminal.
func privileged() (*syscall.SysProcAttr, error) {
	attr := &syscall.SysProcAttr{Setpgid: true}
	if uid, gid := os.Geteuid(), os.Getegid(); uid != 0 {
		// The user does not become root in there, because some databases refuse to run as root.
		attr.Cloneflags = unix.CLONE_NEWUSER
		attr.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_NET_RAW}
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
	}
	return attr, nil
}

// node is a member as the helper sees it.
type node struct {
	member
	space   *space
	close   context.CancelFunc // its forwards
	serving sync.WaitGroup
}

// Serve is the helper. It returns at the end of stdin. The process must end then.
func Serve(stdin io.Reader, stdout, stderr io.Writer) error {
	orders, answers := json.NewDecoder(stdin), json.NewEncoder(stdout)
	var members []member
	if err := orders.Decode(&members); err != nil {
		return fmt.Errorf("only `schism run` starts this command: %w", err)
	}
	nodes, err := build(members)
	if err != nil {
		return answers.Encode(built{Error: err.Error()})
	}
	var done built
	for i, n := range nodes {
		done.Members, done.Spaces = append(done.Members, n.member), append(done.Spaces, n.space.fd)
		_ = unix.SetNonblock(3+2*i, true) // this only saves a thread
		in, out := os.NewFile(uintptr(3+2*i), "requests"), os.NewFile(uintptr(4+2*i), "messages")
		go func() {
			defer out.Close() // the agent has written its error there
			_ = n.space.occupy(func() error {
				_ = startCounting() // without nftables, the agent fails too
				return netagent.RunOnThread(context.Background(), in, out, stderr)
			})
		}()
	}
	for err = answers.Encode(done); err == nil; {
		var o order
		if err = orders.Decode(&o); err == nil {
			err = answers.Encode(nodes[o.Node].obey(o.Do, 3+2*len(nodes)))
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// build creates the namespaces, and the forwards that are always open.
func build(members []member) ([]*node, error) {
	bridge, err := newBridge()
	if err != nil {
		return nil, err
	}
	nodes, services := make([]*node, len(members)), machineServices()
	var all errgroup.Group
	for i, m := range members {
		n := &node{member: m, close: func() {}}
		n.Ports, nodes[i] = slices.Clone(m.Ports), n // findHidden changes them
		all.Go(func() (err error) {
			if n.space, err = plugIn(bridge, m, members); err != nil {
				return err
			}
			n.shareLocalhost(members, services)
			return n.findHidden()
		})
	}
	return nodes, all.Wait()
}

// obey carries out an order. sockets is the file descriptor that carries new ones to schism.
func (n *node) obey(do string, sockets int) bool {
	switch do {
	case doCheck:
		return n.silent()
	case doSend:
		return n.sendSockets(sockets) == nil
	}
	n.close()
	n.serving.Wait()
	if do == doOpen {
		var life context.Context
		life, n.close = context.WithCancel(context.Background())
		for _, p := range n.Ports {
			if !p.UDP {
				n.serving.Go(func() { n.serve(life, p) })
			}
		}
	}
	return true
}
