package recording

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/cmd/internal/recording/gdb"
	"schism/internal/landmark"
)

// Stopped is the machine of a replay while it does not run.
type Stopped struct {
	recording *Recording
	qemu      *qemu
	stub      *gdb.Stub
}

func (r *Recording) look(q *qemu, look func(*Stopped) error) error {
	defer q.held.Store(false)
	s := &Stopped{r, q, gdb.NewStub(q.stub)}
	if err := look(s); err != nil {
		return err
	}
	s.stub.Release()
	return s.stub.Err()
}

// RunTo runs the machine to a time of the run. That is exact for the time of an event. For other
// times it is up to 10 ms late, unless schism itself had to wait then.
func (s *Stopped) RunTo(at time.Duration) error {
	from := uint64(at.Microseconds())
	if !s.stub.RunToRead(landmark.Table+from, landmark.TableSize-from) && s.stub.Err() == nil {
		return fmt.Errorf("the run has ended before %v", at)
	}
	return s.stub.Err()
}

// SaveData writes the data folder of each node below a folder. Call it directly after RunTo.
//
// A replay must not execute anything that was not recorded. So a copy of the machine leaves the
// replay, stops all its processes, and hands over their files.
func (s *Stopped) SaveData(ctx context.Context, into string) error {
	const file, drive = "snapshot.qcow2", "if=none,format=qcow2,file.locking=off,file.filename=snapshot.qcow2"
	defer os.Remove(filepath.Join(s.qemu.dir, file))
	if err := os.WriteFile(filepath.Join(s.qemu.dir, file), emptyQcow2(), 0o600); err != nil {
		return err
	}
	for _, line := range []string{"drive_add 0 " + drive, "savevm stop"} {
		var said string
		err := s.qemu.ask("human-monitor-command", map[string]any{"command-line": line}, &said)
		if said = strings.TrimSpace(said); err != nil || said != "" && said != "OK" {
			return fmt.Errorf("take a snapshot of the machine: %w", cmp.Or(err, errors.New(said)))
		}
	}
	args := append(s.recording.Machine.arguments("record", os.DevNull), "-drive", drive, "-loadvm", "stop")
	twin, err := start(s.qemu.dir, args, true, func(string) {})
	if err != nil {
		return fmt.Errorf("start a copy of the machine: %w", err)
	}
	defer twin.kill()
	stub := gdb.NewStub(twin.stub)
	stub.Write(landmark.Leave, 1)
	stub.Release()
	if err := errors.Join(stub.Err(), twin.await(ctx, func(int64) {})); err != nil {
		return fmt.Errorf("read the nodes' data in a copy of the machine: %v", err) // the replay has not diverged
	}
	return twin.results(into)
}

// emptyQcow2 returns a disk image of size 0, in the only format in which QEMU keeps snapshots. Its
// three clusters are the header, the table of reference counts, and their one block.
func emptyQcow2() []byte {
	const cluster = 1 << 16
	image := make([]byte, 3*cluster)
	copy(image, "QFI\xfb\x00\x00\x00\x02")
	binary.BigEndian.PutUint32(image[20:], 16) // bits of a cluster's size
	binary.BigEndian.PutUint64(image[48:], cluster)
	binary.BigEndian.PutUint32(image[56:], 1) // clusters of the table
	binary.BigEndian.PutUint64(image[cluster:], 2*cluster)
	copy(image[2*cluster:], "\x00\x01\x00\x01\x00\x01")
	return image
}

// Debug runs the machine until a node is on its processor, and attaches a gdb to the node. It adds
// arguments to the command, runs it, and returns when it has ended.
func (s *Stopped) Debug(node string, debugger *exec.Cmd) error {
	const kernelAt, kernelSize = 16 << 20, 64 << 20
	kernel, err := s.qemu.memory(kernelAt, kernelSize)
	if err != nil {
		return err
	}
	target, err := gdb.Attach(s.stub, kernel, node+".log")
	if errors.Is(err, gdb.ErrNeverRuns) {
		return fmt.Errorf("%s does not run between this time and the end of the run: stop earlier", node)
	} else if err != nil {
		return err
	}
	files, socket := filepath.Join(s.qemu.dir, "root"), filepath.Join(s.qemu.dir, "gdb.sock")
	if err := errors.Join(os.Mkdir(files, 0o755), unpackRoot(filepath.Join(s.qemu.dir, rootFile), files)); err != nil {
		return err
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	served := make(chan struct{})
	go func() {
		defer close(served)
		if conn, err := listener.Accept(); err == nil {
			target.Serve(conn)
		}
	}()
	debugger.Args = slices.Insert(debugger.Args, 1, "--quiet", "-iex", "set auto-load off", "-iex", "set sysroot "+files,
		"-iex", "set may-call-functions off", "-iex", "set trust-readonly-sections on",
		"--se", filepath.Join(files, filepath.Clean("/"+target.Program)), "-ex", "target remote "+socket)
	err = debugger.Run()
	listener.Close()
	<-served
	if _, ran := errors.AsType[*exec.ExitError](err); ran { // its last command may have failed
		err = nil
	}
	return errors.Join(err, s.stub.Err())
}
