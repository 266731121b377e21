package kubernetes

import (
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"

	"schism/cluster/netagent"
	"schism/internal/lazy"
)

// object is a thing of the API server that schism creates.
type object map[string]any

// pod is what schism reads of a pod.
type pod struct {
	Metadata struct {
		Name, UID           string
		DeletionTimestamp   string
		Labels, Annotations map[string]string
	}
	Spec struct {
		NodeName    string
		HostNetwork bool
		Containers  []container
	}
	Status struct {
		Phase, PodIP, Message string
		PodIPs                []struct{ IP string }
		Conditions            []struct{ Type, Status, Reason, Message string }
		ContainerStatuses     []containerStatus
	}
}

type container struct {
	Name                        string
	Ports                       []struct{ ContainerPort int }
	LivenessProbe, StartupProbe *struct{}
}

type containerStatus struct {
	Name, ContainerID string
	Image, ImageID    string
	RestartCount      int
	State             struct {
		Running *struct{}
		Waiting *struct{ Reason, Message string }
	}
	LastState struct{ Terminated *termination }
}

type termination struct {
	ExitCode, Signal int
	Reason, Message  string
	FinishedAt       time.Time
}

func podsPath(namespace string) string { return "/api/v1/namespaces/" + namespace + "/pods" }

func podPath(namespace, name string) string { return podsPath(namespace) + "/" + name }

// runs reports whether all containers of the pod run.
func (p *pod) runs() bool {
	for _, c := range p.Status.ContainerStatuses {
		if c.State.Running == nil {
			return false
		}
	}
	return p.Status.Phase == "Running" && p.Status.PodIP != "" && p.Metadata.DeletionTimestamp == ""
}

// missing says why the pod does not run yet.
func (p *pod) missing() string {
	for _, c := range p.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && w.Reason != "ContainerCreating" {
			return strings.TrimSpace(w.Reason + " " + w.Message)
		}
	}
	for _, c := range p.Status.Conditions {
		if c.Status == "False" && c.Type == "PodScheduled" {
			return strings.TrimSpace(c.Reason + " " + c.Message)
		}
	}
	return strings.TrimSpace(p.Status.Phase + " " + p.Status.Message)
}

// denied matches the answer of a registry that wants a login.
var denied = lazy.Regexp(`(?i)denied|forbidden|authori[sz]|authenticat|credentials`)

// cannotStart returns why it is useless to wait for a pod of schism. It returns nil for other pods.
func (p *pod) cannotStart() error {
	role := p.Metadata.Labels[labelRole]
	if role == "" {
		return nil
	}
	c := p.status(role)
	if w := c.State.Waiting; w != nil && strings.Contains(w.Reason, "Pull") && denied().MatchString(w.Message) {
		return fmt.Errorf("pod %s cannot pull its image; for a private image, name a secret in "+
			"cluster.kubernetes.pull-secrets: %s", p.Metadata.Name, w.Message)
	}
	if t := c.LastState.Terminated; t != nil && t.Reason == "StartError" {
		advice := "name an image with a shell in cluster.kubernetes.image"
		if role == roleNode {
			advice = "for an image without a shell, write manifests"
		}
		return fmt.Errorf("pod %s cannot start; %s: %s", p.Metadata.Name, advice, t.Message)
	}
	return nil
}

// Starting reads a pod of schism in JSON that is not ready. It returns what the pod waits for, or
// an error if it will never start.
func Starting(text []byte) (missing string, err error) {
	var p pod
	if err := json.Unmarshal(text, &p); err != nil {
		return "", err
	}
	return p.missing(), p.cannotStart()
}

// status is that of the container with this name. A cluster may add side-cars to any pod.
func (p *pod) status(name string) containerStatus {
	for _, c := range p.Status.ContainerStatuses {
		if c.Name == name {
			return c
		}
	}
	return containerStatus{}
}

// id is that of the container, without the name of the engine before it.
func (c containerStatus) id() string {
	_, id, _ := strings.Cut(c.ContainerID, "://")
	return id
}

// containers are the ids of the pod's containers.
func (p *pod) containers() (ids []string) {
	for _, c := range p.Status.ContainerStatuses {
		if id := c.id(); id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// usual is the container in which kubectl runs commands.
func (p *pod) usual() container {
	named := func(c container) bool {
		return c.Name == p.Metadata.Annotations["kubectl.kubernetes.io/default-container"]
	}
	return p.Spec.Containers[max(0, slices.IndexFunc(p.Spec.Containers, named))]
}

// serving is the container that declares a port, or else the usual one.
func (p *pod) serving(port int) container {
	for _, c := range p.Spec.Containers {
		if slices.Contains(c.Ports, struct{ ContainerPort int }{port}) {
			return c
		}
	}
	return p.usual()
}

// Labels of everything that schism creates.
const (
	LabelRun  = "schism/run"
	labelRole = "schism/role"
)

// The roles of schism's pods. Each is also the name of the pod's container.
const roleNode, roleAgent, roleRun = "node", "agent", RunPod

// folder has schism itself in the pods of schism, and the program of a node.
const folder = "/schism"

// waitFor is a script that waits until schism was sent to a container. $1 is what it does then.
const waitFor = `until [ -x ` + folder + `/schism ]; do sleep 0.1; done; exec "$0" "$@"`

func newPod(name, run, role, image string, container, spec object) object {
	all := object{"name": role, "image": image, "imagePullPolicy": "IfNotPresent",
		"volumeMounts": mounts(dataFolder)}
	maps.Copy(all, container)
	whole := object{"containers": []object{all}, "terminationGracePeriodSeconds": 1, "enableServiceLinks": false,
		"securityContext":              object{"runAsUser": 0}, // the image of a database may have another user
		"automountServiceAccountToken": false, "volumes": []object{{"name": "schism", "emptyDir": object{}},
			{"name": "data", "emptyDir": object{}}}}
	maps.Copy(whole, spec)
	return object{"apiVersion": "v1", "kind": "Pod",
		"metadata": object{"name": name, "labels": object{LabelRun: run, labelRole: role}}, "spec": whole}
}

// pullWith gives a pod the secrets for its image.
func pullWith(pod object, secrets []string) {
	var all []object
	for _, name := range secrets {
		all = append(all, object{"name": name})
	}
	pod["spec"].(object)["imagePullSecrets"] = all
}

func mounts(data string) []object {
	return []object{{"name": "schism", "mountPath": folder}, {"name": "data", "mountPath": data}}
}

// nodePod waits, and keeps the address and the data of a node. The program of the node runs beside
// its first process, so it can be killed and started without the kubelet.
func nodePod(name, run, node, image, data string) object {
	container := object{"command": []string{"sleep", fmt.Sprint(1 << 30)}, "volumeMounts": mounts(data)}
	return newPod(name, run, roleNode, image, container, object{
		"hostname":              node,
		"securityContext":       object{}, // the image keeps its user: PostgreSQL refuses to run as root
		"shareProcessNamespace": true,     // unlike sleep, the pod's own first process reaps the orphans of a kill
		// The binaries of the run were made for its own architecture.
		"nodeSelector": object{LabelArchitecture: runtime.GOARCH},
		// The nodes of a run are on different machines if possible.
		"affinity": object{"podAntiAffinity": object{"preferredDuringSchedulingIgnoredDuringExecution": []object{{
			"weight": 100, "podAffinityTerm": object{"topologyKey": "kubernetes.io/hostname",
				"labelSelector": object{"matchLabels": object{LabelRun: run, labelRole: roleNode}}}}}}},
	})
}

// agentPod serves all nodes on a machine.
func agentPod(name, run, image, machine string) object {
	return newPod(name, run, roleAgent, image, object{
		"command":         []string{"sh", "-c", waitFor, folder + "/schism", "pod", "guard", recordsFolder},
		"securityContext": object{"privileged": true},
		"volumeMounts":    mounts(netagent.DiskFolder),
	}, object{
		"hostPID": true, "nodeName": machine, "tolerations": []object{{"operator": "Exists"}},
	})
}

const (
	dataFolder    = "/data"
	recordsFolder = folder + "/records"
)
