package disk

import (
	"context"
	"math"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
)

// markedWrites marks the writes whose kind only their flags show. go-fuse passes the caller of a
// write on to the file, but not the flags, so each mark is a group ID that no process has.
type markedWrites struct{ fuse.RawFileSystem }

const (
	directGroup = math.MaxUint32 - 1 - iota
	writebackGroup
)

// Writev implements fuse.RawFileSystem. go-fuse calls it for every write.
func (fs markedWrites) Writev(cancel <-chan struct{}, in *fuse.WriteIn, data [][]byte) (uint32, fuse.Status) {
	if in.WriteFlags&fuse.WRITE_CACHE != 0 {
		in.Gid = writebackGroup
	} else if in.Flags&syscall.O_DIRECT != 0 {
		in.Gid = directGroup
	}
	return fs.RawFileSystem.Writev(cancel, in, data)
}

// isDirect reports whether a write bypasses the page cache. A program can switch O_DIRECT on after
// it has opened a file.
func isDirect(ctx context.Context) bool { return hasMark(ctx, directGroup) }

// isWriteback reports whether the kernel writes a mapped page back, which is no call of a program.
// That never fails: the kernel would keep the error for the next fsync, even after the fault.
func isWriteback(ctx context.Context) bool { return hasMark(ctx, writebackGroup) }

func hasMark(ctx context.Context, group uint32) bool {
	caller, _ := fuse.FromContext(ctx)
	return caller != nil && caller.Gid == group
}
