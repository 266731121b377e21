package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/container"

	"schism/cluster/netagent"
)

// The engine can copy files from and to a stopped container. The container's volume is included.

// ListFiles implements cluster.Cluster.
func (c *Cluster) ListFiles(ctx context.Context, name string) (names []string, err error) {
	err = c.whileStopped(name, func(n *node) error {
		return n.copyOut(ctx, c.data, func(h *tar.Header, _ io.Reader) error {
			// For a directory, the names begin with the name of the directory.
			if _, file, ok := strings.Cut(h.Name, "/"); ok && h.Typeflag == tar.TypeReg && !strings.Contains(file, "/") {
				names = append(names, file)
			}
			return nil
		})
	})
	slices.Sort(names)
	return names, err
}

// ReadFile implements cluster.Cluster.
func (c *Cluster) ReadFile(ctx context.Context, name, file string) (content []byte, err error) {
	err = c.whileStopped(name, func(n *node) error {
		content, _, err = n.readFile(ctx, file)
		return err
	})
	return content, err
}

// WriteFile implements cluster.Cluster. The file keeps its owner and mode.
func (c *Cluster) WriteFile(ctx context.Context, name, file string, content []byte) error {
	return c.whileStopped(name, func(n *node) error {
		_, was, err := n.readFile(ctx, file)
		if err != nil {
			return err
		}
		var packed bytes.Buffer
		out := tar.NewWriter(&packed)
		was.Size = int64(len(content))
		err = out.WriteHeader(was)
		if err == nil {
			_, err = out.Write(content)
		}
		if err = errors.Join(err, out.Close()); err != nil {
			return err
		}
		return n.copyIn(ctx, c.data, &packed)
	})
}

// whileStopped calls do for a stopped node, and prevents a start of the node in the meantime.
func (c *Cluster) whileStopped(name string, do func(*node) error) error {
	return c.at(name, func(n *node) error {
		n.mu.Lock()
		defer n.mu.Unlock()
		if !n.stopped() {
			return errors.New("cannot access its disk while it runs")
		}
		return do(n)
	})
}

func (n *node) readFile(ctx context.Context, name string) (content []byte, about *tar.Header, err error) {
	err = n.copyOut(ctx, path.Join(n.cluster.data, path.Base(name)), func(h *tar.Header, in io.Reader) error {
		about = h
		content, err = io.ReadAll(in)
		return err
	})
	if err == nil && (about == nil || about.Typeflag != tar.TypeReg) {
		err = fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	return content, about, err
}

// locate returns the container and the path at which the engine finds a file of the node. Podman
// does not mount a disk that can fail for a stopped container, but the holder always has it.
func (n *node) locate(file string) (id, inside string) {
	c := n.cluster
	rest, onDisk := strings.CutPrefix(file+"/", path.Clean(c.data)+"/")
	if onDisk && c.spec.FaultyDisks && c.runtime.podman.Load() {
		return n.holder, path.Join(netagent.DiskPoint, "data", rest)
	}
	return n.container, file
}

// copyIn unpacks a tar archive in a directory. The files get the owners in the archive. With
// CopyUIDGID, the engine would look up the image's user on its own machine.
func (n *node) copyIn(ctx context.Context, folder string, packed io.Reader) error {
	id, inside := n.locate(folder)
	return n.cluster.runtime.engine.CopyToContainer(ctx, id, inside, packed, container.CopyToContainerOptions{})
}

// copyOut calls each for all files at the path from.
func (n *node) copyOut(ctx context.Context, from string, each func(*tar.Header, io.Reader) error) error {
	id, inside := n.locate(from)
	packed, _, err := n.cluster.runtime.engine.CopyFromContainer(ctx, id, inside)
	if err != nil {
		return fmt.Errorf("cannot copy %s out of it: %w", from, err)
	}
	defer packed.Close()
	in := tar.NewReader(packed)
	for {
		h, err := in.Next()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = each(h, in)
		}
		if err != nil {
			return fmt.Errorf("copy %s out of it: %w", from, err)
		}
	}
}
