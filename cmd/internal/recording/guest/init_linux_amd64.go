package guest

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/docker/go-units"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"schism/cluster/process"
)

// Init is the first process of the machine. It ends the machine, unless it fails.
func Init() error {
	if os.Getpid() != 1 {
		return errors.New("this command only runs as the first process of an emulated machine; see `schism record`")
	}
	runtime.GOMAXPROCS(4) // a thread that waits in the kernel must not keep the timers waiting
	mailbox, err := prepare()
	if err != nil {
		return err
	}
	results, err := execute(mailbox)
	if err == nil {
		err = deliver(mailbox, results)
	}
	if err != nil {
		return err
	}
	_ = unix.IoctlSetInt(int(os.Stdout.Fd()), unix.TCSBRK, 1) // the console gets its last lines out
	return unix.Reboot(unix.LINUX_REBOOT_CMD_RESTART)
}

// prepare does what the init system of a distribution would do.
func prepare() (mailbox []byte, err error) {
	unix.Umask(0)
	defer unix.Umask(0o022)
	for _, m := range [][2]string{{"proc", "/proc"}, {"sysfs", "/sys"}, {"devtmpfs", "/dev"}, {"tmpfs", "/dev/shm"},
		{"tmpfs", dataFolder}} {
		if err := errors.Join(os.MkdirAll(m[1], 0o755), unix.Mount(m[0], m[1], m[0], 0, "")); err != nil {
			return nil, fmt.Errorf("mount %s: %w", m[1], err)
		}
	}
	modules, _ := filepath.Glob(Modules + "/*") // the pattern is valid
	for _, module := range modules {
		code, err := os.ReadFile(module)
		if err == nil {
			err = unix.InitModule(code, "")
		}
		if err != nil {
			return nil, fmt.Errorf("load the kernel module %s: %w", path.Base(module), err)
		}
	}
	_ = os.Chmod("/dev/fuse", 0o666) // only a run with disk faults has it
	err = errors.Join(netlink.LinkSetUp(&netlink.Device{Index: 1}),
		unix.Sethostname([]byte("localhost")), unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 1 << 16, Max: 1 << 16}),
		os.Symlink("/proc/self/fd", "/dev/fd"), os.Symlink("fd/0", "/dev/stdin"), os.Symlink("fd/1", "/dev/stdout"),
		os.Symlink("fd/2", "/dev/stderr"), os.MkdirAll("/tmp", 0o777), os.Chmod("/tmp", 0o777|fs.ModeSticky))
	if err != nil {
		return nil, err
	}
	memory, err := os.OpenFile("/dev/mem", os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer memory.Close()
	return unix.Mmap(int(memory.Fd()), Mailbox, MailboxSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
}

// execute returns the folders for the host, by their names there: that of the run when it is over,
// or those of the nodes' data when it has frozen.
func execute(mailbox []byte) (map[string]string, error) {
	text, _, _ := bytes.Cut(mailbox, []byte{0})
	var job Job
	if err := json.Unmarshal(text, &job); err != nil {
		return nil, fmt.Errorf("read the job: %w", err)
	}
	if job.Jitter {
		if err := errors.Join(holdProcesses(), delayFsyncs()); err != nil {
			return nil, err
		}
	}
	const jobFile = "/.schism/job"
	if err := errors.Join(os.WriteFile(jobFile, bytes.Clone(text), 0o600), os.MkdirAll(job.Dir, 0o755),
		os.Chown(path.Dir(runFolder), job.UID, job.GID)); err != nil {
		return nil, err
	}
	input, err := os.Open(jobFile)
	if err != nil {
		return nil, err
	}
	run, err := os.StartProcess(Program, []string{"schism", "guest", "run"}, &os.ProcAttr{
		Dir: job.Dir, Env: append(job.Env, "TMPDIR="+dataFolder), Files: []*os.File{input, os.Stdout, os.Stderr},
		Sys: &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(job.UID), Gid: uint32(job.GID)}},
	})
	if err != nil {
		return nil, err
	}
	for {
		var status unix.WaitStatus
		switch pid, err := unix.Wait4(-1, &status, unix.WUNTRACED, nil); { // orphans end here too
		case err != nil && err != unix.EINTR:
			return nil, err
		case pid != run.Pid:
		case status.Stopped():
			return process.Runtime{Temp: dataFolder}.DataFolders(), nil
		case status != 0:
			return nil, fmt.Errorf("the run has ended with the wait status %#x", status)
		default:
			return map[string]string{".": runFolder}, nil
		}
	}
}

// deliver puts the regular files of some folders into the mailbox.
func deliver(mailbox []byte, folders map[string]string) error {
	const sizeBytes = 8
	box := bytes.NewBuffer(mailbox[sizeBytes:sizeBytes])
	archive := tar.NewWriter(box)
	for name, folder := range folders {
		files := os.DirFS(folder)
		err := fs.WalkDir(files, ".", func(file string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() {
				return err
			}
			content, err := fs.ReadFile(files, file)
			if err != nil {
				return err
			}
			if box.Available() < len(content)+1<<20 { // with room for the headers
				return fmt.Errorf("the files of the run exceed %s at %s: make it shorter, or log less",
					units.BytesSize(MailboxSize), file)
			}
			_ = archive.WriteHeader(&tar.Header{Name: path.Join(name, file), Size: int64(len(content)), Mode: 0o644})
			_, err = archive.Write(content) // it repeats the error of the header
			return err
		})
		if err != nil {
			return err
		}
	}
	err := archive.Close()
	binary.LittleEndian.PutUint64(mailbox, uint64(box.Len()))
	return err
}
