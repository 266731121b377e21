package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"schism/cluster"
)

// Exec implements cluster.Cluster.
func (c *Cluster) Exec(ctx context.Context, name string, command []string) (output string, err error) {
	err = c.at(name, func(n *node) error {
		if len(command) == 0 {
			return errors.New("there is no command to run")
		}
		state, err := n.State(ctx)
		if err != nil {
			return err
		}
		if state != cluster.Running {
			return fmt.Errorf("%s cannot run: the node is %s", command[0], state)
		}
		output, err = c.run(ctx, c.namespace, n.pod, n.container, nil, n.program.command(command))
		return err
	})
	return output, err
}

// data is the data folder of each node.
func (c *Cluster) data() string { return cmp.Or(c.spec.Program.Data, dataFolder) }

// whileStopped runs a script with a file of the data folder of a stopped node, which cannot start
// meanwhile.
func (c *Cluster) whileStopped(
	ctx context.Context, name string, in io.Reader, script, file string,
) (output string, err error) {
	err = c.at(name, func(n *node) error {
		p, own := n.program.(*ownProgram)
		if !own {
			return errors.New("schism does not touch the files of pods that it did not start")
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if !p.current.over() {
			return errors.New("cannot access its disk while it runs")
		}
		output, err = c.run(ctx, c.namespace, n.pod, "", in,
			[]string{"sh", "-c", script, path.Join(c.data(), path.Base(file))})
		return err
	})
	return output, err
}

// ListFiles implements cluster.Cluster.
func (c *Cluster) ListFiles(ctx context.Context, name string) ([]string, error) {
	list, err := c.whileStopped(ctx, name, nil, `cd "${0%/*}" && for f in *; do [ ! -f "$f" ] || echo "$f"; done`, "any")
	names := strings.Fields(list)
	slices.Sort(names)
	return names, err
}

// ReadFile implements cluster.Cluster.
func (c *Cluster) ReadFile(ctx context.Context, name, file string) ([]byte, error) {
	text, err := c.whileStopped(ctx, name, nil, `cat "$0"`, file)
	return []byte(text), err
}

// WriteFile implements cluster.Cluster.
func (c *Cluster) WriteFile(ctx context.Context, name, file string, content []byte) error {
	_, err := c.whileStopped(ctx, name, strings.NewReader(string(content)), `[ -f "$0" ] && cat >"$0"`, file)
	return err
}

var errDisk = errors.New("kubernetes: the disks of pods cannot fail")

// ChangeDisk implements cluster.Cluster.
func (*Cluster) ChangeDisk(context.Context, string, cluster.DiskChange) (string, error) {
	return "", errDisk
}

// CopyDisk implements cluster.Cluster.
func (*Cluster) CopyDisk(context.Context, string) error { return errDisk }

// SetDiskFault implements cluster.Cluster. It can always end a fault.
func (*Cluster) SetDiskFault(_ context.Context, _ string, f cluster.DiskFault) error {
	if f == (cluster.DiskFault{}) {
		return nil
	}
	return errDisk
}

// TestDisk implements cluster.Cluster.
func (*Cluster) TestDisk(context.Context, string) (cluster.DiskTest, error) {
	return cluster.DiskTest{}, errDisk
}
