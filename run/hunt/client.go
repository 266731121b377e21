package hunt

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/history"
	"schism/run"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
	"schism/workload"
)

// tryClient finds the workloads of a client program that does not name them. Most programs have
// only a few, and each run with another one would prove nothing, and start a process for each
// error. It returns settings for all runs.
func tryClient(ctx context.Context, space *draw.Space, o Options) []string {
	s, err := space.Parse()
	if err != nil || !space.Chooses("workload.name") || !space.Chooses("workload.mix") {
		return nil
	}
	program, ok := s.Client.Options.(*exec.Driver)
	if !ok || program.Supports != nil || program.Workloads != nil {
		return nil
	}
	kinds := slices.DeleteFunc(workload.Kinds(), func(k workload.Kind) bool { return k.Optional })
	plain, _ := workload.Find(s.Workload.Name)
	plain.Mix = map[string]int{history.Read: 1, history.Write: 1}
	kinds = append(kinds, plain)
	var lacks map[int]string
	o.Run.Out = filepath.Join(o.Dir, trials, "client")
	defer os.RemoveAll(o.Run.Out)
	err = run.TryOut(ctx, s, o.Run, func(nodes []cluster.Node) (err error) {
		c := clients.Checkup{Driver: program, Workload: plain, Timeout: 10 * time.Second, Stderr: io.Discard}
		lacks, err = c.Lacks(ctx, nodes, kinds)
		return err
	})
	if err != nil || len(lacks) == 0 || lacks[len(kinds)-1] != "" {
		return nil // the runs show what is wrong
	}
	return limitClient(kinds[:len(kinds)-1], lacks, o.Say)
}

// limitClient returns the settings for a program that reads and writes registers, but lacks some
// workloads.
func limitClient(kinds []workload.Kind, lacks map[int]string, say func(string, ...any)) []string {
	var has, without, reasons []string
	operations := map[string]int{history.Read: 1, history.Write: 1}
	for i, kind := range kinds {
		switch {
		case lacks[i] == "":
			has = append(has, kind.Name)
			maps.Copy(operations, kind.Mix)
			continue
		case kind.Name == "register":
			has, without = append(has, kind.Name), append(without, history.CAS)
		default:
			without = append(without, kind.Name)
		}
		reasons = union(reasons, []string{lacks[i]})
	}
	say("the hunt leaves out %s, because the client program answers\n  %s\n  To decide yourself, write operations "+
		"under client", checker.ShowList(without), strings.Join(reasons, "\n  "))
	return []string{fmt.Sprintf("client.workloads=[%s]", strings.Join(has, ", ")),
		fmt.Sprintf("client.operations=[%s]", strings.Join(slices.Sorted(maps.Keys(operations)), ", "))}
}

// operations returns the operations that the clients of a scenario send.
func operations(s *scenario.Scenario) []string {
	mix := s.Workload.Options().Mix
	return slices.DeleteFunc(slices.Sorted(maps.Keys(mix)), func(f string) bool { return mix[f] == 0 })
}
