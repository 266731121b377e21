package disk

import (
	"errors"
	"os"
	"path/filepath"
	"time"
)

// twin is both copies of one file, open. Most fsyncs are for the same few files, and opening those
// would cost more than saving their edits.
type twin struct {
	live, saved *os.File
	buffer      []byte
}

// twinOf returns nil for a file that has no path any more. The names must be saved already.
func (d *Disk) twinOf(ino uint64, path func() string) (*twin, error) {
	const most = 4
	if t := d.synced[ino]; t != nil {
		return t, nil
	}
	name := path()
	if name == "" {
		return nil, nil
	}
	if len(d.synced) == most {
		d.closeSynced()
	}
	live, err := os.Open(filepath.Join(d.live, name))
	if err != nil {
		return nil, err
	}
	saved, err := openToWrite(filepath.Join(d.saved, name))
	if err != nil {
		return nil, errors.Join(err, live.Close())
	}
	d.synced[ino] = &twin{live, saved, make([]byte, chunkSize)}
	return d.synced[ino], nil
}

// openToWrite also opens a read-only file, because a program may have opened it before it was one.
func openToWrite(path string) (f *os.File, err error) {
	if about, _ := os.Stat(path); about != nil && about.Mode()&0o200 == 0 {
		if err := os.Chmod(path, 0o600); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.Chmod(path, about.Mode())) }()
	}
	return os.OpenFile(path, os.O_WRONLY, 0)
}

func (d *Disk) closeSynced() {
	for _, t := range d.synced {
		d.broken = errors.Join(d.broken, t.live.Close(), t.saved.Close())
	}
	clear(d.synced)
}

// copyPart repeats some edits of the live copy in the saved one.
func (t *twin) copyPart(e *edits, p part) error {
	about, err := t.live.Stat()
	if err != nil {
		return err
	}
	if e.shortest < about.Size() {
		err = t.saved.Truncate(e.shortest)
	}
	size := min(p.size, about.Size())
	for _, at := range p.offsets {
		n, readErr := t.live.ReadAt(t.buffer[:max(0, min(int64(p.unit), size-at))], at)
		_, writeErr := t.saved.WriteAt(t.buffer[:n], at)
		err = errors.Join(err, readErr, writeErr)
	}
	if now, _ := t.saved.Stat(); now == nil || now.Size() != size {
		err = errors.Join(err, t.saved.Truncate(size))
	}
	return errors.Join(err, os.Chtimes(t.saved.Name(), time.Time{}, about.ModTime()))
}
