// Package remote runs schism in a Kubernetes cluster for a user outside. It creates a namespace
// with one pod, sends schism and the scenario there, shows what the run prints, and brings the
// directory of the run back. The run goes on if this process ends.
package remote

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"schism/internal/pending"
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

	// Workers is above 0 for a hunt, which Lasts so long. Scenario is then its state.
	Workers int
	Lasts   time.Duration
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
	rights := rightsFor(namespaceOf(r.ID), r.Place.Namespace)
	if r.Workers > 0 {
		for _, verb := range []string{"create", "delete"} {
			rights = append(rights, right{Verb: verb, Group: "batch", Resource: "jobs", Namespace: namespaceOf(r.ID)})
		}
	}
	if err := k.allowed(ctx, rights); err != nil {
		return err
	}
	if r.Place.Namespace != "" {
		_, missing := Describe(ctx, r.Place)
		if err := cmp.Or(missing, k.free(ctx, r.Place.Namespace)); err != nil {
			return err
		}
	}
	fmt.Fprintf(r.Progress, "cluster %s, namespace %s; if this command ends early, the run continues: schism fetch %s "+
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
	return k.collect(context.WithoutCancel(ctx), r.ID, r.Dir, r.Progress)
}

// collect waits for the end of a run, brings its directory, and removes the run from the cluster.
func (k kubectl) collect(ctx context.Context, id, dir string, progress io.Writer) error {
	pending.Next(ctx, "the output of the run in the cluster")
	err := k.follow(ctx, id, progress)
	if err == nil {
		pending.Next(ctx, "the download of the run's directory")
		err = k.bring(ctx, id, dir)
	}
	if err == nil {
		return k.remove(ctx, id)
	}
	if state, asking := k.state(ctx, id); asking == nil && state == dead { // there is nothing to fetch later
		return errors.Join(err, k.remove(ctx, id))
	}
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
	if strings.TrimSpace(selector) == "" {
		return nil, errors.New("the selector is empty, and would select every pod of the namespace")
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

func namespaceOf(id string) string { return "schism-" + id }

// toPod returns the arguments of a command of kubectl for the run's own container. The cluster may
// have added others.
func toPod(verb, id string, more ...string) []string {
	return append([]string{verb, "--namespace", namespaceOf(id), kubernetes.RunPod, "--container", kubernetes.RunPod},
		more...)
}

// inPod runs a command in the run's pod.
func (k kubectl) inPod(ctx context.Context, id string, in io.Reader, command ...string) (string, error) {
	args := toPod("exec", id)
	if in != nil {
		args = append(args, "--stdin")
	}
	return k.run(ctx, in, append(append(args, "--"), command...)...)
}

// notFound is what kubectl says about a pod or a namespace that does not exist.
const notFound = "(NotFound)"

var errDeleted = errors.New("the pod of the run was deleted with its history; its faults end by themselves")

// follow copies what the run prints to out, until the run is over. If the connection breaks, it
// tries again for some minutes.
func (k kubectl) follow(ctx context.Context, id string, out io.Writer) error {
	const patience = 5 * time.Minute
	shown, first, last := 0, "", time.Now()
	for {
		logs := k.command(ctx, toPod("logs", id, "--follow")...)
		var complaints bytes.Buffer
		logs.Stderr = &complaints
		pipe, err := logs.StdoutPipe()
		if err == nil {
			err = logs.Start()
		}
		if err != nil {
			return err
		}
		over, resume := false, func() {}
		lines := bufio.NewReader(pipe)
		for n := 1; ; n++ {
			line, err := lines.ReadString('\n')
			if err != nil {
				break
			}
			last = time.Now()
			if n == 1 { // the run there says what it waits for
				resume = pending.Pause(ctx)
			}
			over = strings.TrimSpace(line) == kubernetes.Over
			if over {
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
		resume()
		_ = logs.Process.Kill()
		err = logs.Wait()
		pending.Seen(ctx, complaints.String())
		if over {
			return nil
		}
		if strings.Contains(complaints.String(), notFound) {
			return errDeleted
		}
		if time.Since(last) > patience {
			return fmt.Errorf("%w; the run continues: schism fetch %s --context %s",
				failed("kubectl logs", err, complaints.String()), id, k.context)
		}
		time.Sleep(time.Second)
	}
}

// bring unpacks the directory of a run that is over into dir.
func (k kubectl) bring(ctx context.Context, id, dir string) error {
	packed := k.command(ctx, toPod("exec", id, "--", kubernetes.Program, "pod", "pack")...)
	var complaints bytes.Buffer
	packed.Stderr = &complaints
	pipe, err := packed.StdoutPipe()
	if err == nil {
		err = packed.Start()
	}
	if err != nil {
		return err
	}
	unpacking := kubernetes.Unpack(pipe, dir)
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
	return nil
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
	return k.collect(ctx, id, dir, progress)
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
