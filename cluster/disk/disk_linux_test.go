package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	mathbits "math/bits"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"schism/cluster"
	"schism/internal/testenv"
)

func newDisk(t testing.TB) *Disk {
	t.Helper()
	testenv.Need(t, "fuse", Available())
	d, err := Mount(t.TempDir(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	})
	return d
}

func losePower(t *testing.T, d *Disk) {
	t.Helper()
	if _, err := d.Change(cluster.DiskChange{Do: cluster.LosePower}); err != nil {
		t.Fatal(err)
	}
}

// A fault of a disk that the node never uses would hit nothing.
func TestUnused(t *testing.T) {
	d := newDisk(t)
	if seen, err := d.Test(); !errors.Is(err, errUnused) {
		t.Errorf("an unused disk can be tested: %+v, %v", seen, err)
	}
	if did, err := d.Change(cluster.DiskChange{Do: cluster.LosePower}); !errors.Is(err, errUnused) {
		t.Errorf("an unused disk can lose power: %s, %v", did, err)
	}
	if err := os.WriteFile(filepath.Join(d.Data(), "f"), []byte("text"), 0o644); err != nil {
		t.Fatal(err)
	}
	if seen, err := d.Test(); err != nil || seen.Error != "" {
		t.Errorf("got %+v, %v", seen, err)
	}
	losePower(t, d)
}

// A power loss must not change who may use a file.
func TestOwnersAndPermissionsStay(t *testing.T) {
	testenv.NeedRoot(t)
	d := newDisk(t)
	err := errors.Join(os.Chmod(filepath.Dir(d.point), 0o755), os.Chmod(d.Data(), 0o777))
	if err != nil {
		t.Fatal(err)
	}
	// Not with other.Dir: see Disk.
	other := exec.Command("sh", "-c", `cd "$0" && umask 027 && mkdir sub && echo x >sub/f && ln -s f sub/l &&
		chmod 4711 sub/f && sync sub/f`, d.Data())
	other.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 1234, Gid: 99}}
	if out, err := other.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	look := func() string {
		out, err := exec.Command("find", d.Data(), "-printf", "%P %u %g %m %l\n").CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	want := look()
	if !strings.Contains(want, "sub/f 1234 99 4711") {
		t.Errorf("before the power loss:\n%s", want)
	}
	losePower(t, d)
	if got := look(); got != want {
		t.Errorf("before the power loss:\n%safter it:\n%s", want, got)
	}
}

// TestRandomChanges compares a disk with a model of what survives.
func TestRandomChanges(t *testing.T) {
	seeds := uint64(30)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := model{disk: newDisk(t), random: rand.New(rand.NewPCG(seed, 0)), live: names{}, saved: names{}}
			for _, folder := range []string{"a", "b"} {
				if err := os.Mkdir(m.path(folder), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			if err := m.disk.Save(); err != nil {
				t.Fatal(err)
			}
			for range 5 {
				for range 60 {
					if err := m.step(); err != nil {
						t.Fatalf("%v\n%s", err, m.log)
					}
				}
				m.compare(t, "before the power loss")
				losePower(t, m.disk)
				m.log = append(m.log, "power loss")
				m.live = maps.Clone(m.saved)
				for _, f := range m.live {
					*f = content{live: f.saved, saved: f.saved}
				}
				m.compare(t, "after the power loss")
			}
		})
	}
}

type content struct {
	live, saved string
	written     []int   // the chunks that were written since the last fsync of the file
	cut         *string // the content after a truncate that no fsync has followed
	early       []int   // the chunks that were written before that truncate
}

// commit saves what any fsync saves: names, and truncates with the chunks that were written before.
func (m *model) commit() {
	m.saved = maps.Clone(m.live)
	for _, f := range m.live {
		if f.cut == nil {
			continue
		}
		saved := []byte(*f.cut)
		for _, chunk := range f.early {
			if at := chunk * chunkSize; at < len(saved) {
				copy(saved[at:min(len(saved), at+chunkSize)], f.live[at:])
			}
		}
		f.saved, f.cut = string(saved), nil
	}
}

type names map[string]*content

// model knows the content of each file, by name.
type model struct {
	disk        *Disk
	random      *rand.Rand
	live, saved names
	log         lines
}

type lines []string

func (l lines) String() string { return strings.Join(l, "\n") }

func (m *model) path(name string) string { return filepath.Join(m.disk.Data(), name) }

func (m *model) name() string {
	return fmt.Sprintf("%c/%d", 'a'+m.random.IntN(2), m.random.IntN(4))
}

// step makes one random change on the disk and in the model.
func (m *model) step() error {
	name, other := m.name(), m.name()
	f := m.live[name]
	kind := m.random.IntN(11)
	m.log = append(m.log, fmt.Sprint(kind, " ", name, " ", other))
	switch {
	case f == nil:
		m.live[name] = &content{}
		return os.WriteFile(m.path(name), nil, 0o644)
	case kind < 3:
		offset, text := m.random.IntN(3*chunkSize), strings.Repeat(fmt.Sprint(m.random.IntN(10)), m.random.IntN(2*chunkSize))
		if text == "" {
			return nil
		}
		padded := f.live + strings.Repeat("\x00", max(0, offset-len(f.live)))
		f.live = padded[:offset] + text + padded[min(len(padded), offset+len(text)):]
		for chunk := offset / chunkSize; chunk*chunkSize < offset+len(text); chunk++ {
			f.written = append(f.written, chunk)
		}
		return m.open(name, func(file *os.File) error {
			_, err := file.WriteAt([]byte(text), int64(offset))
			return err
		})
	case kind == 3:
		size := m.random.IntN(3 * chunkSize)
		f.live = (f.live + strings.Repeat("\x00", max(0, size-len(f.live))))[:size]
		f.cut, f.early = new(f.live), f.written
		return os.Truncate(m.path(name), int64(size))
	case kind == 4:
		delete(m.live, name)
		return os.Remove(m.path(name))
	case kind == 5 && f != m.live[other]: // a rename between two names of one file does nothing
		delete(m.live, name)
		m.live[other] = f
		return os.Rename(m.path(name), m.path(other))
	case kind == 6 && m.live[other] == nil:
		m.live[other] = f
		return os.Link(m.path(name), m.path(other))
	case kind == 7: // a removed file whose inode another one gets
		delete(m.live, name)
		if err := os.Remove(m.path(name)); err != nil {
			return err
		}
		m.live[name] = &content{live: "new", written: []int{0}}
		return os.WriteFile(m.path(name), []byte("new"), 0o644)
	case kind == 8:
		m.commit()
		return syncPath(m.path(filepath.Dir(name)))
	case kind > 8:
		m.commit()
		f.saved, f.written = f.live, nil
		return m.open(name, (*os.File).Sync)
	}
	return nil
}

func (m *model) open(name string, do func(*os.File) error) error {
	file, err := os.OpenFile(m.path(name), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(do(file), file.Close())
}

func (m *model) compare(t *testing.T, when string) {
	t.Helper()
	found := 0
	err := filepath.WalkDir(m.disk.Data(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		found++
		name, _ := filepath.Rel(m.disk.Data(), path)
		got, err := os.ReadFile(path)
		if f := m.live[name]; f == nil {
			t.Errorf("%s: %s exists", when, name)
		} else if f.live != string(got) {
			t.Errorf("%s: %s has %d bytes, want %d, or they differ", when, name, len(got), len(f.live))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
	if found != len(m.live) {
		t.Errorf("%s: %d files, want %d", when, found, len(m.live))
	}
	if t.Failed() {
		t.Fatal(m.log)
	}
}

func alter(t *testing.T, d *Disk, c cluster.DiskChange) {
	t.Helper()
	did, err := d.Change(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(did)
}

func TestDamage(t *testing.T) {
	d := newDisk(t)
	if err := os.MkdirAll(filepath.Join(d.Data(), "volume/sub"), 0o755); err != nil {
		t.Fatal(err)
	}
	const b = "volume/sub/b.log"
	before := map[string]string{
		"a.log": "content with zeros behind" + strings.Repeat("\x00", 9000), b: "more content", "c.txt": "other",
	}
	write := func() {
		for name, text := range before {
			if err := os.WriteFile(filepath.Join(d.Data(), name), []byte(text), 0o640); err != nil {
				t.Fatal(err)
			}
		}
		if err := d.Save(); err != nil {
			t.Fatal(err)
		}
	}
	// bits counts the bits that differ, or returns -1 if the length does.
	bits := func(name string) (count int) {
		now, err := os.ReadFile(filepath.Join(d.Data(), name))
		if err != nil {
			t.Fatal(err)
		}
		if len(now) != len(before[name]) {
			return -1
		}
		for i := range now {
			count += mathbits.OnesCount8(now[i] ^ before[name][i])
		}
		return count
	}
	for _, c := range []struct {
		files   string
		how     cluster.DiskAction
		a, b, c int // bits that differ
	}{
		{"*.log", cluster.FlipBits, 1, 1, 0},
		{"sub/*", cluster.FlipBits, 0, 1, 0},
		{"*.log", cluster.Truncate, -1, -1, 0},
	} {
		write()
		alter(t, d, cluster.DiskChange{Do: c.how, Files: c.files, Seed: 1})
		for _, when := range []string{"", " after a power loss"} {
			if a, b, other := bits("a.log"), bits(b), bits("c.txt"); a != c.a || b != c.b || other != c.c {
				t.Errorf("%s of %s%s: %d, %d and %d bits differ, want %d, %d and %d", c.how, c.files, when, a, b, other, c.a, c.b,
					c.c)
			}
			losePower(t, d)
		}
	}
	if did, err := d.Change(cluster.DiskChange{Do: cluster.FlipBits, Files: "*.none"}); err == nil {
		t.Errorf("damage to no file: %s", did)
	}
}

func TestRestore(t *testing.T) {
	d := newDisk(t)
	if did, err := d.Change(cluster.DiskChange{Do: cluster.RestoreCopy}); err == nil {
		t.Errorf("restored without a copy: %s", did)
	}
	write := func(name, text string) {
		f, err := os.Create(filepath.Join(d.Data(), name))
		if err == nil {
			_, err = f.WriteString(text)
			err = errors.Join(err, f.Sync(), f.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	write("a", "old")
	if err := d.Copy(); err != nil {
		t.Fatal(err)
	}
	if did, err := d.Change(cluster.DiskChange{Do: cluster.RestoreCopy}); err == nil {
		t.Errorf("restored although nothing had changed: %s", did)
	}
	write("a", "new")
	write("b", "newer")
	alter(t, d, cluster.DiskChange{Do: cluster.RestoreCopy})
	for range 2 {
		a, _ := os.ReadFile(filepath.Join(d.Data(), "a"))
		if _, err := os.Stat(filepath.Join(d.Data(), "b")); string(a) != "old" || !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("a has %q, b: %v", a, err)
		}
		losePower(t, d)
	}
}

// BenchmarkFsync appends to a log and fsyncs it, as databases do, on an ordinary directory and on a
// disk that can fail.
func BenchmarkFsync(b *testing.B) {
	for _, c := range []struct {
		name   string
		folder func(testing.TB) string
	}{
		{"ordinary", func(b testing.TB) string { return b.TempDir() }},
		{"faulty", func(b testing.TB) string { return newDisk(b).Data() }},
	} {
		b.Run(c.name, func(b *testing.B) {
			f, err := os.Create(filepath.Join(c.folder(b), "log"))
			if err != nil {
				b.Fatal(err)
			}
			defer f.Close()
			record := make([]byte, 256)
			for b.Loop() {
				if _, err := f.Write(record); err != nil {
					b.Fatal(err)
				}
				if err := f.Sync(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// Another process may have copies of all mounts, such as a container that is being started.
func TestClose_CopiedMounts(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.Need(t, "fuse", Available())
	d, err := Mount(t.TempDir(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	other := exec.Command("cat")
	other.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	hold, err := other.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = errors.Join(hold.Close(), other.Wait()) }()
	file := filepath.Join(d.Data(), "file")
	if err := os.WriteFile(file, []byte("lost"), 0o600); err != nil {
		t.Fatal(err)
	}
	losePower(t, d) // unmounts the disk, and mounts it again
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file was not lost: %v", err)
	}
	used, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Close(); !errors.Is(err, syscall.EBUSY) {
		t.Errorf("a disk that is in use was closed: %v", err)
	}
	if err := used.Close(); err != nil {
		t.Error(err)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
}
