package recording

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"schism/cluster"
	"schism/cluster/process"
	"schism/cmd/internal/recording/guest"
	"schism/history"
	"schism/internal/executable"
	"schism/run"
	"schism/scenario"
)

// Options say what the machines of a Recorder get.
type Options struct {
	Binary string   // schism
	With   []string // more files, folders and programs
	Image  string   // a container image, whose files come before those of the host
	// StopAt is the anomaly at which a run ends early, or guest.AnyAnomaly, or "".
	StopAt string
}

// Recorder executes runs of one scenario in emulated machines, and records them. Several may go on
// at the same time. Close removes all that Keep has not kept.
type Recorder struct {
	work     string
	shared   map[string]string // the paths of the files that all machines have, by their names
	ofImage  func(program string) bool
	job      guest.Job
	manifest Manifest
}

// NewRecorder collects the files that a scenario needs.
func NewRecorder(ctx context.Context, s *scenario.Scenario, o Options) (_ *Recorder, err error) {
	for _, one := range s.Combinations() {
		if err := one.NeedsContainers(); err != nil {
			return nil, fmt.Errorf("only child processes can be recorded, and %w: name programs in cluster.binary and "+
				"client.exec, and add --image for their files", err)
		}
	}
	r := &Recorder{manifest: Manifest{Format: format},
		job: guest.Job{StopAt: o.StopAt, UID: os.Getuid(), GID: os.Getgid()}}
	if r.manifest.QEMU, err = QEMU(ctx); err != nil {
		return nil, err
	}
	if r.job.Dir, err = os.Getwd(); err != nil {
		return nil, err
	}
	if o.Binary, err = filepath.EvalSymlinks(o.Binary); err != nil {
		return nil, err
	}
	if r.work, err = os.MkdirTemp("", "schism-record-"); err != nil {
		return nil, err
	}
	if err := r.prepare(ctx, s, o); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Close removes the recorder's folder.
func (r *Recorder) Close() { _ = os.RemoveAll(r.work) } // it is a temporary one

// Take is one recorded run.
type Take struct {
	*run.Outcome
	folder   string
	job      guest.Job
	manifest Manifest
}

// Record executes one run, with or without guest.Job.Jitter. console gets the lines that it prints.
// After ErrInside, it returns a take with logs, but without a result.
func (r *Recorder) Record(
	ctx context.Context, s *scenario.Scenario, seed uint64, jitter bool, console io.Writer,
) (*Take, error) {
	folder, err := os.MkdirTemp(r.work, "")
	if err != nil {
		return nil, err
	}
	t := &Take{folder: folder, manifest: r.manifest, job: r.job}
	t.job.Jitter = jitter
	t.manifest.Machine = machine{Seed: rand.Uint32(), Clock: time.Now().UTC().Truncate(time.Second)}
	t.Outcome, err = run.Run(ctx, s, run.Options{Remote: emulator{recorder: r, take: t, console: console}, Seed: seed,
		Out: filepath.Join(folder, runFolder)})
	if err != nil && !errors.Is(err, ErrInside) {
		t.Discard()
		return nil, err
	}
	return t, err
}

// Variables returns the names of the environment variables whose values the recording has.
func (t *Take) Variables() []string { return t.manifest.Variables }

// Discard removes the files of a run.
func (t *Take) Discard() { _ = os.RemoveAll(t.folder) } // Close tries again

// runFolder has the files of a run, beside those of its machine.
const runFolder = "run"

// Keep copies a run into an empty directory. If it has a result, it gets its recording.
func (t *Take) Keep(dir history.RunDir) error {
	err := os.CopyFS(string(dir), os.DirFS(filepath.Join(t.folder, runFolder)))
	if err != nil || t.Outcome == nil {
		return err
	}
	if err := t.manifest.save(t.folder, dir); err != nil {
		return err
	}
	t.Dir = dir
	return run.Report(dir) // its commands name the directory
}

// emulator is the runtime of child processes, in a machine that is recorded.
type emulator struct {
	process.Runtime
	recorder *Recorder
	take     *Take
	console  io.Writer
}

var _ cluster.Remote = emulator{}

// Lacks implements cluster.Runtime. What the host lacks does not matter.
func (emulator) Lacks(string) error { return nil }

// Send implements cluster.Remote. If ctx ends, the run is lost: a recorded machine takes no input.
func (e emulator) Send(ctx context.Context, job cluster.Job) error {
	folder, manifest, inside := e.take.folder, &e.take.manifest, e.take.job
	inside.Scenario = string(job.Scenario)
	if digest, err := executable.Digest(job.Nodes.Binary); err == nil && !e.recorder.ofImage(job.Nodes.Binary) {
		inside.Digests = map[string]string{job.Nodes.Binary: digest}
		if job.Nodes.Binary == job.Binary {
			inside.Digests = map[string]string{guest.Program: digest}
		}
	}
	err := os.WriteFile(filepath.Join(folder, jobFile), inside.Encode(), 0o600)
	for name, path := range e.recorder.shared {
		path, _ = filepath.Abs(path) // NewRecorder has asked for the current folder
		err = errors.Join(err, os.Symlink(path, filepath.Join(folder, name)))
	}
	if err != nil {
		return err
	}
	q, err := start(folder, manifest.Machine.arguments("record", eventsFile), false,
		func(line string) { fmt.Fprintln(e.console, line) })
	if err != nil {
		return err
	}
	defer q.kill()
	if err := q.ask("cont", nil, nil); err != nil {
		return err
	}
	if err := q.await(ctx, func(n int64) { manifest.Instructions = n }); err != nil {
		return err
	}
	if err := errors.Join(q.results(job.Dir), q.quit()); err != nil {
		return err
	}
	failure := filepath.Join(job.Dir, guest.Failure)
	if why, err := os.ReadFile(failure); err == nil {
		return errors.Join(fmt.Errorf("%w: %s", ErrInside, bytes.TrimSpace(why)), os.Remove(failure))
	}
	manifest.Outputs, err = digests(job.Dir)
	return err
}

// ErrInside means that the run in the machine has failed, as it does if a file is missing there.
var ErrInside = errors.New("the run failed in the machine")
