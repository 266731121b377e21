// Package disk is a directory that can lose power. Afterwards, everything is gone that its programs
// did not fsync.
//
// A Disk has two copies of all files. Programs see and change the copy "live", through FUSE. An
// fsync copies what has changed to the copy "saved". A power loss replaces live by saved.
//
// Like ext4 and XFS, a Disk keeps changes of names in order: an fsync of any file or directory
// saves all earlier ones. But it saves the content of a file only with an fsync of this file. The
// kernel turns fdatasync, msync and synchronous writes into an fsync.
//
// sync and syncfs do nothing. The kernel forwards them only to virtiofs and, since Linux 6.18, to
// FUSE on a block device. A dirty mapped page is no substitute: its writeback does not show who
// caused it, so any process of the machine could hide a loss.
package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"schism/cluster"
)

// asRoot means that this process can mount without help.
var asRoot = os.Getuid() == 0

// Disk is a mounted directory. This process serves it, so it must not start a command there with
// exec.Cmd.Dir: Go's runtime can stand still until the new process has executed its program, and
// that process first waits for the directory.
type Disk struct {
	live, saved string // the two copies
	kept        string // what Copy has kept
	point       string // where it is mounted
	server      *fuse.Server

	mu      sync.Mutex
	changes []change          // of names and attributes since the last fsync, oldest first
	dirty   map[uint64]*edits // contents since the last fsync, by inode
	synced  map[uint64]*twin  // files that stay open for their next fsync, by inode
	forgot  bool              // a failed fsync has dropped edits
	broken  error             // why saved is not what it should be

	calls    calls
	fault    atomic.Pointer[cluster.DiskFault]
	used     atomic.Bool // something was written to the data
	changing atomic.Bool // Change is at work, which the fault must not hinder
}

// errUnused means that a fault of the disk hits nothing.
var errUnused = errors.New("the node has written nothing to its disk; it keeps its data elsewhere, or only in memory")

// Available returns an error if this machine cannot mount such a disk.
func Available() error {
	device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("a disk that can lose power needs FUSE: %w", err)
	}
	device.Close()
	if asRoot {
		return nil
	}
	helper, err := exec.LookPath("fusermount3")
	if err != nil {
		return errors.New("a disk that can lose power needs fusermount3: install fuse3, or run schism as root")
	}
	about, err := os.Stat(helper)
	if err == nil && about.Mode()&os.ModeSetuid == 0 {
		err = fmt.Errorf("%s may not mount anything for other users: chmod u+s it, or run schism as root", helper)
	}
	return err
}

// These two files prove a power loss. They lie beside the data.
const (
	syncedFile   = "synced"
	unsyncedFile = "unsynced"
)

// Mount creates an empty disk and mounts it at point. The folder keeps its files.
func Mount(folder, point string) (*Disk, error) {
	folder, err := filepath.EvalSymlinks(folder)
	if err != nil {
		return nil, err
	}
	d := &Disk{live: filepath.Join(folder, "live"), saved: filepath.Join(folder, "saved"),
		kept: filepath.Join(folder, "kept"), point: point, synced: map[uint64]*twin{}}
	d.Fail(cluster.DiskFault{})
	err = os.MkdirAll(filepath.Join(d.live, "data"), 0o755)
	if err == nil {
		err = d.mount()
	}
	if err == nil {
		if err = errors.Join(apart(d.prepare), d.Save()); err != nil {
			err = errors.Join(err, d.Close())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot create a disk that can lose power: %w", err)
	}
	return d, nil
}

func (d *Disk) prepare() error {
	synced, err := os.Create(filepath.Join(d.point, syncedFile))
	if err != nil {
		return err
	}
	err = synced.Sync()
	return errors.Join(err, synced.Close())
}

// Data is the directory for programs.
func (d *Disk) Data() string { return filepath.Join(d.point, "data") }

// Files returns the folder that has the same files as Data, for reading them without the mount.
func (d *Disk) Files() string { return FilesOf(filepath.Dir(d.live)) }

// Save makes everything that is there now survive a power loss.
func (d *Disk) Save() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closeSynced()
	d.changes, d.dirty, d.forgot, d.broken = nil, map[uint64]*edits{}, false, nil
	return replace(d.saved, d.live)
}

func (d *Disk) mount() (err error) {
	root, err := fusefs.NewLoopbackRoot(d.live)
	if err != nil {
		return err
	}
	d.changes, d.dirty, d.forgot = nil, map[uint64]*edits{}, false
	unchanged := time.Hour // only this process changes the files
	if asRoot {
		// The kernel ends the mount when the last process with its connection is gone. A node that
		// had it, too, would wait for answers to its own requests for ever.
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
		defer keepFromChildren("/dev/fuse")
	}
	options := &fusefs.Options{
		MountOptions: fuse.MountOptions{
			AllowOther:        asRoot, // programs may run as any user
			Options:           []string{"default_permissions"},
			FsName:            "schism",
			Name:              "schism",
			DirectMountStrict: asRoot,                     // others need fusermount3
			Logger:            log.New(io.Discard, "", 0), // it would report each Close as an error

			ExplicitDataCacheControl: true, // see node.Open

			// Without this, the kernel asks for an extended attribute before every write.
			ExtraCapabilities: fuse.CAP_HANDLE_KILLPRIV_V2,
		},
		EntryTimeout: &unchanged, AttrTimeout: &unchanged, NegativeTimeout: &unchanged,
		NullPermissions: true,
	}
	files := markedWrites{fusefs.NewNodeFS(&node{root.(*fusefs.LoopbackNode), d}, options)}
	if d.server, err = fuse.NewServer(files, d.point, &options.MountOptions); err != nil {
		return err
	}
	go d.server.Serve()
	return d.server.WaitMount()
}

// Release unmounts a disk at point whose process died without Close. It does nothing if there is
// none.
func Release(point string) error {
	var about syscall.Statfs_t // the kernel keeps no answer to this question
	if err := syscall.Statfs(point, &about); !errors.Is(err, syscall.ENOTCONN) {
		return nil
	}
	if asRoot {
		return syscall.Unmount(point, unix.MNT_DETACH)
	}
	if said, err := exec.Command("fusermount3", "-u", "-z", point).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, said)
	}
	return nil
}

// keepFromChildren sets close-on-exec for all open files of this name.
func keepFromChildren(name string) {
	const open = "/proc/self/fd"
	entries, _ := os.ReadDir(open)
	for _, e := range entries {
		fd, _ := strconv.Atoi(e.Name())
		if flags, _ := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); flags&unix.FD_CLOEXEC != 0 {
			continue
		}
		if is, _ := os.Readlink(filepath.Join(open, e.Name())); is == name {
			syscall.CloseOnExec(fd)
		}
	}
}

// Close unmounts the disk. It returns an error if a program still uses it.
func (d *Disk) Close() error {
	defer func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.closeSynced()
	}()
	if !asRoot {
		return d.server.Unmount()
	}
	// A container that was started meanwhile, and everything else that has its own view of the
	// mounts, has copies of them. The server of the disk would wait until the last one is gone, so
	// the kernel must end the connection. It does so even if a program uses the disk, which is
	// asked first.
	const tries = 30 // two seconds, for a busy machine
	err := unix.Unmount(d.point, unix.MNT_EXPIRE)
	for try := 1; errors.Is(err, unix.EBUSY) && try < tries; try++ { // programs that just ended may still count
		time.Sleep(time.Duration(try) * 5 * time.Millisecond)
		err = unix.Unmount(d.point, unix.MNT_EXPIRE)
	}
	if errors.Is(err, unix.EAGAIN) { // it is not in use
		err = unix.Unmount(d.point, unix.MNT_FORCE)
	}
	if err != nil {
		return fmt.Errorf("unmount %s: %w", d.point, err)
	}
	d.server.Wait()
	return nil
}

// Remove unmounts the disk and deletes its files.
func (d *Disk) Remove() error {
	if err := d.Close(); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(d.live), os.RemoveAll(d.saved), os.RemoveAll(d.kept))
}

// loss is what a power loss destroys.
type loss struct {
	files  []string // the files whose content has changed since their last fsync
	bytes  int64    // size of these changes
	names  int      // number of changes of names since the last fsync
	forgot bool     // a failed fsync has dropped edits
}

func (l loss) String() string {
	var parts []string
	if len(l.files) > 0 {
		parts = append(parts, fmt.Sprintf("content of %s (%d kB)", firstFiles(l.files), (l.bytes+999)/1000))
	}
	if l.names > 0 {
		parts = append(parts, fmt.Sprintf("changes of names (%d)", l.names))
	}
	if l.forgot {
		parts = append(parts, "the data of a failed fsync, unless it was written again")
	}
	if len(parts) == 0 {
		return "nothing"
	}
	return strings.Join(parts, " and ")
}

// losePower removes what was not fsynced. To prove the loss, it writes a file without fsync, and
// checks that this file is gone, and that an older one with fsync is there.
func (d *Disk) losePower(c cluster.DiskChange) (lost string, err error) {
	if !d.used.Load() {
		return "", errUnused
	}
	if c.Do == cluster.LosePowerTorn {
		lost, err = d.tear(c.Seed)
	} else {
		lost, err = d.unsaved()
	}
	if err == nil {
		err = apart(func() error { return os.WriteFile(filepath.Join(d.point, unsyncedFile), nil, 0o600) })
	}
	if err == nil {
		err = d.broken
	}
	if err == nil {
		err = d.returnTo(d.saved)
	}
	if err == nil {
		err = apart(d.proveLoss)
	}
	if err != nil {
		return "", err
	}
	return lost, nil
}

// returnTo replaces the content of the disk.
func (d *Disk) returnTo(folder string) error {
	err := d.Close()
	if err == nil {
		err = errors.Join(replace(d.live, folder), d.mount())
	}
	return err
}

func (d *Disk) proveLoss() error {
	if _, err := os.Stat(filepath.Join(d.point, syncedFile)); err != nil {
		return fmt.Errorf("a file with fsync is gone: %w", err)
	}
	_, err := os.Stat(filepath.Join(d.point, unsyncedFile))
	if err == nil {
		return errors.New("a file without fsync is still there")
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// unsaved describes what a power loss would destroy now.
func (d *Disk) unsaved() (string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	lost := loss{names: len(d.changes), forgot: d.forgot}
	err := filepath.WalkDir(d.live, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if dirty := d.dirty[info.Sys().(*syscall.Stat_t).Ino]; dirty != nil {
			lost.files = append(lost.files, entry.Name())
			lost.bytes += min(int64(len(dirty.chunks))*chunkSize, info.Size())
		}
		return nil
	})
	return lost.String(), err
}
