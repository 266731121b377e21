package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"schism/clients/exec"
	"schism/cluster"
	"schism/docker"
	"schism/history"
	"schism/kubernetes/remote"
)

// runAway sends the run to its cluster, waits for its end, and judges what it brought back.
func (r *run) runAway(ctx context.Context, there cluster.Remote) (*Outcome, error) {
	if r.o.Keep {
		return nil, fmt.Errorf("the %s runtime keeps no clusters: leave out --keep", there.Name())
	}
	if _, program := r.s.Client.Options.(*exec.Driver); program && r.o.Remote == nil {
		return nil, errors.New("a client program stays on this machine, and cannot reach the pods: use a driver")
	}
	if err := r.s.LackingOn(there); err != nil {
		return nil, fmt.Errorf("the %s runtime lacks faults of the scenario: %w", there.Name(), err)
	}
	if err := r.s.CheckNodes(r.o.Binary); err != nil {
		return nil, err
	}
	ctx, stop := showWaits(ctx, r.s.Name, "the cluster to take the run", r.o.Progress)
	defer stop()
	if place := r.s.Cluster.Kubernetes; place.Namespace != "" && !r.o.Yes {
		return nil, fmt.Errorf("faults and clients would strike pods in the namespace %s, which schism did not create: "+
			"look at `schism plan`, and add --yes", place.Namespace)
	}
	if r.o.Context != "" {
		r.s.Cluster.Kubernetes.Context = r.o.Context // a repeat runs where this one did
	}
	text, err := r.s.Encode()
	if err != nil {
		return nil, err
	}
	job := cluster.Job{
		Run: cluster.NewID(time.Now()), Place: r.s.Cluster.Kubernetes, Scenario: text,
		Nodes: r.s.Cluster.Options.Program(r.o.Binary), Binary: r.o.Binary, Static: docker.Static,
		Files: r.s.RequestFiles(), Dir: string(r.dir), Progress: receive(r.o.Progress),
	}
	if r.o.StopOnAnomaly {
		job.Args = append(job.Args, "--stop-on-anomaly")
	}
	if r.o.MaxData != 0 {
		job.Args = append(job.Args, fmt.Sprint("--max-data=", max(0, r.o.MaxData)))
	}
	if err := there.Send(ctx, job); err != nil {
		return nil, err
	}
	return judgeFetched(ctx, r.dir)
}

func judgeFetched(ctx context.Context, dir history.RunDir) (*Outcome, error) {
	if _, err := os.Stat(dir.History()); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the run in the cluster failed before it had a history%s\n  its log is in %s",
			failureIn(dir), dir)
	}
	result, err := Check(context.WithoutCancel(ctx), dir)
	if result == nil {
		return nil, fmt.Errorf("the run in the cluster has no verdict: %w; what it left is in %s", err, dir)
	}
	return &Outcome{Dir: dir, Result: result, Unwritten: err}, nil
}

// failureIn returns what follows runFailed in the log of a run, or "".
func failureIn(dir history.RunDir) string {
	log, _ := os.ReadFile(dir.Log()) // the run may have ended before it had one
	_, why, _ := strings.Cut(string(log), runFailed)
	return strings.TrimSpace(why)
}

// Fetch waits for the end of a run in the Kubernetes cluster that a context of kubectl names, and
// brings it to the directory out; "": one below store.
func Fetch(ctx context.Context, place, id, out string, progress io.Writer) (*Outcome, error) {
	dir, err := history.MakeRunDir(cmp.Or(out, filepath.Join("store", "fetched", id)))
	if err != nil {
		return nil, err
	}
	ctx, stop := showWaits(ctx, id, "the cluster to find the run", progress)
	defer stop()
	if err := remote.Fetch(ctx, place, id, string(dir), receive(progress)); err != nil {
		return nil, err
	}
	return judgeFetched(ctx, dir)
}
