package recording

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/cmd/internal/recording/gdb"
	"schism/history"
	"schism/internal/untar"
)

// Recording is a recorded run whose files are checked and ready. Close removes its copies.
type Recording struct {
	*Manifest
	Dir history.RunDir

	work string
	qemu string // the version on this host
}

// Open takes the directory of a recorded run, or its pack.
func Open(ctx context.Context, path string) (_ *Recording, err error) {
	r := &Recording{Dir: history.RunDir(path)}
	if r.work, err = os.MkdirTemp("", "schism-replay-"); err != nil {
		return nil, err
	}
	if err := r.open(ctx, path); err != nil {
		r.Close()
		return nil, fmt.Errorf("cannot replay %s: %w", path, err)
	}
	return r, nil
}

func (r *Recording) open(ctx context.Context, path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.IsDir() {
		r.Dir, err = unpack(path, filepath.Join(r.work, "pack"))
	}
	if err != nil {
		return err
	}
	if r.Manifest, err = describe(r.Dir); err != nil {
		return err
	}
	if r.qemu, err = QEMU(ctx); err != nil {
		return err
	}
	if series(r.qemu) != r.Series() {
		return fmt.Errorf("it was recorded with QEMU %s, and this one is %s: install QEMU %s, or use a "+
			"container that has it (docs/replay.md)", r.QEMU, r.qemu, r.Series())
	}
	return r.restore(r.Dir, r.work)
}

// unpack returns the directory of the run in a pack.
func unpack(pack, into string) (history.RunDir, error) {
	in, err := os.Open(pack)
	if err != nil {
		return "", err
	}
	defer in.Close()
	unzipped, err := gzip.NewReader(in)
	if err != nil {
		return "", errors.New("it is neither the directory of a run nor a pack")
	}
	if err := errors.Join(os.Mkdir(into, 0o755), untar.Into(into, unzipped)); err != nil {
		return "", fmt.Errorf("unpack it: %w; if it is damaged, get another copy", err)
	}
	folders, err := os.ReadDir(into)
	if err != nil || len(folders) != 1 {
		return "", errors.New("the archive is not a pack: a pack has exactly one top folder")
	}
	return history.RunDir(filepath.Join(into, folders[0].Name())), nil
}

// Close removes the copies.
func (r *Recording) Close() { _ = os.RemoveAll(r.work) } // it is a temporary folder

// Watch says how a replay is shown and where it stops.
type Watch struct {
	Console  func(line string)
	Progress func(share float64)
	// Look is called with the machine before it starts, unless it is nil. The replay goes on when
	// it returns.
	Look func(*Stopped) error
}

// Replay executes the run again, and writes its files into an empty directory. It writes nothing
// unless each file is the recorded one.
func (r *Recording) Replay(ctx context.Context, into history.RunDir, w Watch) error {
	q, err := start(r.work, r.Machine.arguments("replay", eventsFile), w.Look != nil, w.Console)
	if err != nil {
		return r.diverged(err)
	}
	defer q.kill()
	defer context.AfterFunc(ctx, func() { _ = q.cmd.Process.Kill() })()
	q.held.Store(w.Look != nil)
	over := make(chan error, 1)
	go func() {
		err := q.await(ctx, func(n int64) { w.Progress(min(1, float64(n)/float64(r.Instructions))) })
		if err != nil {
			_ = q.cmd.Process.Kill() // Look may wait for it
		}
		over <- err
	}()
	if w.Look == nil {
		err = q.ask("cont", nil, nil)
	} else if err = r.look(q, w.Look); err != nil && !errors.Is(err, gdb.ErrLost) {
		return err
	}
	files := filepath.Join(r.work, runFolder)
	if err = cmp.Or(<-over, err); err == nil {
		err = cmp.Or(q.results(files), r.compare(files))
	}
	if err != nil {
		return cmp.Or(ctx.Err(), r.diverged(err))
	}
	return os.CopyFS(string(into), os.DirFS(files))
}

// compare returns an error unless a folder has exactly the recorded files.
func (r *Recording) compare(folder string) error {
	got, err := digests(folder)
	if err != nil {
		return err
	}
	names := slices.Concat(slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(r.Outputs)))
	names = slices.DeleteFunc(names, func(name string) bool { return got[name] == r.Outputs[name] })
	if slices.Sort(names); len(names) > 0 {
		return fmt.Errorf("these files are not the recorded ones: %s", strings.Join(slices.Compact(names), ", "))
	}
	return nil
}

func (r *Recording) diverged(why error) error {
	advice := "try it once more; if it diverges again, record the run again"
	if r.qemu != r.QEMU {
		advice = fmt.Sprintf("it was recorded with QEMU %s, and this one is %s: install that version", r.QEMU, r.qemu)
	}
	return fmt.Errorf("the replay has diverged from the recording, so it has no verdict: %w\n  %s", why, advice)
}
