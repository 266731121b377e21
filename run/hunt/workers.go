package hunt

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/docker"
	"schism/internal/wait"
	"schism/kubernetes"
	"schism/kubernetes/remote"
)

// On Kubernetes, each shard of a hunt is a pod of an indexed Job. One more pod, the hub, gives them
// the files and keeps copies of their directories. So neither an eviction nor the end of the user's
// command costs a finding.

// IDPrefix begins the id of a hunt in a cluster.
const IDPrefix = "hunt-"

// Workers says how a hunt runs on Kubernetes.
type Workers struct {
	Count    int
	Files    []string // of this machine, which the workers get at the same paths
	Args     []string // more arguments of schism hunt
	Progress io.Writer
}

// Run hunts in the cluster of the state's context, and merges the results into the empty dir.
func (w Workers) Run(ctx context.Context, state State, dir string) (*State, error) {
	s, err := state.Scenario()
	if err != nil {
		return nil, err
	}
	if p := s.Program("schism"); p.InContainer() || p.Running || p.Module.Command != "" {
		return nil, fmt.Errorf("workers hunt on child processes, and %s needs containers or a compiler: name a binary "+
			"under cluster, or write --runtime kubernetes in place of --workers", s.Cluster.Name())
	}
	place := s.Cluster.Kubernetes
	place.Context = cmp.Or(state.Context, place.Context)
	state.Format, state.Runtime, state.Context = format, "process", ""
	text, err := json.Marshal(state)
	if err != nil {
		return nil, err
	}
	own, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return fetched(dir, func(shards string) error {
		return remote.Run{ID: IDPrefix + cluster.NewID(time.Now()), Place: place, Scenario: text, Args: w.Args, Dir: shards,
			Workers: w.Count, Lasts: state.For, Progress: w.Progress,
			Programs: func(ctx context.Context, architecture string) (all []remote.Program, err error) {
				for _, file := range w.Files {
					all = append(all, remote.Program{From: file, To: file})
				}
				schism, err := docker.Static(ctx, own, architecture, func(format string, args ...any) {
					fmt.Fprintf(w.Progress, format+"\n", args...)
				})
				return append(all, remote.Program{From: schism, To: kubernetes.Program}), err
			}}.Do(ctx)
	})
}

// Fetch waits for the end of a hunt in the cluster that a context of kubectl names, and merges its
// results into the empty dir.
func Fetch(ctx context.Context, place, id, dir string, progress io.Writer) (*State, error) {
	return fetched(dir, func(shards string) error { return remote.Fetch(ctx, place, id, shards, progress) })
}

// fetched merges what download brings. After an error or with gaps, the shards and their logs stay.
func fetched(dir string, download func(shards string) error) (*State, error) {
	shards := filepath.Join(dir, "shards")
	if err := os.MkdirAll(shards, 0o755); err != nil {
		return nil, err
	}
	if err := download(shards); err != nil {
		_ = os.Remove(shards) // only if it is empty
		return nil, err
	}
	state, err := Merge([]string{shards}, dir)
	if err != nil || len(state.Gaps) > 0 {
		return state, err
	}
	return state, os.RemoveAll(shards)
}

// Crew is the workers of a hunt, as their hub sees them. kubernetes.Crew describes its methods.
type Crew interface {
	Pods(ctx context.Context) ([]kubernetes.Worker, error)
	Start(ctx context.Context, pod, name string, state []byte) error
	Read(ctx context.Context, pod, name string) (content []byte, over bool, err error)
	Bring(ctx context.Context, pod, dir string, without ...string) error
	Interrupt(ctx context.Context, pod string) error
	End(ctx context.Context) error
}

// hub gives shards to workers, and copies their directories.
type hub struct {
	Crew
	plan    *State
	dir     string
	say     func(format string, args ...any)
	ends    []time.Time // of each shard; zero: it has not begun
	workers map[string]*worker
	said    map[string]bool
}

// worker is a pod that has got its shard.
type worker struct {
	shard Shard
	state *State // the last copy
	over  bool
}

// The times of a hub.
const (
	hubPause  = 5 * time.Second
	hubReport = time.Minute
	lastRun   = 5 * time.Minute // a worker may need to end its runs
)

// Hub runs in the pod that keeps the results of count workers in dir, until all are over. plan is
// the state of a hunt that has not begun. If ctx ends, it interrupts the workers.
func Hub(ctx context.Context, crew Crew, count int, plan []byte, dir string, say func(string, ...any)) error {
	h := &hub{Crew: crew, plan: new(State), dir: dir, say: say, ends: make([]time.Time, count),
		workers: make(map[string]*worker), said: make(map[string]bool)}
	if err := json.Unmarshal(plan, h.plan); err != nil {
		return err
	}
	calls, began := context.WithoutCancel(ctx), time.Now()
	for reported, limit := began, began.Add(h.plan.For); ; wait.For(calls, hubPause) {
		if ctx.Err() != nil && limit.After(time.Now()) {
			limit = time.Now()
		}
		pods, err := h.Pods(calls)
		if err != nil {
			h.once("! %v", err)
		}
		busy := err != nil && time.Now().Before(limit.Add(h.plan.For+lastRun))
		for i := range count {
			busy = h.tend(calls, Shard{i, count}, pods, limit, ctx.Err() != nil) || busy
		}
		if !busy {
			return h.End(calls)
		}
		if time.Since(reported) >= hubReport {
			reported = time.Now()
			h.report()
		}
	}
}

// once says a thing the first time.
func (h *hub) once(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !h.said[text] {
		h.said[text] = true
		h.say("%s", text)
	}
}

// tend starts or copies the pod of a shard, and reports whether the shard goes on. No first pod
// starts after the limit.
func (h *hub) tend(ctx context.Context, shard Shard, pods []kubernetes.Worker, limit time.Time, stop bool) bool {
	end := &h.ends[shard.Index]
	for _, w := range h.workers {
		if w.shard == shard && w.over {
			return false
		}
	}
	for _, pod := range pods {
		switch w := h.workers[pod.Name]; {
		case pod.Index != shard.Index:
		case pod.Missing != "" && w == nil:
			h.once("worker %v waits: %s", shard, pod.Missing)
		case pod.Missing != "":
		case w != nil:
			if stop {
				_ = h.Interrupt(ctx, pod.Name) // it may be over
			}
			if h.copy(ctx, pod.Name, w); w.over && !stop && w.state.Spent < w.state.For {
				log, _ := os.ReadFile(filepath.Join(h.dir, pod.Name, kubernetes.WorkerLog)) // it may have none
				_, why, _ := strings.Cut(string(log), "schism: ")
				h.say("! worker %v has ended early: %s", shard, strings.TrimSpace(why))
			}
			return !w.over && time.Now().Before(end.Add(lastRun))
		case !stop && time.Now().Before(cmp.Or(*end, limit)):
			h.start(ctx, pod.Name, shard)
			return true
		}
	}
	return !stop && time.Now().Before(cmp.Or(*end, limit))
}

// start gives a pod its shard. The successor of a lost pod gets the rest of the time, and other
// runs.
func (h *hub) start(ctx context.Context, pod string, shard Shard) {
	state, end := *h.plan, &h.ends[shard.Index]
	if state.Shard = shard; !end.IsZero() {
		state.For, state.Seed = time.Until(*end), state.Seed+10*uint64(len(h.workers))
	}
	text, err := json.Marshal(state)
	if err == nil {
		err = h.Start(ctx, pod, stateFile, text)
	}
	switch {
	case err != nil:
		h.once("! worker %v cannot start: %v", shard, err)
		return
	case end.IsZero():
		*end = time.Now().Add(state.For)
		h.say("worker %v hunts in the pod %s", shard, pod)
	default:
		h.say("worker %v has lost its pod, but no finding; %s goes on for %v", shard, pod, state.For.Round(time.Second))
	}
	h.workers[pod] = &worker{shard: shard, state: new(State)}
}

// copy brings the state of a worker, and its findings if they have changed. It names a finding only
// when it has its files.
func (h *hub) copy(ctx context.Context, pod string, w *worker) {
	text, over, err := h.Read(ctx, pod, stateFile)
	state, dir := new(State), filepath.Join(h.dir, pod)
	if err != nil || json.Unmarshal(text, state) != nil {
		return // the next round sees whether the pod is gone
	}
	if over || progressOf(state) != progressOf(w.state) {
		without := []string{trials, clusters + "*", "*.new", "runs"}
		if over {
			without = without[:len(without)-1]
		}
		next := filepath.Join(h.dir, ".next")
		err = cmp.Or(os.RemoveAll(next), os.Mkdir(next, 0o755))
		if err = cmp.Or(err, h.Bring(ctx, pod, next, without...)); err == nil {
			err = move(next, dir)
		}
	}
	if err = cmp.Or(err, os.MkdirAll(dir, 0o755)); err == nil {
		err = replace(filepath.Join(dir, stateFile), text)
	}
	if err != nil {
		h.once("! worker %v: %v", w.shard, errors.Join(err, os.RemoveAll(filepath.Join(h.dir, ".next"))))
		return
	}
	for _, f := range state.Ranked() {
		if !h.said[pod+f.Name] {
			h.said[pod+f.Name] = true
			h.say("worker %v: %s", w.shard, f.Message)
		}
	}
	w.state, w.over = state, over
}

// progressOf changes when the files of a finding do.
func progressOf(s *State) (text string) {
	for _, f := range s.Findings {
		text += fmt.Sprint(f.Name, f.Runs[0], f.Has, f.Stage, f.Failed, f.Of, f.Control, f.Took)
	}
	return text
}

func (h *hub) report() {
	sum, findings := State{Verdicts: make(map[string]int)}, 0
	for _, w := range h.workers {
		findings += len(w.state.Ranked())
		for verdict, n := range w.state.Verdicts {
			sum.Verdicts[verdict] += n
		}
	}
	h.say("all workers: %s; %s before the merge", cmp.Or(sum.Counts(), "no run is over yet"),
		checker.ShowCount(findings, "finding"))
}
