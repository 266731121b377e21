package recording

import (
	"bytes"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"schism/internal/lazy"
)

// Setup installs QEMU and a kernel on Debian. It only unpacks the kernel, because a computer would
// boot an installed one.
const Setup = `sudo apt-get install qemu-system-x86 gdb && (mkdir -p ~/.cache/schism && cd ~/.cache/schism && ` +
	`apt-get download $(apt-cache depends linux-image-cloud-amd64 | awk '/Depends/ {print $2}') && ` +
	`dpkg -x linux-image-*.deb kernel && rm linux-image-*.deb)`

var qemuVersion = lazy.Regexp(`version (\d+\.\d+\.\d+)`)

// QEMU returns the version of the installed emulator, such as 7.2.22.
func QEMU(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, qemuProgram, "--version").Output()
	if errors.Is(err, exec.ErrNotFound) {
		return "", fmt.Errorf("the program %s is missing: install qemu-system-x86", qemuProgram)
	}
	if m := qemuVersion().FindSubmatch(out); m != nil {
		return string(m[1]), nil
	}
	return "", errors.Join(fmt.Errorf("%s --version prints no version: install QEMU again", qemuProgram), err)
}

// findFirmware returns the path of a file that comes with QEMU.
func findFirmware(ctx context.Context, name string) (string, error) {
	folders, _ := exec.CommandContext(ctx, qemuProgram, "-L", "help").Output() // QEMU has reported its version
	for folder := range strings.Lines(string(folders)) {
		if path := filepath.Join(strings.TrimSpace(folder), name); isFile(path) {
			return path, nil
		}
	}
	return "", fmt.Errorf("QEMU lacks its file %s: install qemu-system-data", name)
}

// Kernel is a Linux kernel with its modules.
type Kernel struct{ Image, modules string }

// FindKernel returns the first kernel for amd64 that this user can read: below $SCHISM_KERNEL, else
// the one that Setup unpacks, else an installed one.
func FindKernel() (Kernel, error) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return Kernel{}, fmt.Errorf("only linux/amd64 can record, because the machine gets the programs of its host; "+
			"%s/%s can replay", runtime.GOOS, runtime.GOARCH)
	}
	cache, _ := os.UserCacheDir() // without one, the kernel may be installed
	roots := []string{filepath.Join(cache, "schism", "kernel"), "/"}
	if root := os.Getenv("SCHISM_KERNEL"); root != "" {
		roots = []string{root}
	}
	for _, root := range roots {
		images, _ := fs.Glob(os.DirFS(root), "boot/vmlinuz-*") // the pattern is valid
		for _, image := range slices.Backward(images) {
			for _, lib := range []string{"lib", "usr/lib"} {
				k := Kernel{filepath.Join(root, image),
					filepath.Join(root, lib, "modules", strings.TrimPrefix(image, "boot/vmlinuz-"))}
				if isFile(k.Image) && isFile(filepath.Join(k.modules, "modules.order")) {
					return k, nil
				}
			}
		}
	}
	return Kernel{}, fmt.Errorf("there is no boot/vmlinuz-* with modules that you may read, below %s",
		strings.Join(roots, " or "))
}

// The kernel of the machine loads no module by itself.
var (
	diskModules    = []string{"fuse"}
	socketModules  = []string{"tcp_diag", "udp_diag"}
	networkModules = []string{"bridge", "veth", "crc32c_generic", "nf_tables", "nfnetlink_queue", "nft_queue",
		"nft_limit", "nft_numgen", "nft_compat", "xt_NFQUEUE"}
)

// module is the code of a kernel module.
type module struct {
	name string
	code []byte
}

// load returns modules after those that they need. One that has no file is part of the kernel, or
// the run will say what it lacks.
func (k Kernel) load(ctx context.Context, names []string) (all []module, err error) {
	files := make(map[string]string)
	err = filepath.WalkDir(k.modules, func(path string, e fs.DirEntry, err error) error {
		if name, _, isModule := strings.Cut(filepath.Base(path), ".ko"); isModule {
			files[strings.ReplaceAll(name, "-", "_")] = path
		}
		return err
	})
	var add func(name string)
	add = func(name string) {
		name = strings.ReplaceAll(name, "-", "_")
		path := files[name]
		if delete(files, name); path == "" || err != nil {
			return
		}
		var code []byte
		if code, err = readModule(ctx, path); err != nil {
			err = fmt.Errorf("read the kernel module %s: %w", path, err)
		}
		for _, needed := range dependencies(code) {
			add(needed)
		}
		all = append(all, module{name, code})
	}
	for _, name := range names {
		add(name)
	}
	return all, err
}

func readModule(ctx context.Context, path string) ([]byte, error) {
	if tool := map[string]string{".gz": "gzip", ".xz": "xz", ".zst": "zstd"}[filepath.Ext(path)]; tool != "" {
		return exec.CommandContext(ctx, tool, "-dc", path).Output()
	}
	return os.ReadFile(path)
}

// dependencies reads them from a module, because an unpacked package has no modules.dep.
func dependencies(code []byte) []string {
	f, err := elf.NewFile(bytes.NewReader(code))
	if err != nil || f.Section(".modinfo") == nil {
		return nil // the kernel will refuse it
	}
	info, _ := f.Section(".modinfo").Data()
	_, rest, _ := strings.Cut("\x00"+string(info), "\x00depends=")
	names, _, _ := strings.Cut(rest, "\x00")
	return strings.Split(names, ",")
}

// isFile reports whether a path leads to a regular file that this user can read.
func isFile(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	return err == nil && file.Close() == nil
}
