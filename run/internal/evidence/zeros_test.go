package evidence

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestZeros_KeepContent(t *testing.T) {
	const size = 2<<20 + 7
	for _, offsets := range [][]int64{{}, {0}, {0, 1<<20 + 1}, {size - 1}} {
		file, err := os.Create(filepath.Join(t.TempDir(), "log"))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		file.Truncate(size)
		want := make([]byte, size)
		for _, at := range offsets {
			want[at] = 'x'
			file.WriteAt([]byte("x"), at)
		}
		if got, err := io.ReadAll(skipHole(file, size)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("with data at %v, skipHole changes the file: %v", offsets, err)
		}

		var packed bytes.Buffer
		z := &zipper{out: &packed, member: gzip.NewWriter(nil)}
		for part := range slices.Chunk(want, len(zeroBlock)+100) {
			z.Write(part)
		}
		if err := z.endMember(); err != nil || !bytes.Contains(packed.Bytes(), zeroMember()) {
			t.Errorf("with data at %v, all zeros were compressed anew: %v", offsets, err)
		}
		unpacked, err := gzip.NewReader(&packed)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(unpacked); err != nil || !bytes.Equal(got, want) {
			t.Errorf("with data at %v, the zipper changes the file: %v", offsets, err)
		}
	}
}
