package kubernetes

import (
	"archive/tar"
	"context"
	"io"
	"strings"

	"schism/cluster"
)

// WalkData implements cluster.DataWalker, for pods that schism has started. Their image needs tar.
func (c *Cluster) WalkData(ctx context.Context, name string, each func(*tar.Header, io.Reader) error) error {
	return c.at(name, func(n *node) error {
		if _, own := n.program.(*ownProgram); !own {
			return ErrForeignDisk
		}
		s, err := c.runtime.API.exec(ctx, c.namespace, n.pod, n.container, []string{"tar", "-cf", "-", "-C", c.data(), "."})
		if err != nil {
			return err
		}
		defer s.Close()
		defer context.AfterFunc(ctx, func() { s.Close() })()
		packed, writer := io.Pipe()
		defer packed.Close()
		go func() { writer.CloseWithError(s.copy(writer, io.Discard)) }()
		for in := tar.NewReader(packed); err == nil; {
			var h *tar.Header
			if h, err = in.Next(); err == nil {
				err = each(h, in)
			} else if err == io.EOF {
				return nil
			}
		}
		return err
	})
}

// Image implements cluster.Imager.
func (c *Cluster) Image(ctx context.Context, name string) (image cluster.Image, err error) {
	err = c.at(name, func(n *node) error {
		seen, err := c.awaitPod(ctx, c.namespace, n.pod)
		if err == nil {
			status := seen.status(n.container)
			image = cluster.Image{Name: status.Image, Digest: status.ImageID[strings.LastIndex(status.ImageID, "@")+1:]}
		}
		return err
	})
	return image, err
}
