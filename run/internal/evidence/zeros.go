package evidence

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// Many systems allocate 64 MB or more for a log that has a few kB. Reading and compressing all
// those zeros would take longer than checking the run.

// skipHole returns the same content as in. If that is a file which ends with a hole, the zeros do
// not come from the kernel, which would fill its cache with them.
func skipHole(in io.Reader, size int64) io.Reader {
	file, ok := in.(*os.File)
	if !ok {
		return in
	}
	var end int64
	for end < size {
		start, err := file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) { // no data follow
			break
		}
		if err == nil {
			end, err = file.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil { // the file system knows no holes
			end = size
		}
	}
	return io.MultiReader(io.NewSectionReader(file, 0, end), io.LimitReader(zeroReader{}, size-end))
}

type zeroReader struct{}

func (zeroReader) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

var zeroBlock [256 << 10]byte

// zeroMember returns zeroBlock as a gzip member.
var zeroMember = sync.OnceValue(func() []byte {
	var member bytes.Buffer // it returns no errors
	zipped := gzip.NewWriter(&member)
	_, _ = zipped.Write(zeroBlock[:])
	_ = zipped.Close()
	return member.Bytes()
})

// zipper writes gzip members, and takes a ready one for each block of zeros.
type zipper struct {
	out    io.Writer
	member *gzip.Writer
	open   bool // member has data
}

func (z *zipper) Write(p []byte) (n int, err error) {
	for ; err == nil && bytes.HasPrefix(p[n:], zeroBlock[:]); n += len(zeroBlock) {
		if err = z.endMember(); err == nil {
			_, err = z.out.Write(zeroMember())
		}
	}
	if err != nil || n == len(p) {
		return n, err
	}
	if !z.open {
		z.member.Reset(z.out)
		z.open = true
	}
	rest, err := z.member.Write(p[n:])
	return n + rest, err
}

func (z *zipper) endMember() error {
	if !z.open {
		return nil
	}
	z.open = false
	return z.member.Close()
}
