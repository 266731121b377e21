package kubernetes

import (
	"context"
	"strings"

	"schism/cluster"
)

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
