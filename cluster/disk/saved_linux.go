package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// chunkSize is the unit in which the disk notes what was written.
const chunkSize = 16 << 10

// edits are the changes of a file's content since its last fsync. A file that only grew has no
// chunks, so a huge sparse file costs nothing.
type edits struct {
	chunks   map[uint64]struct{} // the parts that were written, by their number
	shortest int64               // the least size that the file was cut to
	direct   bool                // a write has bypassed the page cache

	resized bool                // by a truncate or an fallocate
	size    int64               // after the last of these
	early   map[uint64]struct{} // the chunks that were written before it

	journaled bool // one of these has changed the file, and the next fsync of any file saves that
}

// change repeats a change of names or attributes in the copy of the disk at root.
type change func(root string) error

// change executes do, which changes the live copy, and notes the change that it returns.
func (d *Disk) change(needs need, do func() (change, syscall.Errno)) syscall.Errno {
	if errno := d.refuses(needs); errno != 0 {
		return errno
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	c, errno := do()
	if errno == 0 && c != nil {
		d.changes = append(d.changes, c)
	}
	return errno
}

// edit notes that the content of a file has changed, and returns its edits.
func (d *Disk) edit(n *node) *edits {
	ino := n.StableAttr().Ino
	if d.dirty[ino] == nil {
		d.dirty[ino] = &edits{chunks: map[uint64]struct{}{}, shortest: math.MaxInt64}
	}
	return d.dirty[ino]
}

// mark notes that a part of the file was written.
func (e *edits) mark(from, to uint64) {
	for i := from / chunkSize; from < to && i*chunkSize < to; i++ {
		e.chunks[i] = struct{}{}
	}
}

// save makes the content of a file survive, and all changes of names and sizes so far. If this
// fails, the saved copy is wrong, and the next power loss returns the error.
func (d *Disk) save(n *node, f fusefs.FileHandle) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.saveChanges()
	ino := n.StableAttr().Ino
	dirty := d.dirty[ino]
	delete(d.dirty, ino)
	d.saveSizes()
	if dirty != nil {
		d.savePart(ino, func() string { return n.where(f) }, dirty, chunksUpTo(dirty.chunks, math.MaxInt64))
	}
}

// saveSizes saves each truncate and fallocate, with the earlier writes to its file. ext4 and XFS
// have sizes in the same journal as names, so any fsync saves both. The names must be saved
// already.
func (d *Disk) saveSizes() {
	for ino, e := range d.dirty {
		if !e.journaled {
			continue
		}
		d.savePart(ino, func() string { return nameOf(d.live, ino) }, e, chunksUpTo(e.early, e.size))
		e.journaled, e.shortest = false, math.MaxInt64
		if len(e.chunks) == 0 {
			delete(d.dirty, ino)
		}
	}
}

// savePart does nothing for a file that has no path any more.
func (d *Disk) savePart(ino uint64, path func() string, e *edits, p part) {
	t, err := d.twinOf(ino, path)
	if t != nil {
		err = t.copyPart(e, p)
	}
	if err != nil {
		d.broken = errors.Join(d.broken, fmt.Errorf("fsync of %s: %w", path(), err))
	}
}

func (d *Disk) saveChanges() {
	if len(d.changes) > 0 { // a file may get another name, or none
		d.closeSynced()
	}
	for _, c := range d.changes {
		d.broken = errors.Join(d.broken, c(d.saved))
	}
	d.changes = nil
}

// part is some of the content of a file.
type part struct {
	offsets []int64
	unit    int   // how many bytes begin at each offset
	size    int64 // where the file ends at the latest
}

func chunksUpTo(chunks map[uint64]struct{}, size int64) part {
	all := part{unit: chunkSize, size: size}
	for i := range chunks {
		all.offsets = append(all.offsets, int64(i)*chunkSize)
	}
	return all
}

// made is the creation of an empty file, a directory, or a symbolic link if it has a target.
func made(path string, about fuse.Attr, target string) change {
	return func(root string) (err error) {
		file := filepath.Join(root, path)
		if target != "" {
			err = os.Symlink(target, file)
		} else if about.Mode&syscall.S_IFMT == syscall.S_IFDIR {
			err = os.Mkdir(file, 0o700)
		} else {
			err = syscall.Mknod(file, about.Mode, int(about.Rdev))
		}
		if err != nil {
			return err
		}
		return attributed(path, about)(root)
	}
}

// attributed is a change of the owner, the permissions or the times.
func attributed(path string, about fuse.Attr) change {
	return func(root string) error {
		return setAttributes(filepath.Join(root, path), about)
	}
}

func removed(path string) change {
	return func(root string) error { return os.Remove(filepath.Join(root, path)) }
}

// setAttributes sets the owner before the permissions, because it removes some of these.
func setAttributes(path string, about fuse.Attr) error {
	err := os.Lchown(path, int(about.Uid), int(about.Gid))
	if err == nil && !about.IsSymlink() {
		err = syscall.Chmod(path, about.Mode&^syscall.S_IFMT)
	}
	if err != nil {
		return err
	}
	times := []unix.Timespec{
		unix.NsecToTimespec(about.AccessTime().UnixNano()), unix.NsecToTimespec(about.ModTime().UnixNano()),
	}
	return unix.UtimesNanoAt(unix.AT_FDCWD, path, times, unix.AT_SYMLINK_NOFOLLOW)
}

// replace makes the directory to an exact copy of from.
func replace(to, from string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	linked := map[uint64]string{} // copies of files with several names, by inode
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		about := info.Sys().(*syscall.Stat_t)
		file := filepath.Join(to, path[len(from):])
		if first := linked[about.Ino]; first != "" {
			return os.Link(first, file)
		}
		if about.Nlink > 1 && !entry.IsDir() {
			linked[about.Ino] = file
		}
		switch {
		case entry.IsDir():
			err = os.Mkdir(file, 0o700)
		case info.Mode()&fs.ModeSymlink != 0:
			var target string
			if target, err = os.Readlink(path); err == nil {
				err = os.Symlink(target, file)
			}
		case info.Mode().IsRegular():
			err = copyFile(file, path, info.Size())
		default:
			err = syscall.Mknod(file, about.Mode, int(about.Rdev))
		}
		if err != nil {
			return err
		}
		return errors.Join(copyXattrs(file, path), setAttributes(file, *fuse.ToAttr(info)))
	})
}

// copyFile keeps the holes of a sparse file.
func copyFile(to, from string, size int64) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(copyData(out, in), out.Truncate(size), out.Close())
}

func copyData(out, in *os.File) error {
	for end := int64(0); ; {
		start, err := in.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) { // only a hole follows
			return nil
		}
		if err == nil {
			end, err = in.Seek(start, unix.SEEK_HOLE)
		}
		if err == nil {
			_, err = in.Seek(start, io.SeekStart)
		}
		if err == nil {
			_, err = out.Seek(start, io.SeekStart)
		}
		if err == nil {
			_, err = io.CopyN(out, in, end-start) // the kernel copies it
		}
		if err != nil {
			return err
		}
	}
}
