package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"

	"schism/cluster"
	"schism/cluster/netagent"
)

// installed is what a node runs.
type installed struct {
	cluster.Program
	upgrade string
}

// Renew implements cluster.Renewer.
func (c *Cluster) Renew(ctx context.Context, name string, r cluster.Renewal) error {
	return c.whileStopped(name, func(n *node) error {
		ctx, cancel := toTheEnd(ctx)
		defer cancel()
		before, next := n.runs.Load(), &installed{c.spec.Renewed(r), r.Upgrade}
		n.runs.Store(next)
		setup := next.Setup(c.view(n))
		if r.Wipe {
			return n.wipe(ctx, setup)
		}
		if err := n.placeForGood(ctx, r.Files(before.Setup(c.view(n)), setup)); err != nil {
			return err
		}
		return n.refit(ctx, before.upgrade != next.upgrade)
	})
}

// wipe gives a stopped node a new container with empty volumes.
func (n *node) wipe(ctx context.Context, setup cluster.Setup) error {
	c := n.cluster
	if err := n.removeContainers(ctx); err != nil {
		return err
	}
	if c.project != nil {
		return n.wipeService(ctx, setup)
	}
	var err error
	if volume := n.volume; c.spec.FaultyDisks {
		err = n.wipeDisk(ctx, "*")
	} else {
		err = n.removeVolume(ctx, &volume)
	}
	if err != nil {
		return err
	}
	return n.createContainer(ctx, setup)
}

func (n *node) wipeDisk(ctx context.Context, pattern string) error {
	_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.ChangeDisk,
		DiskChange: cluster.DiskChange{Do: cluster.Wipe, Files: pattern}})
	return err
}

// refit gives a stopped node the arguments and the environment for its next start, and after an
// upgrade its image. An engine cannot change those of a container. So the node gets another one,
// with the same volumes and a copy of all other files that have changed.
func (n *node) refit(ctx context.Context, upgraded bool) error {
	c := n.cluster
	setup := n.runs.Load().Start(c.view(n), n.current != nil)
	if !upgraded && slices.Equal(setup.Args, n.made.Args) && slices.Equal(setup.Env, n.made.Env) {
		return nil
	}
	files, err := n.changedFiles(ctx)
	if err != nil {
		return fmt.Errorf("cannot copy the files of its container: %w", err)
	}
	if c.project != nil {
		err = n.recreateService(ctx, setup)
	} else {
		err = n.succeed(ctx, setup)
	}
	if err == nil {
		err = c.runtime.engine.CopyToContainer(ctx, n.container, "/", files, container.CopyToContainerOptions{})
	}
	if err != nil {
		return fmt.Errorf("cannot give it a new container: %w", err)
	}
	return nil
}

// succeed creates the next container of a node. The old one stays, because it owns the volumes that
// its image declares.
func (n *node) succeed(ctx context.Context, setup cluster.Setup) error {
	c := n.cluster
	config, host := n.configure(setup)
	host.Mounts, host.VolumesFrom = nil, []string{n.container}
	next, err := c.create(ctx, fmt.Sprintf("%s-start-%d", c.name(n.name), len(n.former)+2), config, host, nil)
	if err != nil {
		return err
	}
	n.former, n.made = append(n.former, n.container), setup
	n.setID(next)
	return nil
}

// removeContainers removes the containers of a stopped node, the newest first.
func (n *node) removeContainers(ctx context.Context) error {
	id := n.container
	err := n.removeContainer(ctx, &id)
	for i := range slices.Backward(n.former) {
		err = errors.Join(err, n.removeContainer(ctx, &n.former[i]))
	}
	n.former = slices.DeleteFunc(n.former, func(id string) bool { return id == "" })
	n.setID(id)
	return err
}

func (n *node) setID(id string) {
	n.renewing.Lock()
	defer n.renewing.Unlock()
	n.container = id
}

// id returns the container of the node to a caller that does not hold n.mu.
func (n *node) id() string {
	n.renewing.Lock()
	defer n.renewing.Unlock()
	return n.container
}

// changedFiles packs the files that the node's container has beyond those of its image. It leaves
// mounts alone: a second write would make data unsynced, or change a file of this machine.
func (n *node) changedFiles(ctx context.Context) (io.Reader, error) {
	engine := n.cluster.runtime.engine
	seen, err := engine.ContainerInspect(ctx, n.container)
	if err != nil {
		return nil, err
	}
	changes, err := engine.ContainerDiff(ctx, n.container)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, change := range changes {
		inside := func(m container.MountPoint) bool {
			return strings.HasPrefix(change.Path+"/", path.Clean(m.Destination)+"/")
		}
		if change.Kind != container.ChangeDelete && !slices.ContainsFunc(seen.Mounts, inside) {
			names = append(names, change.Path)
		}
	}
	slices.Sort(names) // a folder comes before its files
	packed := new(bytes.Buffer)
	return packed, n.pack(ctx, n.container, names, tar.NewWriter(packed))
}

// pack writes these files of a container to out. Folders come without their content.
func (n *node) pack(ctx context.Context, id string, names []string, out *tar.Writer) error {
	for _, name := range names {
		packed, _, err := n.cluster.runtime.engine.CopyFromContainer(ctx, id, name)
		if err != nil {
			return err
		}
		in := tar.NewReader(packed)
		about, err := in.Next()
		if err == nil {
			about.Name = name
			if err = out.WriteHeader(about); err == nil {
				_, err = io.Copy(out, in)
			}
		}
		packed.Close()
		if err != nil && err != io.EOF { // the archive of a socket is empty
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return out.Close()
}
