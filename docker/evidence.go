package docker

import (
	"archive/tar"
	"context"
	"io"
	"path"
	"strings"

	"github.com/docker/docker/api/types/mount"

	"schism/cluster"
)

// WalkData implements cluster.DataWalker. The data are in the volumes to which the node can write,
// and have their paths in its container.
func (c *Cluster) WalkData(ctx context.Context, name string, each func(*tar.Header, io.Reader) error) error {
	return c.at(name, func(n *node) error {
		seen, err := c.runtime.engine.ContainerInspect(ctx, n.id())
		if err != nil {
			return err
		}
		for _, m := range seen.Mounts {
			if m.Type != mount.TypeVolume || !m.RW {
				continue
			}
			err := n.copyOut(ctx, m.Destination, func(h *tar.Header, in io.Reader) error {
				_, inside, _ := strings.Cut(h.Name, "/") // it begins with the name of the folder
				h.Name = path.Join(".", m.Destination, inside)
				if h.Typeflag == tar.TypeLink {
					_, inside, _ = strings.Cut(h.Linkname, "/")
					h.Linkname = path.Join(".", m.Destination, inside)
				}
				return each(h, in)
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// Image implements cluster.Imager.
func (c *Cluster) Image(ctx context.Context, name string) (image cluster.Image, err error) {
	err = c.at(name, func(n *node) error {
		seen, err := c.runtime.engine.ContainerInspect(ctx, n.id())
		if err != nil {
			return err
		}
		labels := seen.Config.Labels // they include those of the image
		image = cluster.Image{Name: seen.Config.Image, Digest: seen.Image, Version: strings.TrimSpace(
			labels["org.opencontainers.image.version"] + " " + labels["org.opencontainers.image.revision"])}
		if about, err := c.runtime.engine.ImageInspect(ctx, seen.Image); err == nil && len(about.RepoDigests) > 0 {
			_, image.Digest, _ = strings.Cut(about.RepoDigests[0], "@")
		}
		return nil
	})
	return image, err
}
