package disk

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"schism/cluster"
)

// newXattrDisk skips the test if the file system below the disk has no extended attributes.
func newXattrDisk(t *testing.T) *Disk {
	if err := setXattr(t.TempDir(), "user.test", ""); err != nil {
		t.Skipf("the temporary folder takes no extended attributes: %v", err)
	}
	d := newDisk(t)
	must(t, writeSynced(filepath.Join(d.Data(), "used"), "text"))
	return d
}

func setXattr(path, name, value string) error { return unix.Setxattr(path, name, []byte(value), 0) }

func wantXattrs(t *testing.T, when, path string, want map[string]string) {
	t.Helper()
	got, buffer := map[string]string{}, make([]byte, pageSize)
	size, err := unix.Listxattr(path, buffer)
	must(t, err)
	for name := range strings.SplitSeq(string(buffer[:size]), "\x00") {
		if isDataXattr(name) {
			size, err := unix.Getxattr(path, name, buffer)
			must(t, err)
			got[name] = string(buffer[:size])
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("%s: %s has %q, want %q", when, filepath.Base(path), got, want)
	}
}

// A change of extended attributes is lost, unless any fsync follows.
func TestDurable_Xattrs(t *testing.T) {
	d := newXattrDisk(t)
	file, folder := filepath.Join(d.Data(), "file"), filepath.Join(d.Data(), "folder")
	must(t, os.WriteFile(file, nil, 0o644), os.Mkdir(folder, 0o755))
	for _, path := range []string{file, folder} {
		must(t, setXattr(path, "user.changed", "old"), setXattr(path, "user.removed", ""), syncPath(path))
		change := func() error {
			return errors.Join(setXattr(path, "user.changed", "new"), setXattr(path, "user.added", "a\x00b"),
				unix.Removexattr(path, "user.removed"))
		}
		after := map[string]string{"user.changed": "new", "user.added": "a\x00b"}
		must(t, change())
		wantXattrs(t, "at once", path, after)
		losePower(t, d)
		wantXattrs(t, "without fsync", path, map[string]string{"user.changed": "old", "user.removed": ""})
		must(t, change(), syncPath(filepath.Join(d.Data(), "used")))
		losePower(t, d)
		wantXattrs(t, "with fsync", path, after)
	}
}

// Object stores write a temporary file, give it attributes, and rename it.
func TestDurable_XattrsFollowTheFile(t *testing.T) {
	d := newXattrDisk(t)
	temporary, object := filepath.Join(d.Data(), "temporary"), filepath.Join(d.Data(), "object")
	want := map[string]string{"user.version": "1"}
	if asRoot {
		want["trusted.id"] = "7"
	}
	must(t, os.WriteFile(temporary, nil, 0o644))
	for name, value := range want {
		must(t, setXattr(temporary, name, value))
	}
	if err := unix.Setxattr(temporary, "user.version", []byte("2"), unix.XATTR_CREATE); !errors.Is(err, unix.EEXIST) {
		t.Errorf("creating an attribute twice: got %v, want %v", err, unix.EEXIST)
	}
	must(t, os.Chmod(temporary, 0o444), os.Rename(temporary, object), syncPath(object), d.Copy())
	losePower(t, d)
	wantXattrs(t, "after a power loss", object, want)
	must(t, os.Remove(object), writeSynced(object, "other"))
	_, err := d.Change(cluster.DiskChange{Do: cluster.RestoreCopy})
	must(t, err)
	wantXattrs(t, "in a copy", object, want)
}

// Programs such as cp fall back to chmod after this error.
func TestXattr_NoAccessLists(t *testing.T) {
	const ownerGroupOthers = "\x02\x00\x00\x00" + "\x01\x00\x07\x00\xff\xff\xff\xff" +
		"\x04\x00\x00\x00\xff\xff\xff\xff" + "\x20\x00\x00\x00\xff\xff\xff\xff"
	err := setXattr(newDisk(t).Data(), "system.posix_acl_access", ownerGroupOthers)
	if !errors.Is(err, unix.EOPNOTSUPP) {
		t.Errorf("got %v, want %v", err, unix.EOPNOTSUPP)
	}
}

func TestFail_Xattr(t *testing.T) {
	d := newXattrDisk(t)
	d.Fail(cluster.DiskFault{Broken: true})
	if err := setXattr(d.Data(), "user.version", "1"); !errors.Is(err, unix.EIO) {
		t.Errorf("got %v, want %v", err, unix.EIO)
	}
}
