package disk

import (
	"context"
	"slices"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"schism/cluster"
)

// file is an open file.
type file struct {
	*fusefs.LoopbackFile
	node *node
}

// PassthroughFd hides the one of LoopbackFile, with which the kernel would write past the disk.
func (f *file) PassthroughFd() (int, bool) { return 0, false }

// Read implements fs.FileReader.
func (f *file) Read(ctx context.Context, buffer []byte, offset int64) (fuse.ReadResult, syscall.Errno) {
	if errno := f.node.disk.refuses(0); errno != 0 {
		return nil, errno
	}
	return f.LoopbackFile.Read(ctx, buffer, offset)
}

// Write implements fs.FileWriter.
func (f *file) Write(ctx context.Context, data []byte, offset int64) (written uint32, errno syscall.Errno) {
	write := func() syscall.Errno {
		return f.write(ctx, uint64(offset), len(data), true, func() (errno syscall.Errno) {
			written, errno = f.LoopbackFile.Write(ctx, data, offset)
			return errno
		})
	}
	d := f.node.disk
	spared := d.calls.spared(offset)
	if isWriteback(ctx) || spared >= len(data) {
		errno = write()
	} else if errno = d.call(ctx, cluster.CallWrite, f.node.Path(nil), "", write); errno == syscall.EIO && spared > 0 {
		data = data[:spared]
		errno = write()
	}
	return written, errno
}

// Writev hides the one of LoopbackFile, which would write past the disk.
func (f *file) Writev(ctx context.Context, data [][]byte, offset int64) (uint32, syscall.Errno) {
	if len(data) == 1 {
		return f.Write(ctx, data[0], offset)
	}
	return f.Write(ctx, slices.Concat(data...), offset)
}

// Allocate implements fs.FileAllocater.
func (f *file) Allocate(ctx context.Context, offset, size uint64, mode uint32) syscall.Errno {
	zeroes := mode&(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_ZERO_RANGE) != 0
	var before, now fuse.AttrOut
	if errno := f.Getattr(ctx, &before); errno != 0 {
		return errno
	}
	errno := f.write(ctx, offset, int(size), zeroes, func() syscall.Errno {
		return f.LoopbackFile.Allocate(ctx, offset, size, mode)
	})
	if d := f.node.disk; errno == 0 && f.Getattr(ctx, &now) == 0 {
		d.mu.Lock()
		defer d.mu.Unlock()
		e := d.edit(f.node)
		e.resize(now.Size)
		e.journaled = e.journaled || zeroes || now.Size != before.Size
	}
	return errno
}

// write executes do, which allocates a part of the file and may fill it. A full disk can change
// what is there.
func (f *file) write(ctx context.Context, offset uint64, size int, fills bool, do func() syscall.Errno) syscall.Errno {
	d, end := f.node.disk, offset+uint64(size)
	if errno := d.refuses(space); errno != 0 && !isWriteback(ctx) {
		var now fuse.AttrOut
		if errno != syscall.ENOSPC || f.Getattr(ctx, &now) != 0 || end > now.Size {
			return errno
		}
	}
	errno := do()
	if _, folder := f.node.Parent(); folder != nil && !folder.IsRoot() { // else it is one of the disk's own files
		d.used.Store(true)
	}
	// Not before the write: an fsync in between would forget it.
	d.mu.Lock()
	defer d.mu.Unlock()
	if e := d.edit(f.node); fills {
		e.mark(offset, end)
		e.direct = e.direct || isDirect(ctx)
	}
	return errno
}
