package kubernetes

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"schism/internal/wait"
)

// Place says in which cluster a run is. It is cluster.kubernetes of a scenario.
type Place struct {
	Context string `yaml:"context,omitempty"` // of kubectl
	Image   string `yaml:"image,omitempty"`   // of the pods of schism
	// Pods are the nodes, if schism does not start them itself. They run in Namespace, or Manifests
	// describe them: then they get a namespace that is removed after the run.
	Pods      []string `yaml:"pods,omitempty,flow"`
	Namespace string   `yaml:"namespace,omitempty"`
	Manifests []string `yaml:"manifests,omitempty,flow"`
	// PullSecrets are for private images, each as NAMESPACE/NAME. The run gets a copy of them.
	PullSecrets []string `yaml:"pull-secrets,omitempty,flow"`
	// Architecture is what the run's pod prefers, such as arm64. Nodes that schism starts follow it.
	Architecture string `yaml:"architecture,omitempty"`
}

// usualImage has the programs that Options.Image needs.
const usualImage = "debian:bookworm-slim"

// What is in the pod of a run.
const (
	RunPod       = "run"
	Program      = folder + "/schism"
	OrderFile    = folder + "/order"
	scenarioFile = folder + "/scenario.yaml"
	runFolder    = folder + "/run"
	PidFile      = folder + "/pid"
	OverFile     = folder + "/over" // is there when the run is over

	// Receive is a script that writes its input to the program $0. The name appears when the whole
	// program is there and can be executed.
	Receive = `mkdir -p "${0%/*}" && cat >"$0.part" && chmod 755 "$0.part" && mv "$0.part" "$0"`

	// Over is the last line that the pod prints.
	Over = "schism: the run in this pod is over"
)

// Order is what the pod of a run is to do. It does not stand in the pod itself, because many people
// may read pods, and the environment can have passwords.
type Order struct {
	Scenario string
	Args     []string // of schism run
	Env      []string
	Path     []string // the folders of the programs that were sent
	// Architectures are those of the machines of Place.Pods, if they are known.
	Architectures []string
	// Workers is above 0 for a hunt. Scenario is then its state, Args are those of schism hunt, and
	// the workers get the Files of this pod in their order.
	Workers int
	Files   []string
}

func readOrder() (o Order, err error) {
	text, err := os.ReadFile(OrderFile)
	if err == nil {
		err = json.Unmarshal(text, &o)
	}
	return o, err
}

// Namespace is the namespace of a run. Its agents need privileges.
func Namespace(name, run string) any {
	return object{"apiVersion": "v1", "kind": "Namespace", "metadata": object{"name": name, "labels": object{
		LabelRun: run, "pod-security.kubernetes.io/enforce": "privileged"}}}
}

// RunObjects are the pod of a run, and what it may do. The namespace of this uid owns everything.
// The role in place.Namespace has no binding yet: the run begins when it gets one, and deletes the
// role at its end.
func RunObjects(namespace, run, uid string, place Place) any {
	about := func(name string, in string) object {
		o := object{"name": name, "labels": object{LabelRun: run}}
		if in != "" {
			o["namespace"] = in
		} else {
			o["ownerReferences"] = []object{{"apiVersion": "v1", "kind": "Namespace", "name": namespace, "uid": uid}}
		}
		return o
	}
	rule := func(group, resource, name string, verbs ...string) object {
		o := object{"apiGroups": []string{group}, "resources": []string{resource}, "verbs": verbs}
		if name != "" {
			o["resourceNames"] = []string{name}
		}
		return o
	}
	account := []object{{"kind": "ServiceAccount", "name": RunPod, "namespace": namespace}}
	bound := func(kind, name string) object { return object{"apiGroup": rbac, "kind": kind, "name": name} }
	image := cmp.Or(place.Image, usualImage)
	secrets := secretNames(place)
	pod := newPod(RunPod, run, roleRun, image, object{
		"command": []string{"sh", "-c", waitFor, Program, "pod", "run"},
		"env": []object{{"name": envImage, "value": image}, {"name": envPods, "value": place.Namespace},
			{"name": envPullSecrets, "value": strings.Join(secrets, " ")}},
	}, object{"serviceAccountName": RunPod, "automountServiceAccountToken": true,
		"affinity":                      preferring(cmp.Or(place.Architecture, withWallClocks)),
		"terminationGracePeriodSeconds": int((tidyTime + revokeTime).Seconds())})
	pullWith(pod, secrets)
	pod["metadata"].(object)["namespace"] = namespace
	reading := []object{rule("", "pods", "", "get", "list", "watch"), rule("", "pods/log", "", "get"),
		rule("", "pods/exec", "", "get", "create")}
	// In the end, the pod removes its namespace, and before that its role in another one. A right that
	// came from that role would end with it, and a refusal would look like success.
	removing := []object{rule("", "namespaces", namespace, "delete")}
	if place.Namespace != "" {
		removing = append(removing, rule(rbac, "roles", namespace, "delete"))
	}
	items := []object{
		{"apiVersion": "v1", "kind": "ServiceAccount", "metadata": about(RunPod, namespace)},
		{"apiVersion": rbac + "/v1", "kind": "Role", "metadata": about(RunPod, namespace), "rules": append(reading,
			rule("", "pods", "", "create", "delete"))},
		{"apiVersion": rbac + "/v1", "kind": "RoleBinding", "metadata": about(RunPod, namespace), "subjects": account,
			"roleRef": bound("Role", RunPod)},
		{"apiVersion": rbac + "/v1", "kind": "ClusterRole", "metadata": about(namespace, ""), "rules": removing},
		{"apiVersion": rbac + "/v1", "kind": "ClusterRoleBinding", "metadata": about(namespace, ""), "subjects": account,
			"roleRef": bound("ClusterRole", namespace)},
	}
	if place.Namespace != "" {
		in := about(namespace, "")
		in["namespace"] = place.Namespace
		items = append(items, object{"apiVersion": rbac + "/v1", "kind": "Role", "metadata": in, "rules": reading})
	}
	return object{"apiVersion": "v1", "kind": "List", "items": append(items, pod)}
}

// keptFor is how long the pod keeps the directory of a run that is over.
const keptFor = 24 * time.Hour

// RunInPod is the first process of a run's pod. It carries out the order, gives up its rights to
// the pods of others, keeps the directory of the run, and finally removes the namespace.
func RunInPod(ctx context.Context, stderr io.Writer) error {
	api, namespace, err := ownAPI()
	if err != nil {
		return err
	}
	rights := grant{api: api, namespace: os.Getenv(envPods), role: namespace}
	if err := carryOut(ctx, rights, stderr); err != nil {
		fmt.Fprintln(stderr, "schism:", err)
	}
	revoking := rights.revoke(context.WithoutCancel(ctx), revokeTime)
	if revoking != nil {
		fmt.Fprintln(stderr, "schism:", revoking)
	}
	if ctx.Err() != nil { // the pod is being deleted, so there is nothing to fetch
		return nil
	}
	fmt.Fprintln(stderr, Over)
	if err := os.WriteFile(OverFile, nil, 0o644); err != nil {
		return err
	}
	end := time.Now().Add(keptFor)
	if revoking != nil {
		_ = rights.revoke(ctx, keptFor) // at the latest, the role goes with the namespace
	}
	if !wait.For(ctx, time.Until(end)) {
		return nil
	}
	return api.call(ctx, "DELETE", "/api/v1/namespaces/"+namespace, nil, nil)
}

func carryOut(ctx context.Context, rights grant, stderr io.Writer) error {
	order, err := readOrder()
	if err != nil {
		return err
	}
	err = order.run(ctx, rights, stderr)
	// After the end of this run, the data may be those of the next one.
	if _, missing := os.Stat(OverFile); errors.Is(err, errKilled) && missing != nil && order.Workers == 0 {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), tidyTime)
		defer cancel()
		if failed := order.command(ctx, stderr, "pod", "tidy", scenarioFile).Run(); failed != nil {
			return fmt.Errorf("%w; the next run removes what its clients wrote: %w", err, failed)
		}
	}
	return err
}

// tidyTime is how long the pod of a killed run may take to remove what its clients wrote.
const tidyTime = 45 * time.Second

var errKilled = errors.New("the run in the pod was killed, and does not begin again")

func (o Order) run(ctx context.Context, rights grant, stderr io.Writer) error {
	err := os.Mkdir(runFolder, 0o755)
	if errors.Is(err, fs.ErrExist) {
		return errKilled
	}
	if err != nil {
		return err
	}
	if err := os.WriteFile(scenarioFile, []byte(o.Scenario), 0o600); err != nil {
		return err
	}
	if err := rights.await(ctx); err != nil {
		return err
	}
	args := append([]string{"run", scenarioFile, "--runtime", "kubernetes", "--out", runFolder}, o.Args...)
	if o.Workers > 0 {
		args = []string{"pod", "hub"}
	}
	var exit *exec.ExitError
	if err := await(o.command(ctx, stderr, args...)); !errors.As(err, &exit) {
		return err
	}
	if !exit.Exited() {
		return errKilled
	}
	return nil // the directory of the run, or the last line, says why
}

// await runs a command that Interrupt can reach.
func await(cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	if err := os.WriteFile(PidFile, []byte(strconv.Itoa(cmd.Process.Pid)), 0o600); err != nil {
		return err
	}
	return cmd.Wait()
}

// command is schism with the environment of the user.
func (o Order) command(ctx context.Context, stderr io.Writer, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, Program, args...)
	cmd.Env = append(os.Environ(), o.Env...)
	cmd.Env = append(cmd.Env, "PATH="+strings.Join(append(o.Path, os.Getenv("PATH")), ":"),
		envArchitectures+"="+strings.Join(o.Architectures, " "))
	cmd.Stderr = stderr
	return cmd
}

// Interrupt asks the run in this pod to end early.
func Interrupt() error {
	text, err := os.ReadFile(PidFile)
	if err != nil {
		return err
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return err
	}
	return syscall.Kill(pid, syscall.SIGINT)
}
