package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
)

// LabelArchitecture is the label of a machine with its architecture, as Go names it.
const LabelArchitecture = "kubernetes.io/arch"

// withWallClocks is the only architecture on which an agent can change wall clocks.
const withWallClocks = "amd64"

// Lacks implements cluster.Runtime.
func (r *Runtime) Lacks(fault string) error {
	if fault == "shutdown" {
		return errors.New("schism cannot shut nodes down on Kubernetes; use kill, or another runtime")
	}
	for _, architecture := range strings.Fields(cmp.Or(r.Architectures, runtime.GOARCH)) {
		if fault == "wall-clock" && architecture != withWallClocks {
			return fmt.Errorf("nodes run on %s, and wall clocks can only be changed on %s", architecture, withWallClocks)
		}
	}
	return nil
}

// ArchitectureOf returns Go's name for the output of "uname -m".
func ArchitectureOf(uname string) string {
	uname = strings.TrimSpace(uname)
	return cmp.Or(map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[uname], uname)
}

// ProgramFor is where the pod of a run has a program for another architecture than its own.
func ProgramFor(program, architecture string) string { return program + "-" + architecture }

// sendSchism gives an agent pod the schism that its machine can execute.
func (c *Cluster) sendSchism(ctx context.Context, pod string) error {
	uname, err := c.run(ctx, c.runtime.Namespace, pod, roleAgent, nil, []string{"uname", "-m"})
	if err != nil {
		return err
	}
	schism := c.runtime.Binary
	if architecture := ArchitectureOf(uname); architecture != runtime.GOARCH {
		schism = ProgramFor(schism, architecture)
		if _, err := os.Stat(schism); err != nil {
			return fmt.Errorf("the run has no schism for %s; it gets one if you may list the cluster's nodes", architecture)
		}
	}
	return c.send(ctx, pod, schism, Program)
}

// preferring is the affinity of a pod that takes another architecture only if it must.
func preferring(architecture string) object {
	return object{"nodeAffinity": object{"preferredDuringSchedulingIgnoredDuringExecution": []object{{
		"weight": 100, "preference": object{"matchExpressions": []object{{
			"key": LabelArchitecture, "operator": "In", "values": []string{architecture}}}}}}}}
}
