package netagent

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"schism/cluster"
	"schism/cluster/disk"
)

// podDisk is a disk that the agent mounts in its own container, and from there over a folder of the
// node's container. The machine sees neither mount, so they end with the pods.
type podDisk struct {
	*disk.Disk
	mounts *os.File // the mount namespace of the node's container
	folder string
}

func (p Pod) mountDisk(req Request) (faultyDisk, error) {
	process, err := p.processOf(req.Into.Container)
	if err != nil {
		return nil, err
	}
	mounts, err := os.Open(filepath.Join(process, "ns", "mnt"))
	if err != nil {
		return nil, err
	}
	content, point := filepath.Join(DiskFolder, p.UID), filepath.Join(DiskFolder, p.UID, "mounted")
	if err := os.MkdirAll(point, 0o755); err != nil {
		return nil, err
	}
	d := &podDisk{mounts: mounts, folder: req.Into.Folder}
	if d.Disk, err = disk.Mount(content, point); err != nil {
		return nil, err
	}
	return d, errors.Join(os.Chmod(d.Data(), 0o777), d.attach()) // any user may write, as to an emptyDir
}

// Change takes the disk from the node meanwhile, because some changes mount it anew.
func (d *podDisk) Change(c cluster.DiskChange) (did string, err error) {
	if err := d.inside(func() error { return unix.Unmount(d.folder, unix.MNT_DETACH) }); err != nil {
		return "", fmt.Errorf("cannot unmount %s in the pod: %w", d.folder, err)
	}
	did, err = d.Disk.Change(c)
	return did, errors.Join(err, d.attach())
}

func (d *podDisk) attach() error {
	tree, err := unix.OpenTree(unix.AT_FDCWD, d.Data(), unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err == nil {
		defer unix.Close(tree)
		err = d.inside(func() error {
			return unix.MoveMount(tree, "", unix.AT_FDCWD, d.folder, unix.MOVE_MOUNT_F_EMPTY_PATH|unix.MOVE_MOUNT_T_SYMLINKS)
		})
	}
	if err != nil {
		return fmt.Errorf("cannot mount a disk at %s in the pod, which needs Linux 5.2 or newer: %w", d.folder, err)
	}
	return nil
}

// inside calls do on a thread that sees the files of the node's container.
func (d *podDisk) inside(do func() error) error {
	return disk.OnSpareThread(unix.CLONE_FS, func() error {
		if err := unix.Setns(int(d.mounts.Fd()), unix.CLONE_NEWNS); err != nil {
			return err
		}
		return do()
	})
}
