package docker

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/docker/client"

	"schism/cluster/mesh"
)

// remote is the machine of an engine that is reached with the command ssh.
type remote struct {
	address string        // ssh://user@host:port, and perhaps the path of a socket
	logins  chan struct{} // limits those under way: sshd drops some if there are more than ten
}

// overSSH connects to the engine in the same way as the command docker.
func overSSH(address string) choice {
	far := &remote{address: address, logins: make(chan struct{}, 6)}
	command := "docker system dial-stdio"
	if _, socket := far.split(); socket != "" {
		command = "docker --host 'unix:///" + strings.ReplaceAll(socket, "'", `'\''`) + "' system dial-stdio"
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return far.run(ctx, command) }
	// The host is never dialled. With a socket, the client uses no HTTP proxy.
	return choice{remote: far, options: []client.Opt{client.WithHost("unix:///ssh"), client.WithDialContext(dial),
		client.WithVersionFromEnv()}}
}

func (r *remote) split() (machine, socket string) {
	machine, socket, _ = strings.Cut(strings.TrimPrefix(r.address, "ssh://"), "/")
	return "ssh://" + machine, socket
}

// run logs in, and returns the input and output of a command. The command must end with its input,
// so that ssh ends when the connection is closed, or when this process is killed.
func (r *remote) run(ctx context.Context, command string, options ...string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, networksTime)
	defer cancel()
	select {
	case r.logins <- struct{}{}:
		defer func() { <-r.logins }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	conn, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	machine, _ := r.split()
	var said mesh.Tail
	cmd := exec.Command("ssh", append(options, "-T", "-o", "BatchMode=yes", "-o", "ServerAliveInterval=15", "--",
		machine, "echo && exec "+command)...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = theirs, theirs, &said, logTime
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // an interrupted run still needs the engine
	err = cmd.Start()
	theirs.Close()
	if err != nil {
		conn.Close()
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.Close(); _ = cmd.Process.Kill() })
	defer stop()
	if _, err := conn.Read(make([]byte, 1)); err != nil { // the line of echo
		conn.Close()
		err = cmd.Wait()
		return nil, fmt.Errorf("ssh cannot log in (%v): %s", cmp.Or(ctx.Err(), err), strings.TrimSpace(said.String()))
	}
	go func() { _ = cmd.Wait() }() // the connection shows its end
	return conn, nil
}

// socketPair returns a connection, and its other end for a child process.
func socketPair() (net.Conn, *os.File, error) {
	syscall.ForkLock.RLock() // no other child may inherit them
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(ends[0])
		syscall.CloseOnExec(ends[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, err
	}
	ours, theirs := os.NewFile(uintptr(ends[0]), "ssh"), os.NewFile(uintptr(ends[1]), "ssh")
	defer ours.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		theirs.Close()
	}
	return conn, theirs, err
}

// checkMounts refuses services that mount files of this machine: the engine would give them empty
// folders of its own. A nil remote accepts all.
func (r *remote) checkMounts(project *types.Project) error {
	for name, s := range project.Services {
		for _, v := range s.Volumes {
			if r != nil && v.Type == types.VolumeTypeBind {
				return fmt.Errorf("the service %s mounts %s, but the engine at %s does not see the files of this "+
					"machine; put them into the image, or run schism on that machine", name, v.Source, r.address)
			}
		}
	}
	return nil
}

// tunnel replaces the published ports of the engine's machine with ports of this one, which ssh
// forwards as long as the cluster lives.
func (c *Cluster) tunnel(ctx context.Context) error {
	forwards, err := c.localPorts()
	if err != nil {
		return err
	}
	// A shared connection would keep the ports after the run.
	conn, err := c.runtime.remote.run(ctx, "cat", append(forwards, "-S", "none", "-o", "ExitOnForwardFailure=yes")...)
	if err != nil {
		return fmt.Errorf("cannot forward the ports of the nodes: %w", err)
	}
	context.AfterFunc(c.life, func() { conn.Close() })
	return nil
}

// localPorts chooses a free port for each published one, and returns the options for ssh.
func (c *Cluster) localPorts() (forwards []string, err error) {
	for _, n := range c.nodes {
		for port, there := range n.published {
			here, err := net.Listen("tcp", loopback+":0")
			if err != nil {
				return nil, err
			}
			defer here.Close() // not earlier, so that all differ
			n.published[port] = here.Addr().String()
			forwards = append(forwards, "-L", n.published[port]+":"+there)
		}
	}
	return forwards, nil
}
