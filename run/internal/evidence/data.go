// Package evidence records what a run tested, and keeps the nodes' data after an anomaly.
package evidence

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"schism/cluster"
	"schism/internal/secrets"
)

// SaveData writes a node's data to a compressed archive of at most about limit bytes. It returns
// the names of the files that did not fit, and of those in which it has masked a secret. After an
// error, the archive has the files before it.
func SaveData(
	ctx context.Context, c cluster.DataWalker, node, path string, limit int64,
) (left, masked []string, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, nil, err
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, nil, err
	}
	zipped, _ := gzip.NewWriterLevel(file, gzip.BestSpeed) // the level is valid
	out := tar.NewWriter(zipped)
	err = c.WalkData(ctx, node, func(h *tar.Header, in io.Reader) error {
		// Many logs are allocated ahead, and shrink to almost nothing. So only what is written counts.
		written, err := file.Seek(0, io.SeekCurrent)
		if err != nil {
			return err
		}
		if written+h.Size > limit {
			left = append(left, h.Name)
			return nil
		}
		h.Uname, h.Gname = "", ""
		hadSecret, err := secrets.Archive(out, h, in)
		if hadSecret {
			masked = append(masked, h.Name)
		}
		return errors.Join(err, zipped.Flush())
	})
	return left, masked, errors.Join(err, out.Close(), zipped.Close(), file.Close())
}
