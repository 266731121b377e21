package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/docker/api/types/container"
)

// copied reports whether a service gets a copy of what it would mount.
func (c *Cluster) copied(v types.ServiceVolumeConfig) bool {
	return v.Type == types.VolumeTypeBind && slices.Contains(c.spec.Program.Copies, v.Source)
}

// copyFilesTo writes the files of which the run has its own copies into the container of a service.
// It is not running yet.
func (c *Cluster) copyFilesTo(ctx context.Context, s types.ServiceConfig) error {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, v := range s.Volumes {
		if !c.copied(v) {
			continue
		}
		if err := addFile(w, v); err != nil {
			return fmt.Errorf("copy %s for the service %s: %w", v.Source, s.Name, err)
		}
	}
	if err := w.Close(); err != nil || archive.Len() == emptyArchive {
		return err
	}
	err := c.runtime.engine.CopyToContainer(ctx, c.name(s.Name), "/", &archive, container.CopyToContainerOptions{})
	if err != nil {
		return fmt.Errorf("copy files for the service %s: %w", s.Name, err)
	}
	return nil
}

// emptyArchive is the length of an archive without files.
const emptyArchive = 1024

func addFile(w *tar.Writer, v types.ServiceVolumeConfig) error {
	content, err := os.ReadFile(v.Source)
	if err != nil {
		return err
	}
	info, err := os.Stat(v.Source)
	if err != nil {
		return err
	}
	header, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return err
	}
	header.Name, header.Size = strings.TrimPrefix(v.Target, "/"), int64(len(content))
	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err = w.Write(content)
	return err
}
