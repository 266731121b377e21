// Package remote runs schism in a Kubernetes cluster for a user outside. It creates a namespace
// with one pod, sends schism and the scenario there, shows what the run prints, and brings the
// directory of the run back. The run goes on if this process ends.
package remote

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"schism/kubernetes"
)

// Run is a run that is carried out in a cluster.
type Run struct {
	ID    string // as of cluster.Spec.Run
	Place kubernetes.Place
	// Programs returns what is sent, in order, to a Linux machine of this architecture.
	Programs func(ctx context.Context, architecture string) ([]Program, error)

	Scenario []byte   // with everything chosen
	Args     []string // more arguments of schism run
	Dir      string   // an empty folder for what the run leaves
	Progress io.Writer
}

// Program is an executable, with its paths on this machine and in the pod of a run.
type Program struct{ From, To string }

// Do returns when the directory of the run is in r.Dir. If ctx ends, it asks the run to end early,
// as an interrupt does.
func (r Run) Do(ctx context.Context) error {
	k, err := find(ctx, r.Place.Context)
	if err != nil {
		return err
	}
	began := time.Now()
	if err := k.allowed(ctx, rightsFor(namespaceOf(r.ID), r.Place.Namespace)); err != nil {
		return err
	}
	if r.Place.Namespace != "" {
		_, missing := Describe(ctx, r.Place)
		if err := cmp.Or(missing, k.free(ctx, r.Place.Namespace)); err != nil {
			return err
		}
	}
	fmt.Fprintf(r.Progress, "cluster %s, namespace %s; if this command ends early, the run goes on: schism fetch %s "+
		"--context %s\n", k.context, namespaceOf(r.ID), r.ID, k.context)
	if err := r.send(ctx, k); err != nil {
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
		defer cancel()
		return errors.Join(err, k.remove(undo, r.ID))
	}
	fmt.Fprintf(r.Progress, "schism runs in the cluster after %v\n", time.Since(began).Round(time.Millisecond))
	defer context.AfterFunc(ctx, func() {
		interrupt, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		if _, err := k.inPod(interrupt, r.ID, nil, kubernetes.Program, "pod", "interrupt"); err != nil {
			fmt.Fprintln(r.Progress, err)
		}
	})()
	ctx = context.WithoutCancel(ctx)
	if err := k.follow(ctx, r.ID, r.Progress); err != nil {
		return err
	}
	return k.bring(ctx, r.ID, r.Dir)
}

// variable is the name of an environment variable in a scenario: see strictyaml.Expand.
var variable = regexp.MustCompile(`\$\{([A-Za-z_][A-Za-z0-9_]*)\}`)

// send starts the run's pod, and the run in it.
func (r Run) send(ctx context.Context, k kubectl) error {
	if err := k.create(ctx, r.ID, r.Place); err != nil {
		return err
	}
	machine, err := k.inPod(ctx, r.ID, nil, "uname", "-m")
	if err != nil {
		return err
	}
	programs, err := r.Programs(ctx, architectureOf(strings.TrimSpace(machine)))
	if err != nil {
		return err
	}
	order := kubernetes.Order{Scenario: string(r.Scenario), Args: r.Args}
	for _, p := range programs {
		order.Path = append(order.Path, filepath.Dir(p.To))
	}
	for _, found := range variable.FindAllSubmatch(r.Scenario, -1) {
		if value, set := os.LookupEnv(string(found[1])); set {
			order.Env = append(order.Env, string(found[1])+"="+value)
		}
	}
	text, err := json.Marshal(order)
	if err != nil {
		return err
	}
	if _, err := k.inPod(ctx, r.ID, bytes.NewReader(text), "sh", "-c", `cat >"$0"`, kubernetes.OrderFile); err != nil {
		return err
	}
	for _, p := range programs {
		if err := k.upload(ctx, r.ID, p); err != nil {
			return err
		}
	}
	return nil
}

func (k kubectl) upload(ctx context.Context, id string, p Program) error {
	program, err := os.Open(p.From)
	if err != nil {
		return err
	}
	defer program.Close()
	_, err = k.inPod(ctx, id, program, "sh", "-c", kubernetes.Receive, p.To)
	return err
}

// Select returns the names of the pods that a label selector selects, in order.
func Select(place, namespace, selector string) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	k, err := find(ctx, place)
	if err != nil {
		return nil, err
	}
	if namespace == "" {
		return nil, errors.New("a selector needs a namespace with pods that run")
	}
	names, err := k.run(ctx, nil, "get", "pods", "--namespace", namespace, "--selector", selector, "--output",
		"jsonpath={.items[*].metadata.name}")
	if err == nil && names == "" {
		err = fmt.Errorf("the namespace %s of %s has no pod with %s", namespace, place, selector)
	}
	return strings.Fields(names), err
}

// architectureOf returns how Go names an architecture that uname names.
func architectureOf(machine string) string {
	switch machine {
	case "x86_64":
		return "amd64"
	case "aarch64":
		return "arm64"
	}
	return machine
}

func namespaceOf(id string) string { return "schism-" + id }

// create makes the namespace of a run, and returns when the run's pod waits for schism. Everything
// outside of the namespace belongs to it, so the cluster removes it with the namespace.
func (k kubectl) create(ctx context.Context, id string, place kubernetes.Place) error {
	encode := func(v any) (*bytes.Reader, error) {
		text, err := json.Marshal(v)
		return bytes.NewReader(text), err
	}
	text, err := encode(kubernetes.Namespace(namespaceOf(id), id))
	if err != nil {
		return err
	}
	uid, err := k.run(ctx, text, "create", "--output", "jsonpath={.metadata.uid}", "--filename", "-")
	if err != nil {
		return err
	}
	if place.Image, err = k.prepare(ctx, namespaceOf(id), place); err != nil {
		return err
	}
	if text, err = encode(kubernetes.RunObjects(namespaceOf(id), id, uid, place)); err != nil {
		return err
	}
	if _, err := k.run(ctx, text, "create", "--filename", "-"); err != nil {
		return err
	}
	_, err = k.run(ctx, nil, "wait", "--namespace", namespaceOf(id), "--for", "condition=Ready", "--timeout", "3m",
		"pod/"+kubernetes.RunPod)
	if err != nil {
		why, _ := k.run(ctx, nil, "get", "--namespace", namespaceOf(id), "pod", kubernetes.RunPod, "--output",
			"jsonpath={.status.containerStatuses[*].state.waiting.message}{.status.conditions[?(@.status=='False')].message}")
		return fmt.Errorf("the pod of the run does not start: %w: %s", err, why)
	}
	return nil
}

// free returns an error if another run is at work in a namespace of others. Each such run has a
// role there.
func (k kubectl) free(ctx context.Context, namespace string) error {
	roles, err := k.run(ctx, nil, "get", "roles", "--namespace", namespace, "--selector", kubernetes.LabelRun, "--output",
		"jsonpath={.items[*].metadata.name}")
	if err != nil {
		return err
	}
	for _, role := range strings.Fields(roles) {
		other := strings.TrimPrefix(role, namespaceOf(""))
		if state, err := k.state(ctx, other); err == nil && state == goesOn {
			return fmt.Errorf("run %s is at work in the namespace %s; wait for its end", other, namespace)
		}
	}
	return nil
}

// prepare applies the manifests, and chooses the image for the pods of schism: that of the database
// is on the machines already.
func (k kubectl) prepare(ctx context.Context, own string, place kubernetes.Place) (image string, err error) {
	for _, path := range place.Manifests {
		if _, err := k.run(ctx, nil, "apply", "--namespace", own, "--filename", path); err != nil {
			return "", err
		}
	}
	if place.Image != "" || len(place.Pods) == 0 {
		return place.Image, nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		image, err = k.run(ctx, nil, "get", "pod", "--namespace", cmp.Or(place.Namespace, own), place.Pods[0], "--output",
			"jsonpath={.spec.containers[0].image}")
		if err == nil || len(place.Manifests) == 0 || ctx.Err() != nil {
			return image, err
		}
		time.Sleep(time.Second) // a controller of the cluster has yet to create it
	}
}

// inPod runs a command in the run's pod.
func (k kubectl) inPod(ctx context.Context, id string, in io.Reader, command ...string) (string, error) {
	args := []string{"exec", "--namespace", namespaceOf(id), kubernetes.RunPod}
	if in != nil {
		args = append(args, "--stdin")
	}
	return k.run(ctx, in, append(append(args, "--"), command...)...)
}

// notFound is what kubectl says about a pod or a namespace that does not exist.
const notFound = "(NotFound)"

var errDeleted = errors.New("the pod of the run was deleted with its history; its faults end by themselves, and " +
	"`schism clean --runtime kubernetes` removes the rest")

// follow copies what the run prints to out, until the run is over. If the connection breaks, it
// tries again for some minutes.
func (k kubectl) follow(ctx context.Context, id string, out io.Writer) error {
	const patience = 5 * time.Minute
	shown, first, last := 0, "", time.Now()
	for {
		logs := k.command(ctx, "logs", "--namespace", namespaceOf(id), "--follow", kubernetes.RunPod)
		var complaints bytes.Buffer
		logs.Stderr = &complaints
		pipe, err := logs.StdoutPipe()
		if err == nil {
			err = logs.Start()
		}
		if err != nil {
			return err
		}
		over := false
		lines := bufio.NewReader(pipe)
		for n := 1; ; n++ {
			line, err := lines.ReadString('\n')
			if err != nil {
				break
			}
			last = time.Now()
			if over = strings.TrimSpace(line) == kubernetes.Over; over {
				break
			}
			if n == 1 && line != first { // a new log: the pod was killed, or the cluster rotated the old one
				shown, first = 0, line
			}
			if n > shown {
				shown = n
				fmt.Fprint(out, line)
			}
		}
		_ = logs.Process.Kill()
		err = logs.Wait()
		if over {
			return nil
		}
		if strings.Contains(complaints.String(), notFound) {
			return errDeleted
		}
		if time.Since(last) > patience {
			return fmt.Errorf("%w; the run goes on: schism fetch %s --context %s",
				failed("kubectl logs", err, complaints.String()), id, k.context)
		}
		time.Sleep(time.Second)
	}
}

// bring unpacks the directory of a run that is over into dir, and removes the run from the cluster.
func (k kubectl) bring(ctx context.Context, id, dir string) error {
	packed := k.command(ctx, "exec", "--namespace", namespaceOf(id), kubernetes.RunPod, "--", kubernetes.Program, "pod",
		"pack")
	var complaints bytes.Buffer
	packed.Stderr = &complaints
	pipe, err := packed.StdoutPipe()
	if err == nil {
		err = packed.Start()
	}
	if err != nil {
		return err
	}
	unpacking := unpack(pipe, dir)
	_, _ = io.Copy(io.Discard, pipe)
	if err := packed.Wait(); err != nil {
		if strings.Contains(complaints.String(), notFound) {
			return errDeleted
		}
		return failed("kubectl exec schism pod pack", err, complaints.String())
	}
	if unpacking != nil {
		return fmt.Errorf("cannot bring the directory of the run: %w", unpacking)
	}
	return k.remove(ctx, id)
}

func unpack(packed io.Reader, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	files := tar.NewReader(packed)
	for {
		header, err := files.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}
		if err := root.MkdirAll(filepath.Dir(header.Name), 0o755); err != nil {
			return err
		}
		file, err := root.Create(header.Name)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, files)
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
	}
}

// remove removes everything of a run. The cluster goes on with it when this returns.
func (k kubectl) remove(ctx context.Context, id string) error {
	_, err := k.run(ctx, nil, "delete", "namespace", namespaceOf(id), "--ignore-not-found", "--wait=false")
	return err
}

// Fetch brings the directory of a run from a cluster, and removes the run there. It first waits for
// the end of the run, and shows what that prints.
func Fetch(ctx context.Context, place, id, dir string, progress io.Writer) error {
	k, err := find(ctx, place)
	if err != nil {
		return err
	}
	if _, err := k.run(ctx, nil, "get", "--namespace", namespaceOf(id), "pod", kubernetes.RunPod); err != nil {
		return fmt.Errorf("the cluster %s has no run %s, or it was fetched already: %w", place, id, err)
	}
	if err := k.follow(ctx, id, progress); err != nil {
		return err
	}
	return k.bring(ctx, id, dir)
}

// Describe lists the pods of a place that run already, a line each.
func Describe(ctx context.Context, place kubernetes.Place) (string, error) {
	k, err := find(ctx, place.Context)
	if err != nil {
		return "", err
	}
	const columns = "custom-columns=POD:.metadata.name,MACHINE:.spec.nodeName,ADDRESS:.status.podIP," +
		"IMAGE:.spec.containers[*].image,STATE:.status.phase"
	return k.run(ctx, nil, append([]string{"get", "pods", "--namespace", place.Namespace, "--output", columns},
		place.Pods...)...)
}
