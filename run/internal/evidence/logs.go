package evidence

import (
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"schism/history"
	"schism/internal/logtime"
	"schism/internal/secrets"
)

// MaskLogs masks the secrets in the logs of a run that has ended. Nodes and services write these
// files themselves, so schism cannot mask a line earlier.
func MaskLogs(dir history.RunDir) error {
	if !secrets.Any() {
		return nil
	}
	var errs []error
	shifts := make(map[string]logtime.Shifts) // by path
	for _, top := range []string{"nodes", "services", "compose.log"} {
		_ = filepath.WalkDir(filepath.Join(string(dir), top), func(path string, e fs.DirEntry, err error) error {
			if err == nil && e.Type().IsRegular() {
				err = rewrite(path, func(out io.Writer, in io.Reader) (changed bool, err error) {
					shifts[path], err = logtime.Rewrite(out, in, secrets.Mask)
					return shifts[path] != nil, err
				})
			}
			errs = append(errs, err)
			return nil
		})
	}
	times := filepath.Join(string(dir), logtime.File)
	errs = append(errs, rewrite(times, func(out io.Writer, in io.Reader) (bool, error) {
		return true, logtime.Shift(out, in, func(node string) logtime.Shifts { return shifts[dir.NodeLog(node)] })
	}))
	return errors.Join(slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, fs.ErrNotExist) })...)
}

// rewrite gives a file the content that change writes. It stays the same file, because a node that
// is kept after the run still appends to it.
func rewrite(path string, change func(out io.Writer, in io.Reader) (changed bool, err error)) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	content, err := os.CreateTemp(filepath.Dir(path), ".masked-")
	if err != nil {
		return err
	}
	defer os.Remove(content.Name())
	defer content.Close()
	changed, err := change(content, file)
	if err != nil || !changed {
		return err
	}
	size, err := io.Copy(io.NewOffsetWriter(file, 0), io.NewSectionReader(content, 0, math.MaxInt64))
	return errors.Join(err, file.Truncate(size))
}
