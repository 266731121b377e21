package kubernetes

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path"
	"strconv"
	"strings"
	"time"
)

// The workers of a hunt are the pods of one indexed Job. The pod of the run sends them their files,
// as it does to agents.
const (
	workersJob = "workers"
	roleWorker = "worker"

	// WorkerLog has what a worker printed, in the directory of its hunt.
	WorkerLog = "worker.log"
)

func jobPath(namespace string) string {
	return "/apis/batch/v1/namespaces/" + namespace + "/jobs/" + workersJob
}

// WorkerObjects are the Job of count workers that hunt for some time, and the right of the run's
// pod to delete it.
func WorkerObjects(namespace, run string, place Place, count int, lasts time.Duration) any {
	labels := object{LabelRun: run, labelRole: roleWorker}
	apart := object{"preferredDuringSchedulingIgnoredDuringExecution": []object{{"weight": 100,
		"podAffinityTerm": object{"topologyKey": "kubernetes.io/hostname", "labelSelector": object{"matchLabels": labels}}}}}
	affinity := preferring(cmp.Or(place.Architecture, withWallClocks))
	affinity["podAntiAffinity"] = apart
	pod := newPod("", run, roleWorker, cmp.Or(place.Image, usualImage), object{
		"command": []string{"sh", "-c", waitFor, Program, "pod", "work"},
		"env":     []object{{"name": "TMPDIR", "value": dataFolder}},
		// Its nodes get network namespaces, disks that can fail, and wrong clocks.
		"securityContext": object{"privileged": true},
		"resources":       object{"requests": object{"cpu": "1"}},
	}, object{"restartPolicy": "Never", "affinity": affinity,
		"shareProcessNamespace": true}) // then the first process of the pod collects the children of killed nodes
	pullWith(pod, secretNames(place))
	named := func(name string) object {
		return object{"name": name, "namespace": namespace, "labels": object{LabelRun: run}}
	}
	return object{"apiVersion": "v1", "kind": "List", "items": []object{
		{"apiVersion": rbac + "/v1", "kind": "Role", "metadata": named(workersJob), "rules": []object{{
			"apiGroups": []string{"batch"}, "resources": []string{"jobs"}, "verbs": []string{"delete"}}}},
		{"apiVersion": rbac + "/v1", "kind": "RoleBinding", "metadata": named(workersJob),
			"subjects": []object{{"kind": "ServiceAccount", "name": RunPod, "namespace": namespace}},
			"roleRef":  object{"apiGroup": rbac, "kind": "Role", "name": workersJob}},
		{"apiVersion": "batch/v1", "kind": "Job", "metadata": named(workersJob), "spec": object{
			"completionMode": "Indexed", "completions": count, "parallelism": count,
			"backoffLimit":          10 * count,                           // an eviction counts as a failure
			"activeDeadlineSeconds": int((2*lasts + time.Hour).Seconds()), // in case the pod of the run is lost
			"template":              object{"metadata": object{"labels": labels}, "spec": pod["spec"]}}},
	}}
}

func secretNames(place Place) (names []string) {
	for _, secret := range place.PullSecrets {
		names = append(names, path.Base(secret))
	}
	return names
}

// Worker is a pod of a hunt.
type Worker struct {
	Name    string
	Index   int    // from 0; a pod that replaces another one has the same
	Missing string // why it does not run; empty: it does
}

// Crew is the workers of a hunt, as the pod of its run sees them.
type Crew struct {
	api       *API
	namespace string
	Order     Order
}

// OwnCrew returns the workers of the hunt in this pod, and the folder for their results.
func OwnCrew() (c *Crew, results string, err error) {
	c = new(Crew)
	if c.api, c.namespace, err = ownAPI(); err == nil {
		c.Order, err = readOrder()
	}
	return c, runFolder, err
}

// Pods returns those of the workers.
func (c *Crew) Pods(ctx context.Context) (all []Worker, err error) {
	var found struct{ Items []pod }
	query := url.Values{"labelSelector": {labelRole + "=" + roleWorker}}
	if err := c.api.call(ctx, "GET", podsPath(c.namespace)+"?"+query.Encode(), nil, &found); err != nil {
		return nil, err
	}
	for _, p := range found.Items {
		w := Worker{Name: p.Metadata.Name}
		w.Index, _ = strconv.Atoi(p.Metadata.Annotations["batch.kubernetes.io/job-completion-index"]) // the Job sets it
		if !p.runs() {
			w.Missing = cmp.Or(p.missing(), "Pending")
		}
		all = append(all, w)
	}
	return all, nil
}

// transferTime limits one command in a worker. A pod on a lost machine never answers.
const transferTime = 2 * time.Minute

func (c *Crew) run(ctx context.Context, pod string, in io.Reader, out io.Writer, command ...string) error {
	ctx, cancel := context.WithTimeout(ctx, transferTime)
	defer cancel()
	return c.api.run(ctx, c.namespace, pod, roleWorker, in, out, command)
}

// Start sends a worker the first file of its directory, and then all that this pod has got. The
// worker begins when schism arrives.
func (c *Crew) Start(ctx context.Context, pod, name string, content []byte) error {
	if err := c.run(ctx, pod, bytes.NewReader(content), io.Discard, "sh", "-c", Receive, runFolder+"/"+name); err != nil {
		return err
	}
	for _, path := range append([]string{OrderFile}, c.Order.Files...) {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		err = c.run(ctx, pod, file, io.Discard, "sh", "-c", Receive, path)
		if file.Close(); err != nil {
			return fmt.Errorf("cannot send %s: %w", path, err)
		}
	}
	return nil
}

// Read returns a file of a worker's directory, and whether its hunt was over before that.
func (c *Crew) Read(ctx context.Context, pod, name string) (content []byte, over bool, err error) {
	var out bytes.Buffer
	err = c.run(ctx, pod, nil, &out, "sh", "-c", `[ -e "$0" ] && printf over; cat "$1"`, OverFile, runFolder+"/"+name)
	content, over = bytes.CutPrefix(out.Bytes(), []byte("over"))
	return content, over, err
}

// Bring copies a worker's directory into dir, without the names at its top that match a pattern.
func (c *Crew) Bring(ctx context.Context, pod, dir string, without ...string) error {
	in, out := io.Pipe()
	go func() {
		out.CloseWithError(c.run(ctx, pod, nil, out, append([]string{Program, "pod", "pack"}, without...)...))
	}()
	err := Unpack(in, dir)
	_, rest := io.Copy(io.Discard, in) // it has the error of the command
	return cmp.Or(rest, err)
}

// Interrupt asks a worker to end early.
func (c *Crew) Interrupt(ctx context.Context, pod string) error {
	const once = `mkdir "$0.interrupted" && exec "$0" pod interrupt` // a second signal would not wait for the runs
	return c.run(ctx, pod, nil, io.Discard, "sh", "-c", once, Program)
}

// End removes all workers.
func (c *Crew) End(ctx context.Context) error {
	return c.api.call(ctx, "DELETE", jobPath(c.namespace), object{"propagationPolicy": "Background"}, nil)
}

// Work is the program of a worker's pod. It hunts, and keeps the results until the pod is removed.
func Work(ctx context.Context, stderr io.Writer) error {
	order, err := readOrder()
	if err != nil {
		return err
	}
	log, err := os.Create(runFolder + "/" + WorkerLog)
	if err != nil {
		return err
	}
	defer log.Close()
	out := io.MultiWriter(stderr, log)
	err = await(order.command(ctx, out, append([]string{"hunt", "--resume", runFolder}, order.Args...)...))
	if exit := new(exec.ExitError); errors.As(err, &exit) && !exit.Exited() {
		return err // it was killed, so the Job starts another pod
	} else if err != nil && !errors.As(err, &exit) {
		fmt.Fprintln(out, "schism:", strings.TrimSpace(err.Error()))
	}
	if err := os.WriteFile(OverFile, nil, 0o644); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
