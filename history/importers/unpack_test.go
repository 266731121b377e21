package importers

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func pack(t testing.TB, text []byte) []byte {
	t.Helper()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

// Every format may be compressed, begin with a byte order mark, or both.
func TestUnpack(t *testing.T) {
	files, err := filepath.Glob("testdata/*-valid.*[^t]")
	if err != nil || len(files) < 3 {
		t.Fatalf("found %v: %v", files, err)
	}
	for _, file := range append(files, "testdata/kv-valid.txt", "../../docs/format/valid.jsonl") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		m := model(t, "cas-register")
		if strings.Contains(file, "append") {
			m = model(t, "append")
		}
		want, err := Read(bytes.NewReader(text), "", m)
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		marked := append([]byte("\ufeff"), text...)
		for name, wrapped := range map[string][]byte{"marked": marked, "packed": pack(t, text), "both": pack(t, marked)} {
			got, err := Read(bytes.NewReader(wrapped), "", m)
			if err != nil || transcript(got) != transcript(want) {
				t.Errorf("%s, %s: read differently: %v", file, name, err)
			}
		}
		packed := pack(t, text)
		for _, cut := range []int{5, len(packed) / 2, len(packed) - 1} {
			if got, err := Read(bytes.NewReader(packed[:cut]), want.Format, m); err == nil ||
				!strings.Contains(err.Error(), "unpack: unexpected EOF") {
				t.Errorf("%s, cut after %d bytes of %d: %+v, error %v", file, cut, len(packed), got, err)
			}
		}
	}
	for text, want := range map[string]string{"\xff\xfe{\x00": "UTF-16", "\xfe\xff\x00{": "UTF-16",
		"\x1f\x8bno": "unpack: ", "\ufeff": "the file is empty", "": "the file is empty"} {
		if _, err := Read(strings.NewReader(text), "", model(t, "register")); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %s", text, err, want)
		}
	}
}

// A small file that unpacks to a huge one is rejected before it fills the memory.
func TestUnpack_Bomb(t *testing.T) {
	const limit = 1000
	zeros := func(n int) []byte { return pack(t, make([]byte, n)) }
	for name, c := range map[string]struct {
		packed  []byte
		refused bool
	}{
		"at the limit":      {zeros(limit), false},
		"one more":          {zeros(limit + 1), true},
		"a small last part": {append(zeros(1<<20), zeros(1)...), true},
	} {
		for _, in := range []io.Reader{bytes.NewReader(c.packed), bytes.NewBuffer(c.packed)} { // a file and a pipe
			text, err := unpack(in, limit)
			if c.refused {
				if err == nil || !strings.Contains(err.Error(), "larger than the limit") {
					t.Errorf("%s, %T: error %v", name, in, err)
				}
			} else if err != nil {
				t.Errorf("%s, %T: %v", name, in, err)
			} else if got, err := io.ReadAll(text); len(got) != limit || err != nil {
				t.Errorf("%s, %T: read %d bytes, error %v", name, in, len(got), err)
			}
		}
	}
}

// A plain file that is too large is rejected by its size, before it is read.
func TestRead_TooLarge(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "history.txt"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteAt([]byte("0\t:invoke\t:read\tnil\n"), 0); err != nil {
		t.Fatal(err)
	}
	if err := file.Truncate(maxText + 1); err != nil { // takes no space
		t.Fatal(err)
	}
	_, err = Read(file, "", model(t, "register"))
	if read, _ := file.Seek(0, io.SeekCurrent); err == nil || read > headSize {
		t.Errorf("read %d bytes, error %v", read, err)
	}
}
