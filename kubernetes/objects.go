package kubernetes

import (
	"fmt"
	"strings"
	"time"

	"schism/docker/netagent"
)

// object is a thing of the API server that schism creates.
type object map[string]any

// pod is what schism reads of a pod.
type pod struct {
	Metadata struct {
		Name, UID         string
		DeletionTimestamp string
	}
	Spec struct {
		NodeName    string
		HostNetwork bool
		Containers  []struct{ Name, Image string }
	}
	Status struct {
		Phase, PodIP, Message string
		PodIPs                []struct{ IP string }
		Conditions            []struct{ Type, Status, Reason, Message string }
		ContainerStatuses     []containerStatus
	}
}

type containerStatus struct {
	Name, ContainerID string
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

// cannotStart returns why the engine could not start a container, such as a missing program.
func (p *pod) cannotStart() error {
	for _, c := range p.Status.ContainerStatuses {
		if t := c.LastState.Terminated; t != nil && t.Reason == "StartError" {
			return fmt.Errorf("pod %s cannot start; for an image without a shell, write manifests: %s", p.Metadata.Name,
				t.Message)
		}
	}
	return nil
}

// containers are the ids of the pod's containers, without the name of the engine before them.
func (p *pod) containers() (ids []string) {
	for _, c := range p.Status.ContainerStatuses {
		_, id, _ := strings.Cut(c.ContainerID, "://")
		if id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// restarts is how often containers of the pod were started again.
func (p *pod) restarts() (sum int64) {
	for _, c := range p.Status.ContainerStatuses {
		sum += int64(c.RestartCount)
	}
	return sum
}

// Labels of everything that schism creates.
const (
	LabelRun  = "schism/run"
	labelRole = "schism/role" // node, agent or run
)

// folder has schism itself in the pods of schism, and the program of a node.
const folder = "/schism"

// waitFor is a script that waits until schism was sent to a container. $1 is what it does then.
const waitFor = `until [ -x ` + folder + `/schism ]; do sleep 0.1; done; exec "$0" "$@"`

func newPod(name, run, role, image string, container, spec object) object {
	all := object{"name": role, "image": image, "imagePullPolicy": "IfNotPresent",
		"volumeMounts": mounts(dataFolder)}
	for key, value := range container {
		all[key] = value
	}
	whole := object{"containers": []object{all}, "terminationGracePeriodSeconds": 1, "enableServiceLinks": false,
		"securityContext":              object{"runAsUser": 0}, // the image of a database may have another user
		"automountServiceAccountToken": false, "volumes": []object{{"name": "schism", "emptyDir": object{}},
			{"name": "data", "emptyDir": object{}}}}
	for key, value := range spec {
		whole[key] = value
	}
	return object{"apiVersion": "v1", "kind": "Pod",
		"metadata": object{"name": name, "labels": object{LabelRun: run, labelRole: role}}, "spec": whole}
}

func mounts(data string) []object {
	return []object{{"name": "schism", "mountPath": folder}, {"name": "data", "mountPath": data}}
}

// nodePod waits, and keeps the address and the data of a node. The program of the node runs beside
// its first process, so it can be killed and started without the kubelet.
func nodePod(name, run, node, image, data string) object {
	container := object{"command": []string{"sleep", fmt.Sprint(1 << 30)}, "volumeMounts": mounts(data)}
	return newPod(name, run, "node", image, container, object{
		"hostname":              node,
		"securityContext":       object{}, // the image keeps its user: PostgreSQL refuses to run as root
		"shareProcessNamespace": true,     // unlike sleep, the pod's own first process reaps the orphans of a kill
		// The nodes of a run are on different machines if possible.
		"affinity": object{"podAntiAffinity": object{"preferredDuringSchedulingIgnoredDuringExecution": []object{{
			"weight": 100, "podAffinityTerm": object{"topologyKey": "kubernetes.io/hostname",
				"labelSelector": object{"matchLabels": object{LabelRun: run, labelRole: "node"}}}}}}},
	})
}

// agentPod serves all nodes on a machine.
func agentPod(name, run, image, machine string) object {
	return newPod(name, run, "agent", image, object{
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
