package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"schism/cluster"
)

// The tests in this file are the table in docs/faults.md.

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func syncPath(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func writeSynced(path, text string) error {
	return errors.Join(os.WriteFile(path, []byte(text), 0o644), syncPath(path))
}

// page is aligned, as O_DIRECT demands.
func page() []byte {
	memory, err := unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		panic(err)
	}
	copy(memory, "written")
	return memory
}

// A call is a step of a program with an open file.
type call func(fd int) error

func write(fd int) error { return writeWith(0)(fd) }

func writeWith(flags int) call {
	return func(fd int) error {
		_, err := unix.Pwritev2(fd, [][]byte{page()}, 0, flags)
		return err
	}
}

// writeAsync writes with io_submit, and waits for the result.
func writeAsync(fd int) error {
	var queue uintptr
	if _, _, errno := unix.Syscall(unix.SYS_IO_SETUP, 1, uintptr(unsafe.Pointer(&queue)), 0); errno != 0 {
		return errno
	}
	defer unix.Syscall(unix.SYS_IO_DESTROY, queue, 0, 0) // waits
	request := &struct {                                 // struct iocb
		_            [2]uint64
		opcode, _    uint16
		fd           uint32
		buffer, size uint64
		_            [3]uint64
	}{opcode: 1, fd: uint32(fd), buffer: uint64(uintptr(unsafe.Pointer(&page()[0]))), size: pageSize}
	if _, _, errno := unix.Syscall(unix.SYS_IO_SUBMIT, queue, 1, uintptr(unsafe.Pointer(&request))); errno != 0 {
		return errno
	}
	return nil
}

// asMapper makes this test binary write through a mapping: `disk.test as-mapper FILE MSYNC`.
const asMapper = "as-mapper"

func TestMain(m *testing.M) {
	if len(os.Args) == 4 && os.Args[1] == asMapper {
		if err := mapAndWrite(os.Args[2], os.Args[3]); err != nil {
			log.Fatal(err)
		}
		return
	}
	m.Run()
}

// writeMapped writes from another process, because this one serves the disk. munmap waits for the
// disk while it locks the memory of its process, so a disk that needs memory would never answer.
func writeMapped(msync int) call {
	return func(fd int) error {
		file := fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), fd)
		if out, err := exec.Command(os.Args[0], asMapper, file, strconv.Itoa(msync)).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	}
}

func mapAndWrite(file, msync string) error {
	fd, err := unix.Open(file, unix.O_RDWR, 0)
	if err != nil {
		return err
	}
	memory, err := unix.Mmap(fd, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return err
	}
	clear(memory[:10])
	os.Stdout.Close() // a test may wait for this, and then hold the process by its input
	_, _ = os.Stdin.Read(make([]byte, 1))
	flags, err := strconv.Atoi(msync)
	return errors.Join(err, unix.Msync(memory, flags), unix.Munmap(memory))
}

func truncate(size int64) call { return func(fd int) error { return unix.Ftruncate(fd, size) } }

func allocate(mode uint32, offset, size int64) call {
	return func(fd int) error { return unix.Fallocate(fd, mode, offset, size) }
}

// copyRange copies the start of the file to its end.
func copyRange(fd int) error {
	from, to := int64(0), int64(3*chunkSize)
	_, err := unix.CopyFileRange(fd, &from, fd, &to, pageSize, 0)
	return err
}

func TestDurable_Content(t *testing.T) {
	d := newDisk(t)
	other := filepath.Join(d.Data(), "other")
	must(t, writeSynced(other, "other"))
	syncOther := func(int) error { return syncPath(other) }
	syncFolder := func(int) error { return syncPath(d.Data()) }
	reserve := allocate(unix.FALLOC_FL_KEEP_SIZE, 0, 5*chunkSize)
	syncRange := func(fd int) error { return unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT) }
	undirect := func(fd int) error { // as dd does for its last block
		_, err := unix.FcntlInt(uintptr(fd), unix.F_SETFL, 0)
		_, writeErr := unix.Pwrite(fd, []byte("odd"), 1)
		return errors.Join(err, writeErr)
	}
	type way struct {
		flags int
		calls []call
		stays bool
	}
	ways := map[string]way{
		"fdatasync":                    {0, []call{write, unix.Fdatasync}, true},
		"fsync before the write":       {0, []call{unix.Fsync, write}, false},
		"fsync of another file":        {0, []call{write, syncOther}, false},
		"fsync of the folder":          {0, []call{write, syncFolder}, false},
		"O_SYNC":                       {unix.O_SYNC, []call{write}, true},
		"O_DSYNC":                      {unix.O_DSYNC, []call{write}, true},
		"RWF_SYNC":                     {0, []call{writeWith(unix.RWF_SYNC)}, true},
		"RWF_DSYNC":                    {0, []call{writeWith(unix.RWF_DSYNC)}, true},
		"O_DIRECT, O_DSYNC":            {unix.O_DIRECT | unix.O_DSYNC, []call{write}, true},
		"O_DIRECT, O_DSYNC, io_submit": {unix.O_DIRECT | unix.O_DSYNC, []call{writeAsync}, true},
		"O_DSYNC, copy_file_range":     {unix.O_DSYNC, []call{copyRange}, true},
		"MS_SYNC":                      {0, []call{writeMapped(unix.MS_SYNC)}, true},
		"shrink, other fsync":          {0, []call{truncate(5), syncOther}, true},
		"grow, fsync of the folder":    {0, []call{truncate(5 * chunkSize), syncFolder}, true},
		"O_TRUNC, other fsync":         {unix.O_TRUNC, []call{syncOther}, true},
		"fallocate, other fsync":       {0, []call{allocate(0, 0, 5*chunkSize), syncOther}, true},
		"write, shrink, other fsync":   {0, []call{write, truncate(5), syncOther}, true},
		"fsync of another, reserved":   {0, []call{write, reserve, syncOther}, false},
		"sync_file_range":              {0, []call{write, syncRange}, false},
		"syncfs":                       {0, []call{write, unix.Syncfs}, false}, // promised, but invisible
	}
	for name, w := range map[string]way{ // these need an fsync
		"write":               {calls: []call{write}},
		"O_DIRECT":            {flags: unix.O_DIRECT, calls: []call{write}},
		"O_DIRECT, then not":  {flags: unix.O_DIRECT, calls: []call{undirect}},
		"O_DIRECT, io_submit": {flags: unix.O_DIRECT, calls: []call{writeAsync}},
		"O_TRUNC":             {flags: unix.O_TRUNC},
		"MS_ASYNC":            {calls: []call{writeMapped(unix.MS_ASYNC)}},
		"shrink":              {calls: []call{truncate(5)}},
		"grow":                {calls: []call{truncate(5 * chunkSize)}},
		"shrink and grow":     {calls: []call{truncate(5), truncate(3 * chunkSize)}},
		"fallocate":           {calls: []call{allocate(0, 0, 5*chunkSize)}},
		"punch a hole":        {calls: []call{allocate(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 9, chunkSize)}},
		"copy_file_range":     {calls: []call{copyRange}},
	} {
		ways[name] = w
		ways[name+", fsync"] = way{w.flags, append(w.calls, unix.Fsync), true}
	}
	old := strings.Repeat("old", chunkSize)
	want := map[string]string{}
	for name := range ways {
		must(t, writeSynced(filepath.Join(d.Data(), name), old))
	}
	// Any fsync saves a new size, so the ways that must lose one come after all others.
	var early, late []string
	for name, w := range ways {
		if w.stays || strings.HasPrefix(name, "fsync") {
			early = append(early, name)
		} else {
			late = append(late, name)
		}
	}
	for _, name := range append(early, late...) {
		w, path := ways[name], filepath.Join(d.Data(), name)
		fd, err := unix.Open(path, unix.O_RDWR|unix.O_CLOEXEC|w.flags, 0)
		must(t, err)
		for _, call := range w.calls {
			if err := call(fd); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		must(t, unix.Close(fd))
		now, err := os.ReadFile(path)
		if err != nil || string(now) == old {
			t.Errorf("%s changed nothing: %v", name, err)
		}
		if want[name] = old; w.stays {
			want[name] = string(now)
		}
	}
	losePower(t, d)
	for name, w := range ways {
		if got, err := os.ReadFile(filepath.Join(d.Data(), name)); err != nil || string(got) != want[name] {
			t.Errorf("%s: has the old content: %t, want %t (%v)", name, string(got) == old, !w.stays, err)
		}
	}
}

// A new size does not save later writes, and it follows its file to a new name.
func TestDurable_SizeThenWrite(t *testing.T) {
	d := newDisk(t)
	a, b := filepath.Join(d.Data(), "a"), filepath.Join(d.Data(), "b")
	must(t, writeSynced(a, "old"), os.WriteFile(a, []byte("new"), 0o644), os.Rename(a, b), syncPath(d.Data()),
		writeSynced(a, "old"), os.WriteFile(a, []byte("new"), 0o644), syncPath(d.Data()), syncPath(a))
	losePower(t, d)
	want := map[string]string{"": "", "/a": "new", "/b": ""}
	if got := describe(t, d.Data()); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// describe returns the content of each file, the target of each symbolic link, and "" for folders.
func describe(t *testing.T, root string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		text := ""
		if err == nil && e.Type() == fs.ModeSymlink {
			text, err = os.Readlink(path)
		} else if err == nil && !e.IsDir() {
			var content []byte
			content, err = os.ReadFile(path)
			text = string(content)
		}
		files[path[len(root):]] = text
		return err
	}))
	return files
}

// A change of names is lost, unless an fsync of its folder follows.
func TestDurable_Names(t *testing.T) {
	d := newDisk(t)
	exchange := func(a, b string) error {
		return unix.Renameat2(unix.AT_FDCWD, a, unix.AT_FDCWD, b, unix.RENAME_EXCHANGE)
	}
	for name, change := range map[string]func(in string) error{
		"create":                func(in string) error { return os.WriteFile(in+"/new", nil, 0o644) },
		"mkdir":                 func(in string) error { return os.Mkdir(in+"/new", 0o755) },
		"unlink":                func(in string) error { return os.Remove(in + "/a") },
		"link":                  func(in string) error { return os.Link(in+"/a", in+"/new") },
		"symlink":               func(in string) error { return os.Symlink("a", in+"/new") },
		"rename":                func(in string) error { return os.Rename(in+"/a", in+"/new") },
		"rename across folders": func(in string) error { return os.Rename(in+"/sub/b", in+"/a") },
		"rename of a folder":    func(in string) error { return os.Rename(in+"/sub", in+"/new") },
		"exchange":              func(in string) error { return exchange(in+"/a", in+"/sub") },
	} {
		t.Run(name, func(t *testing.T) {
			in := filepath.Join(d.Data(), name)
			must(t, os.MkdirAll(in+"/sub", 0o755), writeSynced(in+"/a", "a"), writeSynced(in+"/sub/b", "b"))
			before := describe(t, in)
			must(t, change(in))
			after := describe(t, in)
			losePower(t, d)
			if got := describe(t, in); !maps.Equal(got, before) {
				t.Fatalf("without fsync: got %q, want %q", got, before)
			}
			must(t, change(in), syncPath(in))
			losePower(t, d)
			if got := describe(t, in); !maps.Equal(got, after) {
				t.Errorf("with fsync: got %q, want %q", got, after)
			}
			must(t, os.RemoveAll(in))
		})
	}
}

// An fsync saves the file, whatever has happened to its name and permissions since it was opened.
func TestDurable_OpenFile(t *testing.T) {
	d := newDisk(t)
	for name, meanwhile := range map[string]func(a, b string) (kept string, err error){
		"renamed":        func(a, _ string) (string, error) { return a + "2", os.Rename(a, a+"2") },
		"unlinked":       func(a, b string) (string, error) { return b, os.Remove(a) },
		"made read-only": func(a, _ string) (string, error) { return a, os.Chmod(a, 0o444) },
	} {
		a, b := filepath.Join(d.Data(), name), filepath.Join(d.Data(), name+", link")
		must(t, writeSynced(a, "old"), os.Link(a, b), syncPath(d.Data()))
		losePower(t, d) // the kernel forgets the link
		f, err := os.OpenFile(a, os.O_WRONLY, 0)
		must(t, err)
		kept, err := meanwhile(a, b)
		_, writeErr := f.WriteString("new")
		must(t, err, writeErr, f.Sync(), f.Close())
		losePower(t, d)
		if got, err := os.ReadFile(kept); string(got) != "new" {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

// ext4 gives a new folder the inode of a file that was just removed.
func TestDurable_ReusedInode(t *testing.T) {
	d := newDisk(t)
	const files = 50
	path := func(i int) string { return filepath.Join(d.Data(), strconv.Itoa(i)) }
	for i := range files {
		must(t, os.WriteFile(path(i), []byte("text"), 0o644), os.Remove(path(i)))
	}
	for i := range files {
		must(t, os.Mkdir(path(i), 0o755), syncPath(path(i)))
	}
	if lost, err := d.Change(cluster.DiskChange{Do: cluster.LosePower}); lost != "nothing" {
		t.Errorf("lost %q, %v", lost, err)
	}
}

func TestDurable_Times(t *testing.T) {
	d := newDisk(t)
	path, set := filepath.Join(d.Data(), "file"), time.Unix(1e9, 0)
	check := func(when string) {
		t.Helper()
		losePower(t, d)
		about, err := os.Stat(path)
		must(t, err)
		if !about.ModTime().Equal(set) {
			t.Errorf("%s: the time is %v, want %v", when, about.ModTime(), set)
		}
	}
	must(t, os.WriteFile(path, []byte("text"), 0o644), os.Chtimes(path, set, set), syncPath(path))
	check("saved with the content")
	must(t, os.Chtimes(path, set, set.Add(time.Hour)))
	check("without fsync")
	set = set.Add(time.Minute)
	must(t, os.Chtimes(path, set, set), syncPath(path))
	check("saved alone")
}

// Programs fall back to a named file after this error.
func TestDurable_Tmpfile(t *testing.T) {
	f, err := os.OpenFile(newDisk(t).Data(), unix.O_TMPFILE|os.O_RDWR, 0o600)
	if !errors.Is(err, unix.EOPNOTSUPP) {
		t.Errorf("got %v, want %v", err, unix.EOPNOTSUPP)
		f.Close()
	}
}

// Some databases begin with a huge file that is nearly empty.
func TestDurable_SparseFile(t *testing.T) {
	d := newDisk(t)
	const size = 256 << 20
	path := filepath.Join(d.Data(), "sparse")
	f, err := os.Create(path)
	must(t, err)
	must(t, f.Truncate(size))
	_, err = f.WriteAt([]byte("middle"), size/2)
	must(t, err, f.Sync(), f.Close())
	losePower(t, d)
	f, err = os.Open(path)
	must(t, err)
	defer f.Close()
	got, about := make([]byte, 7), unix.Stat_t{}
	_, err = f.ReadAt(got, size/2)
	must(t, err, unix.Stat(path, &about))
	if string(got) != "middle\x00" || about.Size != size || about.Blocks*512 > size/10 {
		t.Errorf("got %q, and %d bytes in %d blocks", got, about.Size, about.Blocks)
	}
}

// An fsync of a folder meets the faults of the disk.
func TestFail_FsyncOfFolder(t *testing.T) {
	d := newDisk(t)
	d.Fail(cluster.DiskFault{Broken: true})
	if err := syncPath(d.Data()); !errors.Is(err, unix.EIO) {
		t.Errorf("got %v, want %v", err, unix.EIO)
	}
}

// After a failed fsync, the next one saves direct writes, but not those in the page cache.
func TestFail_Fsync(t *testing.T) {
	for name, c := range map[string]struct {
		open, later int
		stays       bool
	}{
		"buffered":       {},
		"O_DIRECT":       {open: unix.O_DIRECT, later: unix.O_DIRECT, stays: true},
		"O_DIRECT later": {later: unix.O_DIRECT, stays: true},
		"O_DIRECT first": {open: unix.O_DIRECT},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDisk(t)
			path := filepath.Join(d.Data(), "log")
			must(t, writeSynced(path, "old"))
			f, err := os.OpenFile(path, os.O_WRONLY|c.open, 0)
			must(t, err)
			_, err = unix.FcntlInt(f.Fd(), unix.F_SETFL, c.later)
			must(t, err)
			_, err = f.Write(page())
			must(t, err)
			d.Fail(cluster.DiskFault{Broken: true})
			if err := f.Sync(); !errors.Is(err, unix.EIO) {
				t.Errorf("got %v, want %v", err, unix.EIO)
			}
			d.Fail(cluster.DiskFault{})
			must(t, f.Sync(), f.Close())
			lost, err := d.Change(cluster.DiskChange{Do: cluster.LosePower})
			if err != nil || strings.Contains(lost, "failed fsync") == c.stays {
				t.Errorf("the proof says %q (%v)", lost, err)
			}
			got, err := os.ReadFile(path)
			if stays := string(got) != "old"; err != nil || stays != c.stays {
				t.Errorf("the write has stayed: %t, want %t (%v)", stays, c.stays, err)
			}
		})
	}
}

func TestLosePower_NamesFiles(t *testing.T) {
	d := newDisk(t)
	must(t, writeSynced(filepath.Join(d.Data(), "log"), "kept"),
		os.WriteFile(filepath.Join(d.Data(), "myid"), []byte("1"), 0o644))
	const want = "content of myid (1 kB) and changes of names (1)"
	if lost, err := d.Change(cluster.DiskChange{Do: cluster.LosePower}); lost != want {
		t.Errorf("got %q, %v; want %q", lost, err, want)
	}
}
