package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/volume"

	"schism/cluster"
	"schism/cluster/mesh"
)

// resource is a container, volume or network with our labels.
type resource struct {
	what    string // description for people: "container schism-1a2b-n1"
	run     string
	kept    bool
	created time.Time
	// agent is the id of a holder whose agent was started and has not exited; "" for everything else.
	agent string
	// afterStart means that the thing only exists, or is only in this state, after an agent of the run
	// has been started.
	afterStart bool
	remove     func(context.Context) error
}

// Clean implements cluster.Cleaner.
func (r *Runtime) Clean(ctx context.Context, log io.Writer) ([]cluster.Remains, error) {
	return r.removeDead(ctx, func(resource) bool { return true }, hangUpTime, lines(log))
}

// CleanRun implements cluster.RunCleaner.
func (r *Runtime) CleanRun(ctx context.Context, run string, log io.Writer) ([]cluster.Remains, error) {
	return r.removeDead(ctx, func(t resource) bool { return t.run == run }, hangUpTime, lines(log))
}

func lines(log io.Writer) func(string, ...any) {
	return func(format string, args ...any) { fmt.Fprintf(log, format+"\n", args...) }
}

// sweep removes leftovers before a run starts, and logs one line for each dead run. It leaves alone
// what a person wanted to keep.
func (r *Runtime) sweep(ctx context.Context, log func(string, ...any)) error {
	removed, err := r.removeDead(ctx, func(t resource) bool { return !t.kept }, 0, func(string, ...any) {})
	for _, remains := range removed {
		log("removed leftovers of the dead run %s: %d containers, volumes and networks", remains.Run,
			len(remains.What))
	}
	return err
}

// maxRemovals limits how many resources are removed at the same time.
const maxRemovals = 8

// removeDead removes the resources that the function which accepts, if the schism process of their
// run is dead. It waits up to patience for a process that has only just died.
func (r *Runtime) removeDead(
	ctx context.Context, which func(resource) bool, patience time.Duration, log func(string, ...any),
) ([]cluster.Remains, error) {
	stages, err := r.resources(ctx)
	if err != nil {
		return nil, fmt.Errorf("docker: cannot list leftovers of runs: %w", err)
	}
	dead := r.deadRuns(ctx, slices.DeleteFunc(slices.Concat(stages[:]...), func(t resource) bool { return !which(t) }),
		patience, log)
	removed, err := removeRuns(ctx, stages, dead, log)
	var remains []cluster.Remains
	for _, t := range removed {
		log("removed %s of run %s", t.what, t.run)
		remains = note(remains, t.run, t.what)
	}
	if err != nil {
		return remains, fmt.Errorf("docker: %w", err)
	}
	return remains, nil
}

// removeRuns removes what belongs to these runs, stage by stage. It returns what this call removed.
func removeRuns(
	ctx context.Context, stages [3][]resource, runs map[string]bool, log func(string, ...any),
) (removed []resource, err error) {
	for _, stage := range stages {
		left := slices.DeleteFunc(stage, func(t resource) bool { return !runs[t.run] })
		for few := range slices.Chunk(left, maxRemovals) {
			gone, failed := removeTogether(ctx, few, log)
			removed, err = append(removed, gone...), errors.Join(err, failed)
		}
	}
	return removed, err
}

// deadRuns returns the runs among the resources whose schism process is dead. It logs why the
// others stay.
func (r *Runtime) deadRuns(
	ctx context.Context, resources []resource, patience time.Duration, log func(string, ...any),
) map[string]bool {
	runs := make(map[string][]resource)
	for _, t := range resources {
		runs[t.run] = append(runs[t.run], t)
	}
	names := slices.Sorted(maps.Keys(runs))
	alive := make([]string, len(names))
	var asking sync.WaitGroup
	for i, run := range names {
		asking.Go(func() { alive[i] = r.whyAlive(ctx, runs[run], patience) })
	}
	asking.Wait()
	dead := make(map[string]bool)
	for i, run := range names {
		dead[run] = alive[i] == ""
		if !dead[run] {
			log("run %s is not removed: %s", run, alive[i])
		}
	}
	return dead
}

// removeTogether returns the resources that this call removed. It is not an error if another clean
// was faster.
func removeTogether(
	ctx context.Context, resources []resource, log func(string, ...any),
) (removed []resource, err error) {
	done := make([]bool, len(resources))
	tasks := make([]func() error, len(resources))
	for i, t := range resources {
		tasks[i] = func() error {
			err := t.remove(ctx)
			done[i] = err == nil
			switch {
			case err == nil || errdefs.IsNotFound(err):
				return nil
			case errors.Is(err, errHeldByEngine):
				log("%s is not removed: %v", t.what, err)
				return nil
			}
			return fmt.Errorf("cannot remove %s: %w", t.what, err)
		}
	}
	err = mesh.Together(tasks...)
	for i, t := range resources {
		if done[i] {
			removed = append(removed, t)
		}
	}
	return removed, err
}

// removeContainer removes a container. If another clean is already removing it, it waits until the
// container is gone, because the volume and the network cannot be removed earlier.
func (r *Runtime) removeContainer(ctx context.Context, id string) error {
	err := r.engine.ContainerRemove(ctx, id, removal)
	// The engine has no error code for this case, only these words.
	if !errdefs.IsConflict(err) || !strings.Contains(err.Error(), "already in progress") {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, undoTime)
	defer cancel()
	gone, failed := r.engine.ContainerWait(ctx, id, container.WaitConditionRemoved)
	select {
	case <-gone:
		return errdefs.ErrNotFound
	case err := <-failed:
		return err
	}
}

// errHeldByEngine is caused by a bug of the engine (moby issues 17217 and 23302): if a start is
// interrupted while its container is being removed, an endpoint without a container may stay. No
// API call can remove it.
var errHeldByEngine = errors.New("the engine reports an endpoint in it, although there is no container; restart " +
	"the engine and try again")

// removeNetwork removes the network of a run, whose containers are gone. It disconnects others,
// such as the one in which schism runs.
func (r *Runtime) removeNetwork(ctx context.Context, id string) error {
	err := r.engine.NetworkRemove(ctx, id)
	if !errdefs.IsPermissionDenied(err) {
		return err
	}
	n, inspectErr := r.engine.NetworkInspect(ctx, id, network.InspectOptions{})
	if inspectErr != nil {
		return err
	}
	if len(n.Containers) == 0 {
		return errHeldByEngine
	}
	for other := range n.Containers {
		if err := r.engine.NetworkDisconnect(ctx, id, other, true); err != nil && !errdefs.IsNotFound(err) {
			return err
		}
	}
	return r.engine.NetworkRemove(ctx, id)
}

func note(remains []cluster.Remains, run, what string) []cluster.Remains {
	i := slices.IndexFunc(remains, func(r cluster.Remains) bool { return r.Run == run })
	if i < 0 {
		return append(remains, cluster.Remains{Run: run, What: []string{what}})
	}
	remains[i].What = append(remains[i].What, what)
	return remains
}

// resources lists what runs created, in three stages: the holders come after the containers that
// live in their namespaces, and before the volumes and networks. Podman insists on this order. The
// containers are queried last. Otherwise a run that is just starting could seem to have a volume
// but no agent.
func (r *Runtime) resources(ctx context.Context) (stages [3][]resource, err error) {
	ours := filters.NewArgs(filters.Arg("label", r.label))
	networks, err := r.engine.NetworkList(ctx, network.ListOptions{Filters: ours})
	if err != nil {
		return stages, err
	}
	for _, n := range networks {
		t := r.resource("network "+n.Name, n.Labels, n.Created)
		t.remove = func(ctx context.Context) error { return r.removeNetwork(ctx, n.ID) }
		stages[2] = append(stages[2], t)
	}
	volumes, err := r.engine.VolumeList(ctx, volume.ListOptions{Filters: ours})
	if err != nil {
		return stages, err
	}
	for _, v := range volumes.Volumes {
		t := r.resource("volume "+v.Name, v.Labels, time.Time{})
		t.afterStart = v.Labels[labelRole] != roleDisk
		t.remove = func(ctx context.Context) error { return r.engine.VolumeRemove(ctx, v.Name, false) }
		stages[2] = append(stages[2], t)
	}
	containers, err := r.engine.ContainerList(ctx, container.ListOptions{All: true, Filters: ours})
	if err != nil {
		return stages, err
	}
	for _, c := range containers {
		t := r.resource("container "+strings.TrimPrefix(strings.Join(c.Names, ","), "/"), c.Labels, time.Unix(c.Created, 0))
		isHolder := c.Labels[labelRole] == roleHolder
		t.afterStart = !isHolder || c.State != container.StateCreated
		if isHolder && (c.State == container.StateRunning || c.State == container.StatePaused) {
			t.agent = c.ID
		}
		t.remove = func(ctx context.Context) error { return r.removeContainer(ctx, c.ID) }
		stage := 0
		if isHolder {
			stage = 1
		}
		stages[stage] = append(stages[stage], t)
	}
	return stages, nil
}

func (r *Runtime) resource(what string, labels map[string]string, created time.Time) resource {
	return resource{what: what, run: labels[r.label], kept: labels[labelKept] != "", created: created}
}

// CleanImages removes the images that runs built, unless a container uses them. They are only a
// cache: the next run builds what it needs.
func (r *Runtime) CleanImages(ctx context.Context, log io.Writer) error {
	return r.removeImages(ctx, log, filters.NewArgs(filters.Arg("label", labelImage+"=image")))
}

func (r *Runtime) removeImages(ctx context.Context, log io.Writer, which filters.Args) error {
	images, err := r.engine.ImageList(ctx, image.ListOptions{Filters: which})
	if err != nil {
		return fmt.Errorf("docker: cannot list images: %w", err)
	}
	var errs []error
	for _, i := range images {
		name := strings.Join(i.RepoTags, ", ")
		_, err := r.engine.ImageRemove(ctx, i.ID, image.RemoveOptions{Force: len(i.RepoTags) > 1, PruneChildren: true})
		switch {
		case err == nil:
			fmt.Fprintf(log, "removed image %s\n", name)
		case errdefs.IsConflict(err):
			fmt.Fprintf(log, "image %s is in use\n", name)
		case !r.beingRemoved(ctx, i):
			errs = append(errs, fmt.Errorf("cannot remove image %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// beingRemoved explains a failed removal. If two processes remove an image at the same time, the
// engine returns strange errors to the later one ("reference does not exist", "unrecognized image
// ID"). In this case the image is gone, or has lost its names.
func (r *Runtime) beingRemoved(ctx context.Context, i image.Summary) bool {
	left, err := r.engine.ImageInspect(ctx, i.ID)
	return errdefs.IsNotFound(err) || err == nil && len(left.RepoTags) < len(i.RepoTags)
}
