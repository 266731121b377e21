package docker

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"
)

// renew gives a stopped node the arguments and the environment for restarts, if it has others than
// at its first start. An engine cannot change those of a container. So the node gets a second
// container, with the volumes of the first one and a copy of all other files that changed there.
func (n *node) renew(ctx context.Context) error {
	c := n.cluster
	if c.spec.Program.Restart == nil || n.current == nil || n.former != "" {
		return nil
	}
	config, host := n.configure(c.spec.Program.Restart(c.view(n)))
	host.Mounts, host.VolumesFrom = nil, []string{n.container}
	second, err := c.create(ctx, c.name(n.name)+"-restarted", config, host, nil)
	if err != nil {
		return fmt.Errorf("cannot create its container for restarts: %w", err)
	}
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	if err := n.copyChanges(ctx, second); err != nil {
		return errors.Join(fmt.Errorf("cannot copy its files to its container for restarts: %w", err),
			n.removeContainer(ctx, &second))
	}
	n.renewing.Lock()
	defer n.renewing.Unlock()
	n.former, n.container = n.container, second
	return nil
}

// id returns the container of the node to a caller that does not hold n.mu.
func (n *node) id() string {
	n.renewing.Lock()
	defer n.renewing.Unlock()
	return n.container
}

// copyChanges copies the files that the node's container has beyond those of its image. It leaves
// the data alone: a second write would make them unsynced.
func (n *node) copyChanges(ctx context.Context, to string) error {
	engine := n.cluster.runtime.engine
	changes, err := engine.ContainerDiff(ctx, n.container)
	if err != nil {
		return err
	}
	var names []string
	for _, change := range changes {
		if change.Kind != container.ChangeDelete && !strings.HasPrefix(change.Path+"/", path.Clean(n.cluster.data)+"/") {
			names = append(names, change.Path)
		}
	}
	slices.Sort(names) // a folder comes before its files
	reader, writer := io.Pipe()
	defer reader.Close()
	from := n.container
	go func() { writer.CloseWithError(n.pack(ctx, from, names, tar.NewWriter(writer))) }()
	return engine.CopyToContainer(ctx, to, "/", reader, container.CopyToContainerOptions{})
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
