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
	"schism/cluster/netagent"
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

// ErrForeignDisk is why pods that already run, and those of manifests, have no faults of disks.
var ErrForeignDisk = errors.New("schism does not touch the disks of pods that it did not start; " +
	"let it start the nodes from cluster.image")

// whileStopped calls do for a stopped node, which cannot start meanwhile.
func (c *Cluster) whileStopped(name string, do func(*node) error) error {
	return c.at(name, func(n *node) error {
		p, own := n.program.(*ownProgram)
		if !own {
			return ErrForeignDisk
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if !p.current.over() {
			return errors.New("cannot access its disk while it runs")
		}
		return do(n)
	})
}

// onFile runs a script with a file of the data folder of a stopped node.
func (c *Cluster) onFile(ctx context.Context, name string, in io.Reader, script, file string) (out string, err error) {
	err = c.whileStopped(name, func(n *node) error {
		out, err = c.run(ctx, c.namespace, n.pod, n.container, in,
			[]string{"sh", "-c", script, path.Join(c.data(), path.Base(file))})
		return err
	})
	return out, err
}

// ListFiles implements cluster.Cluster.
func (c *Cluster) ListFiles(ctx context.Context, name string) ([]string, error) {
	list, err := c.onFile(ctx, name, nil, `cd "${0%/*}" && for f in *; do [ ! -f "$f" ] || echo "$f"; done`, "any")
	names := strings.Fields(list)
	slices.Sort(names)
	return names, err
}

// ReadFile implements cluster.Cluster.
func (c *Cluster) ReadFile(ctx context.Context, name, file string) ([]byte, error) {
	text, err := c.onFile(ctx, name, nil, `cat "$0"`, file)
	return []byte(text), err
}

// WriteFile implements cluster.Cluster.
func (c *Cluster) WriteFile(ctx context.Context, name, file string, content []byte) error {
	_, err := c.onFile(ctx, name, strings.NewReader(string(content)), `[ -f "$0" ] && cat >"$0"`, file)
	return err
}

// ChangeDisk implements cluster.Cluster.
func (c *Cluster) ChangeDisk(ctx context.Context, name string, change cluster.DiskChange) (did string, err error) {
	err = c.whileStopped(name, func(n *node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.ChangeDisk, DiskChange: change})
		did = answer.Did
		return err
	})
	return did, err
}
