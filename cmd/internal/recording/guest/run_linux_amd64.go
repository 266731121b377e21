package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"schism/configs/strictyaml"
	"schism/internal/executable"
	"schism/internal/landmark"
	"schism/run"
	"schism/scenario"
)

// Run executes the job on its standard input. Init starts it.
func Run() error {
	var job Job
	if err := json.NewDecoder(os.Stdin).Decode(&job); err != nil {
		return err
	}
	if err := job.run(); err != nil {
		text, _, _ := strings.Cut(strictyaml.Mask(err.Error()), "\n  the log and the history") // the host says where
		return errors.Join(os.MkdirAll(runFolder, 0o755),
			os.WriteFile(filepath.Join(runFolder, Failure), []byte(text), 0o644))
	}
	return nil
}

func (j Job) run() error {
	const size = landmark.Table + landmark.TableSize - landmark.Leave // what nothing writes needs no memory
	start, err := unix.MmapPtr(-1, 0, unsafe.Add(nil, landmark.Leave), size, unix.PROT_READ|unix.PROT_WRITE,
		unix.MAP_PRIVATE|unix.MAP_ANONYMOUS|unix.MAP_NORESERVE|unix.MAP_FIXED_NOREPLACE)
	if err != nil {
		return fmt.Errorf("map the table of landmarks: %w", err)
	}
	landmark.Enable(unsafe.Slice((*byte)(start), size), freeze)
	debug.SetGCPercent(400) // the machine has more memory than time
	for path, digest := range j.Digests {
		executable.SetDigest(path, digest)
	}
	s, err := scenario.ParseVariant("scenario.yaml", []byte(j.Scenario), "")
	if err != nil {
		return err
	}
	o := run.Options{Out: runFolder, Progress: os.Stdout, MaxData: MailboxSize / 2, StopAt: j.StopAt,
		StopOnAnomaly: j.StopAt == AnyAnomaly}
	o.Hunt.Unreported = true // the host writes the report much faster
	_, err = run.Run(context.Background(), s, o)
	return err
}

// freeze stops all processes but the first one, which then hands the nodes' data to the host.
func freeze() {
	_ = unix.Kill(-1, unix.SIGSTOP) // the run may have no other process
	_ = unix.Kill(os.Getpid(), unix.SIGSTOP)
}
