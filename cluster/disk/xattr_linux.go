package disk

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"golang.org/x/sys/unix"
)

// isDataXattr reports whether an extended attribute is only data for programs. The disk has no
// others: access lists and capabilities would have to change what the kernel allows.
func isDataXattr(name string) bool {
	return strings.HasPrefix(name, "user.") || strings.HasPrefix(name, "trusted.")
}

// Getxattr implements fs.NodeGetxattrer.
func (n *node) Getxattr(ctx context.Context, name string, value []byte) (uint32, syscall.Errno) {
	if !isDataXattr(name) {
		return 0, syscall.EOPNOTSUPP
	}
	return n.LoopbackNode.Getxattr(ctx, name, value)
}

// Setxattr implements fs.NodeSetxattrer.
func (n *node) Setxattr(_ context.Context, name string, value []byte, flags uint32) syscall.Errno {
	value = bytes.Clone(value) // go-fuse uses its buffer again
	return n.changeXattr(name, func(file string) error { return unix.Lsetxattr(file, name, value, int(flags)) })
}

// Removexattr implements fs.NodeRemovexattrer.
func (n *node) Removexattr(_ context.Context, name string) syscall.Errno {
	return n.changeXattr(name, func(file string) error { return unix.Lremovexattr(file, name) })
}

// changeXattr executes do on the live file, and later on the saved one. ext4 and XFS have extended
// attributes in the same journal as names.
func (n *node) changeXattr(name string, do func(file string) error) syscall.Errno {
	if !isDataXattr(name) {
		return syscall.EOPNOTSUPP
	}
	return n.disk.change(0, func() (change, syscall.Errno) {
		path := n.Path(nil)
		in := func(root string) error { return do(filepath.Join(root, path)) }
		return in, fusefs.ToErrno(in(n.disk.live))
	})
}

// copyXattrs needs a file to that is still writable.
func copyXattrs(to, from string) error {
	const largest = 64 << 10 // for a value, and for the list of names
	size, err := unix.Llistxattr(from, nil)
	if errors.Is(err, unix.EOPNOTSUPP) || err == nil && size == 0 {
		return nil
	}
	buffer := make([]byte, largest)
	if size, err = unix.Llistxattr(from, buffer); err != nil {
		return fmt.Errorf("list the extended attributes of %s: %w", from, err)
	}
	for name := range strings.SplitSeq(string(buffer[:size]), "\x00") {
		if !isDataXattr(name) {
			continue
		}
		if size, err = unix.Lgetxattr(from, name, buffer); err == nil {
			err = unix.Lsetxattr(to, name, buffer[:size], 0)
		}
		if err != nil {
			return fmt.Errorf("copy the attribute %s of %s: %w", name, from, err)
		}
	}
	return nil
}
