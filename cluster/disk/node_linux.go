package disk

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"schism/cluster"
)

// node is a file or directory. Its methods change the live copy as a LoopbackNode does, and note
// the change for the saved copy.
type node struct {
	*fusefs.LoopbackNode
	disk *Disk
}

// WrapChild makes a node of each file that is looked up or created in a directory.
func (n *node) WrapChild(_ context.Context, child fusefs.InodeEmbedder) fusefs.InodeEmbedder {
	return &node{child.(*fusefs.LoopbackNode), n.disk}
}

// within returns the path of a file in this directory, relative to the root of the disk.
func (n *node) within(name string) string { return filepath.Join(n.Path(nil), name) }

// made returns the creation of child, or nil if there is none. The child may have the inode of a
// removed file, and must not inherit its edits.
func (n *node) made(child *fusefs.Inode, name string, about fuse.Attr, target string) change {
	if child == nil {
		return nil
	}
	delete(n.disk.dirty, child.StableAttr().Ino)
	return made(n.within(name), about, target)
}

// Create implements fs.NodeCreater.
func (n *node) Create(
	ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut,
) (child *fusefs.Inode, f fusefs.FileHandle, fuseFlags uint32, errno syscall.Errno) {
	errno = n.create(ctx, name, func() (change, syscall.Errno) {
		child, f, fuseFlags, errno = n.LoopbackNode.Create(ctx, name, flags&^emulated, mode, out)
		if errno == 0 {
			f = &file{f.(*fusefs.LoopbackFile), child.Operations().(*node)}
		}
		return n.made(child, name, out.Attr, ""), errno
	})
	return child, f, fuseFlags, errno
}

// Mkdir implements fs.NodeMkdirer.
func (n *node) Mkdir(
	ctx context.Context, name string, mode uint32, out *fuse.EntryOut,
) (child *fusefs.Inode, errno syscall.Errno) {
	errno = n.create(ctx, name, func() (change, syscall.Errno) {
		child, errno = n.LoopbackNode.Mkdir(ctx, name, mode, out)
		return n.made(child, name, out.Attr, ""), errno
	})
	return child, errno
}

func (n *node) create(ctx context.Context, name string, do func() (change, syscall.Errno)) syscall.Errno {
	return n.disk.call(ctx, cluster.CallCreate, n.within(name), "", func() syscall.Errno {
		return n.disk.change(space, do)
	})
}

// Mknod implements fs.NodeMknoder.
func (n *node) Mknod(
	ctx context.Context, name string, mode, device uint32, out *fuse.EntryOut,
) (child *fusefs.Inode, errno syscall.Errno) {
	errno = n.disk.change(space, func() (change, syscall.Errno) {
		child, errno = n.LoopbackNode.Mknod(ctx, name, mode, device, out)
		return n.made(child, name, out.Attr, ""), errno
	})
	return child, errno
}

// Symlink implements fs.NodeSymlinker.
func (n *node) Symlink(
	ctx context.Context, target, name string, out *fuse.EntryOut,
) (child *fusefs.Inode, errno syscall.Errno) {
	errno = n.disk.change(space, func() (change, syscall.Errno) {
		child, errno = n.LoopbackNode.Symlink(ctx, target, name, out)
		return n.made(child, name, out.Attr, target), errno
	})
	return child, errno
}

// Link implements fs.NodeLinker.
func (n *node) Link(
	ctx context.Context, target fusefs.InodeEmbedder, name string, out *fuse.EntryOut,
) (child *fusefs.Inode, errno syscall.Errno) {
	errno = n.disk.change(space, func() (change, syscall.Errno) {
		from, to := target.EmbeddedInode().Path(nil), n.within(name)
		child, errno = n.LoopbackNode.Link(ctx, target, name, out)
		return func(root string) error { return os.Link(filepath.Join(root, from), filepath.Join(root, to)) }, errno
	})
	return child, errno
}

// Unlink implements fs.NodeUnlinker.
func (n *node) Unlink(ctx context.Context, name string) syscall.Errno {
	return n.remove(ctx, name, n.LoopbackNode.Unlink)
}

// Rmdir implements fs.NodeRmdirer.
func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno {
	return n.remove(ctx, name, n.LoopbackNode.Rmdir)
}

func (n *node) remove(ctx context.Context, name string, do func(context.Context, string) syscall.Errno) syscall.Errno {
	return n.disk.call(ctx, cluster.CallUnlink, n.within(name), "", func() syscall.Errno {
		return n.disk.change(0, func() (change, syscall.Errno) { return removed(n.within(name)), do(ctx, name) })
	})
}

// Rename implements fs.NodeRenamer.
func (n *node) Rename(
	ctx context.Context, name string, folder fusefs.InodeEmbedder, newName string, flags uint32,
) syscall.Errno {
	return n.disk.call(ctx, cluster.CallRename, n.within(name), folder.(*node).within(newName), func() syscall.Errno {
		return n.rename(ctx, name, folder, newName, flags)
	})
}

func (n *node) rename(
	ctx context.Context, name string, folder fusefs.InodeEmbedder, newName string, flags uint32,
) syscall.Errno {
	return n.disk.change(0, func() (change, syscall.Errno) {
		from, to := n.within(name), folder.(*node).within(newName)
		return func(root string) error {
			return unix.Renameat2(unix.AT_FDCWD, filepath.Join(root, from), unix.AT_FDCWD, filepath.Join(root, to), uint(flags))
		}, n.LoopbackNode.Rename(ctx, name, folder, newName, flags)
	})
}

// Setattr implements fs.NodeSetattrer. It also truncates files.
func (n *node) Setattr(
	ctx context.Context, f fusefs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut,
) syscall.Errno {
	set := func() syscall.Errno { return n.setattr(ctx, f, in, out) }
	if _, resizes := in.GetSize(); resizes {
		return n.disk.call(ctx, cluster.CallTruncate, n.Path(nil), "", set)
	}
	return set()
}

func (n *node) setattr(
	ctx context.Context, f fusefs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut,
) syscall.Errno {
	return n.disk.change(0, func() (change, syscall.Errno) {
		if f, ok := f.(*file); ok {
			if errno := f.LoopbackFile.Setattr(ctx, in, out); errno != 0 {
				return nil, errno
			}
		} else if errno := n.LoopbackNode.Setattr(ctx, nil, in, out); errno != 0 {
			return nil, errno
		}
		attributes := uint32(fuse.FATTR_MODE | fuse.FATTR_UID | fuse.FATTR_GID)
		if size, resized := in.GetSize(); resized {
			e := n.disk.edit(n)
			e.shortest, e.journaled = min(e.shortest, int64(size)), true
			e.resize(size)
		} else {
			attributes |= fuse.FATTR_MTIME // otherwise the time is saved with the content
		}
		path := n.where(f)
		if in.Valid&attributes == 0 || path == "" {
			return nil, 0
		}
		return attributed(path, out.Attr), 0
	})
}

// where returns the path of the file, relative to the root of the disk. It is "" if the file is
// open but has no name any more.
func (n *node) where(f fusefs.FileHandle) string {
	if f, ok := f.(*file); ok {
		// During a rename, only the kernel knows the name.
		fd, _ := f.LoopbackFile.PassthroughFd()
		path, err := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", fd))
		if path, ok := strings.CutPrefix(path, n.disk.live); err == nil && ok && !strings.HasSuffix(path, " (deleted)") {
			return path
		}
		var about fuse.AttrOut
		if f.Getattr(context.Background(), &about) != 0 || about.Nlink == 0 {
			return ""
		}
		return nameOf(n.disk.live, about.Ino) // a hard link is left
	}
	if _, parent := n.Parent(); parent == nil && !n.IsRoot() {
		return ""
	}
	return n.Path(nil)
}

// nameOf searches root for a name of the inode. It returns "" if there is none.
func nameOf(root string, ino uint64) (name string) {
	_ = filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err != nil || fuse.ToAttr(info).Ino != ino {
			return nil
		}
		name = path[len(root):]
		return fs.SkipAll
	})
	return name
}

// emulated are the flags of open that the kernel and the disk deal with, so the live copy does not
// get them. The kernel truncates with Setattr, and calls Fsync after a synchronous write. A program
// may switch O_DIRECT off later, which the live copy would not notice.
const emulated = syscall.O_TRUNC | syscall.O_SYNC | syscall.O_DSYNC | syscall.O_DIRECT

// Open implements fs.NodeOpener. The kernel must keep its cache: if it dropped a page during a
// write, a read could fill that with the old data for good. A broken disk takes no writes, and its
// reads must fail.
func (n *node) Open(ctx context.Context, flags uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	f, fuseFlags, errno := n.LoopbackNode.Open(ctx, flags&^emulated)
	if errno != 0 {
		return nil, 0, errno
	}
	if !n.disk.fault.Load().Broken {
		fuseFlags |= fuse.FOPEN_KEEP_CACHE
	}
	return &file{f.(*fusefs.LoopbackFile), n}, fuseFlags, 0
}

// Tmpfile implements fs.NodeTmpfiler: such a file could get a name later, which is not noted.
func (n *node) Tmpfile(
	context.Context, uint32, uint32, *fuse.EntryOut,
) (*fusefs.Inode, fusefs.FileHandle, uint32, syscall.Errno) {
	return nil, nil, 0, syscall.EOPNOTSUPP
}

// Fsync implements fs.NodeFsyncer, for files and directories.
func (n *node) Fsync(ctx context.Context, f fusefs.FileHandle, _ uint32) syscall.Errno {
	return n.disk.sync(ctx, n, f)
}

// OpendirHandle implements fs.NodeOpendirHandler. It hides the handle's Fsyncdir, which go-fuse
// would call instead of Fsync.
func (n *node) OpendirHandle(ctx context.Context, flags uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	f, fuseFlags, errno := n.LoopbackNode.OpendirHandle(ctx, flags)
	if errno != 0 {
		return nil, 0, errno
	}
	return struct{ listing }{f.(listing)}, fuseFlags, 0
}

// listing is an open directory.
type listing interface {
	fusefs.FileReaddirenter
	fusefs.FileSeekdirer
	fusefs.FileReleasedirer
}
