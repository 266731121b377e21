package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"schism/kubernetes"
)

// Clean removes runs from a cluster that are dead. A run that goes on, or that was not fetched
// yet, stays. With an id, only this run is removed, also if it was not fetched.
func Clean(ctx context.Context, place, id string, log io.Writer) (removed int, err error) {
	k, err := find(ctx, place)
	if err != nil {
		return 0, err
	}
	var found struct {
		Items []struct {
			Metadata struct {
				Labels            map[string]string
				DeletionTimestamp string
			}
		}
	}
	if err := k.get(ctx, &found, "namespaces", "--selector", kubernetes.LabelRun); err != nil {
		return 0, err
	}
	for _, namespace := range found.Items {
		run := namespace.Metadata.Labels[kubernetes.LabelRun]
		if namespace.Metadata.DeletionTimestamp != "" || id != "" && run != id {
			continue
		}
		state, asking := k.state(ctx, run)
		switch {
		case asking != nil:
			err = errors.Join(err, asking)
		case state == goesOn:
			fmt.Fprintf(log, "run %s goes on\n", run)
		case state == unsent && id == "":
			fmt.Fprintf(log, "run %s has not begun; if its schism is dead, add --run %s\n", run, run)
		case state == waits && id == "":
			fmt.Fprintf(log, "run %s is over, and waits for: schism fetch %s --context %s\n", run, run, place)
		default:
			fmt.Fprintf(log, "removing run %s\n", run)
			removing := k.remove(ctx, run)
			if err = errors.Join(err, removing); removing == nil {
				removed++
			}
		}
	}
	return removed, err
}

// States of a run in a cluster.
const (
	dead   = ""
	unsent = "unsent"
	goesOn = "on"
	waits  = "over"
)

func (k kubectl) state(ctx context.Context, id string) (string, error) {
	phase, err := k.run(ctx, nil, "get", "--namespace", namespaceOf(id), "pod", kubernetes.RunPod, "--ignore-not-found",
		"--output", "jsonpath={.status.phase}")
	if err != nil || phase != "Running" && phase != "Pending" {
		return dead, err
	}
	if phase == "Pending" {
		return unsent, nil
	}
	const script = `if [ -e "$0" ]; then echo over; elif [ -e "$1" ]; then echo on; else echo unsent; fi`
	state, err := k.inPod(ctx, id, nil, "sh", "-c", script, kubernetes.OverFile, kubernetes.PidFile)
	return strings.TrimSpace(state), err
}
