package remote

import (
	"context"
	"debug/elf"
	"maps"
	"slices"

	"schism/kubernetes"
)

// architectures returns those of the machines of some pods, beginning with the first pod's. It
// returns none if the user may not list the machines: most clusters have only one.
func (k kubectl) architectures(ctx context.Context, namespace string, pods []string) (used []string, err error) {
	var machines struct {
		Items []struct {
			Metadata struct {
				Name   string
				Labels map[string]string
			}
		}
	}
	if len(pods) == 0 || k.get(ctx, &machines, "nodes") != nil {
		return nil, nil
	}
	of := make(map[string]string)
	for _, m := range machines.Items {
		if architecture := m.Metadata.Labels[kubernetes.LabelArchitecture]; architecture != "" {
			of[m.Metadata.Name] = architecture
		}
	}
	if all := slices.Compact(slices.Sorted(maps.Values(of))); len(all) < 2 {
		return all, nil
	}
	for _, pod := range pods {
		machine, err := k.awaitField(ctx, namespace, pod, ".spec.nodeName")
		if err != nil {
			return nil, err
		}
		if of[machine] == "" { // the cluster has grown for this pod
			of[machine], err = k.run(ctx, nil, "get", "node", machine, "--output", "jsonpath={.status.nodeInfo.architecture}")
			if err != nil {
				return nil, err
			}
		}
		if !slices.Contains(used, of[machine]) {
			used = append(used, of[machine])
		}
	}
	return used, nil
}

// programsFor returns the programs for the run's pod, and before them those for agents on machines
// of other architectures.
func (r Run) programsFor(ctx context.Context, own string, ofAgents []string) (all []Program, err error) {
	for _, architecture := range ofAgents {
		if architecture == own {
			continue
		}
		programs, err := r.Programs(ctx, architecture)
		if err != nil {
			return nil, err
		}
		for _, p := range programs {
			all = append(all, Program{From: p.From, To: kubernetes.ProgramFor(p.To, architecture)})
		}
	}
	programs, err := r.Programs(ctx, own)
	return append(all, programs...), err
}

// builtFor returns the architecture of a binary, or "".
func builtFor(binary string) string {
	file, err := elf.Open(binary)
	if err != nil {
		return ""
	}
	defer file.Close()
	return map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}[file.Machine]
}
