package hunt

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"schism/cluster"
	"schism/docker"
	"schism/history"
	"schism/internal/logtime"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// reuse keeps a cluster for several runs in turn of the same program. To start five containers and
// to remove them takes longer than many a run.
type reuse struct {
	// instead takes the place of the runtime's own Start, unless it is nil: see run.Options.Start.
	instead func(context.Context, cluster.Runtime, cluster.Spec) (cluster.Cluster, error)

	played func() // is called when the faults of the current run are over; may be nil

	dir     string          // for what the cluster writes; each run gets its part of that
	cluster cluster.Cluster // nil before the first run
	runs    int             // that have used the cluster
	paused  int             // the last of them in which the check recovery has paused nodes; 0: none
	// endStamps ends the notes on when the logs of the current run grew; nil between runs.
	endStamps func() error

	mu   sync.Mutex // guards the rest
	spec cluster.Spec
	seen map[string]int64 // the sizes of the files in dir when the run began
}

// start starts the cluster, or gives out that of the run before. The run gets the cluster itself:
// a wrapper would hide its optional interfaces.
func (r *reuse) start(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
	seen, err := r.sizes()
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	r.spec, r.seen = spec, seen
	r.mu.Unlock()
	if r.cluster == nil {
		own := spec
		if own.Dir, err = filepath.Abs(r.dir); err != nil {
			return nil, err
		}
		if err := os.MkdirAll(own.Dir, 0o755); err != nil {
			return nil, err
		}
		own.Report = func(i cluster.Incident) { r.current().Report(i) }
		own.Log = func(format string, args ...any) { r.current().Log(format, args...) }
		start := r.instead
		if start == nil {
			start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				return on.Start(ctx, spec)
			}
		}
		started, err := start(ctx, on, own)
		if err != nil {
			return nil, errors.Join(err, r.copyLogs())
		}
		r.cluster = started
	}
	r.runs++
	r.endStamps = logtime.StampCopies(spec.Dir, r.dir, spec.Nodes,
		func(node string) int64 { return seen[history.RunDir("").NodeLog(node)] })
	return r.cluster, nil
}

func (r *reuse) current() cluster.Spec {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.spec
}

// end removes the cluster.
func (r *reuse) end(ctx context.Context) (err error) {
	if r.cluster != nil {
		err = errors.Join(r.stopStamps(), r.cluster.Close(ctx))
		r.cluster, r.runs, r.paused = nil, 0, 0
	}
	return errors.Join(err, os.RemoveAll(r.dir))
}

// giveBack ends a run's use of the cluster. The run has the logs then.
func (r *reuse) giveBack(context.Context) error { return errors.Join(r.stopStamps(), r.copyLogs()) }

func (r *reuse) stopStamps() (err error) {
	if r.endStamps != nil {
		err, r.endStamps = r.endStamps(), nil
	}
	return err
}

// poolHolders starts the new clusters of a hunt in the networks of old ones, until end is called.
func poolHolders(ctx context.Context, engine *docker.Runtime, o *Options) (end func()) {
	pool := engine.NewPool()
	o.Run.Start = func(ctx context.Context, _ cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
		return pool.Start(ctx, spec)
	}
	return func() {
		if err := pool.Close(ctx); err != nil {
			o.Say("! %v", err)
		}
	}
}

// needsNewCluster reports whether a scenario may need disks, spares, images or a control port that
// the cluster of another run lacks. That is so for all faults which only a recipe can name. A key
// that the schedule names may also hold a value of that run.
func needsNewCluster(s *scenario.Scenario) bool {
	namesKey := false
	s.Nemesis.Each(func(step *nemesis.Step) { namesKey = namesKey || step.Ask != nil && step.Ask.Key != "" })
	return namesKey || s.Nemesis.OnDisk() || hasKind(s, func(k nemesis.Kind) bool {
		return k.Form.Text == "" || k.Form.Class == nemesis.Changes
	})
}

// lingers reports whether a scenario has a fault that can make a node exit much later, such as one
// of disks or clocks. The history of the next run would not show the cause, so the cluster must go.
func lingers(s *scenario.Scenario) bool {
	return needsNewCluster(s) || hasKind(s, func(k nemesis.Kind) bool { return k.Traits.Lingers })
}

func hasKind(s *scenario.Scenario, is func(nemesis.Kind) bool) bool {
	return slices.ContainsFunc(causes.Faults(s), func(name string) bool {
		kind, _ := nemesis.Find(name)
		return is(kind)
	})
}

func (r *reuse) sizes() (map[string]int64, error) {
	seen := make(map[string]int64)
	err := r.files(func(path string, size int64) error {
		seen[path] = size
		return nil
	})
	return seen, err
}

// copyLogs gives the run what the cluster has written since the run began.
func (r *reuse) copyLogs() error {
	return r.files(func(path string, size int64) error {
		if size == r.seen[path] {
			return nil
		}
		return copyFrom(filepath.Join(r.dir, path), r.seen[path], filepath.Join(r.spec.Dir, path))
	})
}

// files visits all files of the cluster, by their paths in dir.
func (r *reuse) files(visit func(path string, size int64) error) error {
	err := fs.WalkDir(os.DirFS(r.dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		return visit(path, info.Size())
	})
	if errors.Is(err, fs.ErrNotExist) { // there is no cluster yet
		return nil
	}
	return err
}

func copyFrom(path string, offset int64, to string) (err error) {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	if _, err := in.Seek(offset, io.SeekStart); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}

func faults(s *scenario.Scenario) []string { return causes.Faults(s) }
