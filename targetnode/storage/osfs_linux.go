package storage

import (
	"os"
	"syscall"
)

func reserve(f *os.File, size int64) error {
	return syscall.Fallocate(int(f.Fd()), 0, 0, size)
}

// syncData uses fdatasync, which does not wait for the file's unused time stamps. A signal may
// interrupt it before anything was written, so it repeats the call after EINTR. Every other error
// is final, because the kernel may have dropped the dirty pages after a failed fsync.
func syncData(f *os.File) error {
	for {
		if err := syscall.Fdatasync(int(f.Fd())); err != syscall.EINTR {
			return os.NewSyscallError("fdatasync", err)
		}
	}
}

func syncDir(d *os.File) error { return d.Sync() }
