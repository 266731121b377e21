package process

import (
	"io"
	"os"
)

// excerpt applies a function of package cluster to a log, starting at an offset. It returns "" if
// the log cannot be read.
func excerpt(path string, from int64, of func(log io.ReaderAt, from, to int64) string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return ""
	}
	return of(f, from, info.Size())
}
