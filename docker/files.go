package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/containerd/errdefs"

	"schism/internal/secrets"
)

// place copies the program's files into a container that does not run.
func (n *node) place(ctx context.Context, files map[string]string) error {
	defer func() { n.placed = true }()
	if len(files) == 0 {
		return nil
	}
	var packed bytes.Buffer
	out := tar.NewWriter(&packed)
	folders := map[string]*tar.Header{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		file := name
		if !path.IsAbs(file) {
			file = path.Join(n.cluster.data, file)
		}
		folder, err := n.folder(ctx, path.Dir(file), folders, out)
		if err == nil {
			about := &tar.Header{Name: file, Mode: 0o644, Size: int64(len(files[name])), Uid: folder.Uid, Gid: folder.Gid}
			if secrets.In(files[name]) && n.owns(ctx, file) { // servers refuse a key that others may read
				about.Mode = 0o600
			}
			err = out.WriteHeader(about)
		}
		if err == nil {
			_, err = io.WriteString(out, files[name])
		}
		if err != nil {
			return fmt.Errorf("cannot place the file %s: %w", name, err)
		}
	}
	err := out.Close()
	if err == nil {
		err = n.copyIn(ctx, "/", &packed)
	}
	if err != nil {
		return fmt.Errorf("cannot place its files: %w", err)
	}
	return nil
}

// owns reports whether a placed file will belong to the node's user. That is only known in the data
// folder, and only if no other user may write there.
func (n *node) owns(ctx context.Context, file string) bool {
	if !strings.HasPrefix(file, n.cluster.data+"/") {
		return false
	}
	data, err := n.about(ctx, n.cluster.data)
	return err == nil && data.Mode&0o022 == 0
}

// folder returns the owner and mode of a directory in the container. If the directory is missing,
// folder adds it to out, with the owner of its parent directory.
func (n *node) folder(
	ctx context.Context, name string, known map[string]*tar.Header, out *tar.Writer,
) (*tar.Header, error) {
	if known[name] != nil {
		return known[name], nil
	}
	about, err := n.about(ctx, name)
	if errdefs.IsNotFound(err) && name != "/" {
		var parent *tar.Header
		if parent, err = n.folder(ctx, path.Dir(name), known, out); err == nil {
			about = &tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o755, Uid: parent.Uid, Gid: parent.Gid}
			err = out.WriteHeader(about)
		}
	}
	known[name] = about
	return about, err
}

// newFolders remembers the folders that new containers have. The engine starts a process and mounts
// the container for each question, and gives the same answer for all nodes.
type newFolders struct {
	sync.Mutex
	known map[folderKey]*tar.Header // nil: there is no such folder
}

type folderKey struct{ image, data, name string }

// about returns the owner and mode of a path in the container.
func (n *node) about(ctx context.Context, name string) (*tar.Header, error) {
	c := n.cluster
	if n.placed || c.project != nil {
		return n.header(ctx, name)
	}
	c.folders.Lock()
	defer c.folders.Unlock()
	key := folderKey{c.images[""], c.data, name}
	if _, asked := c.folders.known[key]; !asked {
		about, err := n.header(ctx, name)
		if err != nil && !errdefs.IsNotFound(err) {
			return nil, err
		}
		c.folders.known[key] = about
	}
	if about := c.folders.known[key]; about != nil {
		return about, nil
	}
	return nil, errdefs.ErrNotFound
}

// header returns the tar header that the engine creates for a path. It is the first one in the
// archive.
func (n *node) header(ctx context.Context, name string) (*tar.Header, error) {
	packed, _, err := n.cluster.runtime.engine.CopyFromContainer(ctx, n.container, name)
	if err != nil {
		return nil, err
	}
	about, err := tar.NewReader(packed).Next()
	return about, errors.Join(err, packed.Close())
}
