package kubernetes

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path"
	"slices"
	"syscall"

	"schism/internal/untar"
)

// Pack writes the directory of the run as a tar archive.
func Pack(out io.Writer) error { return PackWithout(out, nil) }

// PackWithout is Pack without the names at the top of the directory that match a pattern.
func PackWithout(out io.Writer, patterns []string) error {
	signal.Ignore(syscall.SIGPIPE)
	packed := tar.NewWriter(out)
	return errors.Join(packed.AddFS(sifted{os.DirFS(runFolder), patterns}), packed.Close())
}

// sifted lacks the names at its top that match a pattern, and all links.
type sifted struct {
	fs.FS
	patterns []string
}

func (s sifted) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(s.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return !e.IsDir() && !e.Type().IsRegular() || slices.ContainsFunc(s.patterns, func(pattern string) bool {
			matches, _ := path.Match(pattern, path.Join(name, e.Name())) // a wrong pattern matches nothing
			return matches
		})
	}), err
}

// Unpack writes the files of a tar archive into a directory.
func Unpack(packed io.Reader, dir string) error { return untar.Into(dir, packed) }
