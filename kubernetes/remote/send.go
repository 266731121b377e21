package remote

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/internal/lazy"
	"schism/internal/pending"
	"schism/kubernetes"
)

// send starts the run's pod, and the run in it. Everything outside of the run's namespace belongs
// to that, so the cluster removes it with the namespace.
func (r Run) send(ctx context.Context, k kubectl) error {
	own, place := namespaceOf(r.ID), r.Place
	uid, err := k.add(ctx, kubernetes.Namespace(own, r.ID))
	if err != nil {
		return err
	}
	if place.Image, err = k.prepare(ctx, own, place); err != nil {
		return err
	}
	architectures, err := k.architectures(ctx, cmp.Or(place.Namespace, own), place.Pods)
	if err != nil {
		return err
	}
	if len(architectures) > 0 { // the image of the first pod may exist for no other
		place.Architecture = cmp.Or(place.Architecture, architectures[0])
	}
	if _, err := k.add(ctx, kubernetes.RunObjects(own, r.ID, uid, place)); err != nil {
		return err
	}
	if r.Workers > 0 {
		if _, err := k.add(ctx, kubernetes.WorkerObjects(own, r.ID, place, r.Workers, r.Lasts)); err != nil {
			return err
		}
	}
	if err := k.awaitPod(ctx, r.ID); err != nil {
		return err
	}
	g, err := r.newGrant(ctx, k)
	if err != nil {
		return err
	}
	g.allowProbes(ctx)
	if err := r.upload(ctx, k, architectures); err != nil {
		return err
	}
	return g.bind(ctx) // last, because only now the pod can take it back
}

// prepare copies the pull secrets, applies the manifests, and chooses the image for the pods of
// schism: that of the database is on the machines already.
func (k kubectl) prepare(ctx context.Context, own string, place kubernetes.Place) (image string, err error) {
	for _, secret := range place.PullSecrets {
		if err := k.copySecret(ctx, secret, own); err != nil {
			return "", err
		}
	}
	for _, path := range place.Manifests {
		if _, err := k.run(ctx, nil, "apply", "--namespace", own, "--filename", path); err != nil {
			return "", err
		}
	}
	if place.Image != "" || len(place.Pods) == 0 {
		return place.Image, nil
	}
	return k.awaitField(ctx, cmp.Or(place.Namespace, own), place.Pods[0], ".spec.containers[0].image")
}

// copySecret copies a login for a registry: a pod can only use the secrets of its own namespace.
func (k kubectl) copySecret(ctx context.Context, path, own string) error {
	namespace, name, _ := strings.Cut(path, "/")
	var secret struct {
		Type string
		Data map[string]string
	}
	if err := k.get(ctx, &secret, "--namespace", namespace, "secret/"+name); err != nil {
		return fmt.Errorf("cannot read the pull secret %s: %w", path, err)
	}
	if !strings.HasPrefix(secret.Type, "kubernetes.io/docker") {
		return fmt.Errorf("%s is not a pull secret: its type is %s, want kubernetes.io/dockerconfigjson", path, secret.Type)
	}
	_, err := k.add(ctx, object{"apiVersion": "v1", "kind": "Secret", "type": secret.Type, "data": secret.Data,
		"metadata": object{"name": name, "namespace": own}})
	return err
}

// startTime limits the wait for a pod. Its machine may have to fetch an image.
const startTime = 3 * time.Minute

// awaitField returns a field of a pod, which a controller of the cluster may have yet to create.
func (k kubectl) awaitField(ctx context.Context, namespace, pod, field string) (string, error) {
	ctx, done := pending.For(ctx, "the cluster to set "+field+" of the pod "+pod)
	defer done()
	for began := time.Now(); ; time.Sleep(time.Second) {
		value, err := k.run(ctx, nil, "get", "pod", "--namespace", namespace, pod, "--output", "jsonpath={"+field+"}")
		if err == nil && value != "" {
			return value, nil
		}
		if ctx.Err() != nil || time.Since(began) > startTime {
			return "", cmp.Or(err, fmt.Errorf("pod %s has no %s after %v", pod, field, startTime))
		}
	}
}

// awaitPod returns when the run's pod waits for schism.
func (k kubectl) awaitPod(ctx context.Context, id string) error {
	ctx, done := pending.For(ctx, "the pod of the run to start")
	defer done()
	pod := []string{"--namespace", namespaceOf(id), "pod/" + kubernetes.RunPod}
	for began := time.Now(); ; time.Sleep(time.Second) {
		_, late := k.run(ctx, nil, append([]string{"wait", "--for", "condition=Ready", "--timeout", "5s"}, pod...)...)
		if late == nil {
			return nil
		}
		var text json.RawMessage
		if err := k.get(ctx, &text, pod...); err != nil {
			return err
		}
		missing, err := kubernetes.Starting(text)
		if err != nil {
			return err
		}
		pending.Seen(ctx, missing)
		if time.Since(began) > startTime {
			return fmt.Errorf("the pod of the run does not start: %w: %s", late, missing)
		}
	}
}

// variable is the name of an environment variable in a scenario: see strictyaml.Expand.
var variable = lazy.Regexp(`\$\{([A-Za-z_][A-Za-z0-9_]*)\}`)

// upload sends the order and the programs to the run's pod.
func (r Run) upload(ctx context.Context, k kubectl, architectures []string) error {
	uname, err := k.inPod(ctx, r.ID, nil, "uname", "-m")
	if err != nil {
		return err
	}
	programs, err := r.programsFor(ctx, kubernetes.ArchitectureOf(uname), architectures)
	if err != nil {
		return err
	}
	order := kubernetes.Order{Scenario: string(r.Scenario), Args: r.Args, Architectures: architectures,
		Workers: r.Workers}
	for _, p := range programs {
		order.Path, order.Files = append(order.Path, filepath.Dir(p.To)), append(order.Files, p.To)
	}
	order.Path = slices.Compact(order.Path)
	for _, found := range variable().FindAllSubmatch(r.Scenario, -1) {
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
	ctx, done := pending.For(ctx, "the upload of "+p.From)
	defer done()
	_, err = k.inPod(ctx, id, program, "sh", "-c", kubernetes.Receive, p.To)
	return err
}
