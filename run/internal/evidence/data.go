// Package evidence records what a run tested, and keeps the nodes' data after an anomaly.
package evidence

import (
	"archive/tar"
	"bufio"
	"cmp"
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
	a := &archive{file: file, limit: limit, buffer: bufio.NewWriter(nil)}
	a.zipped.out = a.buffer
	a.zipped.member, _ = gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	// Many logs are allocated ahead, and shrink to almost nothing. So a file may be several times as
	// large as the room that is left, until one has not fitted.
	shrinks := int64(8)
	err = c.WalkData(ctx, node, func(h *tar.Header, in io.Reader) error {
		hadSecret, err := false, errNoRoom
		if h.Size/shrinks <= limit-a.size {
			h.Uname, h.Gname = "", ""
			err = a.add(func(out *tar.Writer) (err error) {
				hadSecret, err = secrets.Archive(out, h, skipHole(in, h.Size))
				return cmp.Or(err, out.Flush())
			})
			if err != nil {
				shrinks = 1
			}
		}
		if errors.Is(err, errNoRoom) {
			left = append(left, h.Name)
			return nil
		}
		if hadSecret {
			masked = append(masked, h.Name)
		}
		return err
	})
	a.limit = a.size + endSize
	return left, masked, errors.Join(err, a.add((*tar.Writer).Close), file.Truncate(a.size), file.Close())
}

// endSize is the size of the blocks that end a tar archive.
const endSize = 1024

var errNoRoom = errors.New("the archive is full")

// archive is a tar.gz whose entries share no gzip member, so it can drop one that is half written.
type archive struct {
	file        *os.File
	size, limit int64
	buffer      *bufio.Writer
	zipped      zipper
}

// add appends an entry, or nothing if there is an error.
func (a *archive) add(write func(*tar.Writer) error) error {
	before := a.size
	a.buffer.Reset(a)
	err := cmp.Or(write(tar.NewWriter(&a.zipped)), a.zipped.endMember(), a.buffer.Flush())
	if err != nil {
		a.size = before
	}
	return err
}

// Write takes the compressed bytes.
func (a *archive) Write(p []byte) (int, error) {
	if a.size+int64(len(p)) > a.limit {
		return 0, errNoRoom
	}
	n, err := a.file.WriteAt(p, a.size)
	a.size += int64(n)
	return n, err
}
