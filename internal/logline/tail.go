package logline

import (
	"bufio"
	"io"
	"iter"
	"os"
)

// Tail reads the lines that are added to a log.
type Tail struct {
	file   *os.File
	next   int64 // where the unread part begins
	inLine bool  // the unread part begins with the rest of a line, which does not count
	reader *bufio.Reader
}

// longestLine is where a line is cut, in bytes.
const longestLine = 64 << 10

// Follow opens a log. Only lines that begin from now on count.
func Follow(path string) (*Tail, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	t := &Tail{file: file, reader: bufio.NewReaderSize(nil, longestLine)}
	t.next = t.size()
	var last [1]byte
	n, _ := file.ReadAt(last[:], t.next-1) // an empty log has none
	t.inLine = n == 1 && last[0] != '\n'
	return t, nil
}

func (t *Tail) size() int64 {
	info, err := t.file.Stat()
	if err != nil {
		return t.next
	}
	return info.Size()
}

// Lines returns the unread lines that are complete at the time of the call, each as Clean does.
func (t *Tail) Lines() iter.Seq[string] {
	end := t.size()
	return func(yield func(string) bool) {
		t.reader.Reset(io.NewSectionReader(t.file, t.next, end-t.next))
		for {
			line, err := t.reader.ReadSlice('\n')
			if err != nil && err != bufio.ErrBufferFull {
				return
			}
			rest := t.inLine
			t.next, t.inLine = t.next+int64(len(line)), err != nil
			if !rest && !yield(Clean(string(line))) {
				return
			}
		}
	}
}

// Close closes the log.
func (t *Tail) Close() { t.file.Close() }
