package cluster

import (
	"archive/tar"
	"context"
	"io"
)

// DataWalker is an optional interface of a Cluster. With it, a run keeps the nodes' data after an
// anomaly.
type DataWalker interface {
	// WalkData calls each for the files, folders and links in a node's data. The node does not run, or
	// is paused.
	WalkData(ctx context.Context, node string, each func(*tar.Header, io.Reader) error) error
}

// Imager is an optional interface of a Cluster whose nodes are containers.
type Imager interface {
	// Image returns the image that a node runs.
	Image(ctx context.Context, node string) (Image, error)
}

// Image identifies a container image.
type Image struct {
	Name    string
	Digest  string // that of its registry, or else its id
	Version string // from its labels; may be empty
}
