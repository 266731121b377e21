package process

import (
	"archive/tar"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"schism/cluster/disk"
)

// WalkData implements cluster.DataWalker.
func (c *running) WalkData(ctx context.Context, node string, each func(*tar.Header, io.Reader) error) error {
	n, err := c.open(node)
	if err != nil {
		return err
	}
	data := os.DirFS(n.view.Data)
	if n.disk != nil { // a process that waits for its own mount may never end
		data = os.DirFS(n.disk.Files())
	}
	return fs.WalkDir(data, ".", func(name string, e fs.DirEntry, err error) error {
		if err = errors.Join(err, ctx.Err()); err != nil || e.Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			return err // sockets and pipes hold no data
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		target, _ := fs.ReadLink(data, name) // only a link has one
		about, err := tar.FileInfoHeader(info, target)
		if err != nil {
			return err
		}
		if about.Name = name; !info.Mode().IsRegular() {
			return each(about, strings.NewReader(""))
		}
		file, err := data.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		return each(about, file)
	})
}

// DataFolders returns the folders with the data of all nodes below r.Temp, by the nodes' names.
// They can be read while the process that started the nodes is stopped.
func (r Runtime) DataFolders() map[string]string {
	folders := make(map[string]string)
	found, _ := fs.Glob(os.DirFS(r.temp()), homePrefix+"*/*") // the pattern is valid
	for _, name := range found {                              // a node comes before its disk
		path := filepath.Join(r.temp(), name)
		if node, isDisk := strings.CutSuffix(filepath.Base(name), diskSuffix); isDisk {
			folders[node] = disk.FilesOf(path)
		} else if !strings.Contains(node, ".") {
			folders[node] = path
		}
	}
	return folders
}
