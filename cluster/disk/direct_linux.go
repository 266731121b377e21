package disk

import (
	"context"
	"math"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
)

// directWrites marks the writes that bypass the page cache. A program can switch O_DIRECT on after
// it has opened a file, so only the flags of each write show it. go-fuse passes the caller of a
// write on to the file, but not the flags, so the mark is a group ID that no process has.
type directWrites struct{ fuse.RawFileSystem }

const directGroup = math.MaxUint32 - 1

// Writev implements fuse.RawFileSystem. go-fuse calls it for every write.
func (fs directWrites) Writev(cancel <-chan struct{}, in *fuse.WriteIn, data [][]byte) (uint32, fuse.Status) {
	if in.Flags&syscall.O_DIRECT != 0 {
		in.Gid = directGroup
	}
	return fs.RawFileSystem.Writev(cancel, in, data)
}

func isDirect(ctx context.Context) bool {
	caller, _ := fuse.FromContext(ctx)
	return caller != nil && caller.Gid == directGroup
}
