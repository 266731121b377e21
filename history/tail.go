package history

import (
	"io"
	"os"
	"slices"
)

// Tail follows a history file that is still being written. It decodes each line only once.
type Tail struct {
	Path string

	reader *Reader // nil: nothing is read yet
	events *collector
	offset int64 // of the first byte that the reader has not got
}

// Load returns what the function Load would return now. Later calls do not change that history.
// After an error, the next call reads the file from its start.
func (t *Tail) Load() (*History, error) {
	if err := t.catchUp(); err != nil {
		*t = Tail{Path: t.Path}
		return nil, err
	}
	return t.events.history(slices.Clone(t.events.pair.Operations()))
}

func (t *Tail) catchUp() error {
	const block = 32 << 10 // most calls find few new lines
	file, err := os.Open(t.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Seek(t.offset, io.SeekStart); err != nil {
		return err
	}
	if t.reader == nil {
		if t.reader, err = newReader(file, block); err != nil {
			return err
		}
		t.events = newCollector(t.reader.Header)
	} else {
		t.reader.lines, t.reader.in.in, t.reader.in.err = lines{}, file, nil
	}
	if err := t.events.read(t.reader); err != nil {
		return err
	}
	t.offset, err = file.Seek(0, io.SeekCurrent)
	return err
}
