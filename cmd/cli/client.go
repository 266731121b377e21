package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/clients"
	"schism/clients/exec"
	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/pending"
	"schism/run"
	"schism/scenario"
	"schism/workload"
)

func clientCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "client",
		Short: "Check the client of a scenario, or a program in any language",
		Args:  cobra.NoArgs,
	}
	cmd.AddCommand(clientCheckCommand())
	return cmd
}

func clientCheckCommand() *cobra.Command {
	var name, address string
	var operations []string
	var timeout time.Duration
	var f runFlags
	var variant string
	cmd := &cobra.Command{
		Use:   `check {SCENARIO | "COMMAND" --addr HOST:PORT}`,
		Short: "Send each kind of operation to each node, and check the answers",
		Long: `Start the cluster of a scenario without faults, prepare it as a run does, and send each kind
of operation in the mix, including the first operations on a new key. Each request and answer
is printed, followed by any problem with it. One node must serve all operations. The others
may refuse them, as followers do, but must give no wrong result.

Or give the command of a client program, and with --addr a node that you started yourself.
The check writes a few new keys there, or messages to the queue x.

Exit status: 0 if every answer was right, 1 if not. docs/clients.md describes the protocol.`,
		Example: `  schism client check db.yaml
  schism client check "python3 client.py" --workload list-append --addr 127.0.0.1:7001`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			if isYAML(args[0]) && !strings.Contains(args[0], " ") {
				for _, flag := range []string{"addr", "workload", "operations"} {
					if cmd.Flags().Changed(flag) {
						return fmt.Errorf("--%s is for a command: the scenario %s says it", flag, args[0])
					}
				}
				pending.Next(cmd.Context(), "the scenario to load")
				s, err := loadScenario(args[0], variant, f.set...)
				if err != nil {
					return err
				}
				return checkWithCluster(cmd, s, f.options, timeout)
			}
			for _, flag := range []string{"set", "runtime", "variant"} {
				if cmd.Flags().Changed(flag) {
					return fmt.Errorf("--%s is for a scenario, and %q is a command", flag, args[0])
				}
			}
			c := &exec.Checkup{Timeout: timeout, Out: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
			kind, ok := workload.Find(name)
			if !ok {
				hint := strictyaml.DidYouMean(name, workload.Names())
				return fmt.Errorf("unknown workload %q (%s)", name, hint)
			}
			command, err := exec.Split(args[0])
			if err != nil {
				return fmt.Errorf("%q: %w; put the command into a script", args[0], err)
			}
			c.Driver = &exec.Driver{Exec: command, Supports: operations}
			kind.Mix = c.Driver.Operations().Mix(kind)
			if kind.Mix == nil {
				return fmt.Errorf("the workload %s needs other operations than %s", name, strings.Join(operations, ", "))
			}
			c.Workload = kind
			return checkAt(cmd, address, c)
		},
	}
	cmd.Flags().StringVar(&name, "workload", "register", "the workload whose operations are sent")
	cmd.Flags().StringSliceVar(&operations, "operations", nil, "the program's operations, if not all: read,write")
	cmd.Flags().StringVar(&address, "addr", "", "host:port of a node that serves clients")
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Second, "how long to wait for each answer")
	cmd.Flags().StringVar(&f.options.Runtime, "runtime", "",
		"where the nodes run: auto, docker or process (default: from the scenario)")
	cmd.Flags().StringArrayVar(&f.set, "set", nil,
		"override a value in the scenario: --set workload.name=set; can be repeated")
	cmd.Flags().StringVar(&variant, "variant", "", "the variant of the scenario")
	completeWith(cmd, "workload", workload.Names)
	completeWith(cmd, "runtime", runtimeChoices)
	return cmd
}

func isYAML(name string) bool { return filepath.Ext(name) == ".yaml" || filepath.Ext(name) == ".yml" }

// checkWithCluster checks the client of a scenario against its cluster.
func checkWithCluster(cmd *cobra.Command, s *scenario.Scenario, o run.Options, timeout time.Duration) error {
	if cmp.Or(o.Runtime, s.Cluster.Runtime) == "kubernetes" {
		return errors.New("client check cannot reach pods: add --runtime docker or --runtime process, " +
			"or start a run, which begins with a check of the requests")
	}
	c := clients.Checkup{Driver: s.Client.Options, Timeout: timeout, Out: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
	c.Workload, _ = workload.Find(s.Workload.Name) // else there would be no scenario
	c.Workload.Mix = s.Workload.Options().Mix
	o.Progress = cmd.ErrOrStderr()
	return tryOut(cmd.Context(), s, o, true, func(writers []cluster.Node) error {
		var nodes []cluster.Node
		for _, name := range s.Layout().Serving(s.Nodes()) {
			if !slices.Contains(s.Layout().Spares, name) {
				nodes = append(nodes, cluster.Node{Name: name, Cluster: writers[0].Cluster})
			}
		}
		wrong, err := c.Run(cmd.Context(), writers, nodes)
		if err == nil {
			noteCluster(cmd, s, writers[0].Cluster, timeout)
		}
		return report(cmd, c.Driver, c.Workload, wrong, err)
	})
}

// noteCluster prints what would spoil a run, although the client is not to blame.
func noteCluster(cmd *cobra.Command, s *scenario.Scenario, c cluster.Cluster, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	for _, node := range s.Layout().Founders(s.Nodes()).Nodes {
		if state, err := c.State(ctx, node); err == nil && state == cluster.Stopped {
			fmt.Fprintf(cmd.OutOrStdout(), "\nnote: %s has exited. In a run, that is a crashed-node.\n", node)
			return
		}
	}
	if s.Membership() == nil {
		return
	}
	if err := run.CheckMembers(ctx, s, c); err != nil {
		fmt.Fprintf(cmd.OutOrStdout(), "\nnote: a run that changes the members will not start: %v.\n", err)
	}
}

// tryOut is run.TryOut in a temporary folder, which stays after an error if keepLogs is true.
func tryOut(
	ctx context.Context, s *scenario.Scenario, o run.Options, keepLogs bool, use func([]cluster.Node) error,
) error {
	var err error
	if o.Out, err = os.MkdirTemp("", "schism-check-"); err != nil {
		return err
	}
	if err = run.TryOut(ctx, s, o, use); err == nil || !keepLogs || errors.As(err, new(exitStatus)) {
		return errors.Join(err, os.RemoveAll(o.Out))
	}
	return fmt.Errorf("%w\n  the logs are in %s", err, o.Out)
}

// nowhere is an address at which nothing listens.
const nowhere = "127.0.0.1:1"

// checkAt checks a program against the node at an address.
func checkAt(cmd *cobra.Command, address string, c *exec.Checkup) error {
	absent := ""
	if address == "" {
		address, absent = nowhere, "there is no node to talk to; name one with --addr HOST:PORT"
	} else if conn, err := net.DialTimeout("tcp", address, time.Second); err != nil {
		absent = fmt.Sprintf("nothing answers at %s (%v); start your system first", address, err)
	} else {
		conn.Close()
	}
	if absent != "" {
		fmt.Fprintf(cmd.OutOrStdout(), "note: %s\n", absent)
	}
	c.Node = exec.At(address)
	wrong, err := c.Run(cmd.Context())
	if wrong > 0 && err == nil && absent != "" {
		fmt.Fprintf(cmd.OutOrStdout(), "\nNot checked to the end: %s.\n", absent)
		return exitStatus(1)
	}
	return report(cmd, c.Driver, c.Workload, wrong, err)
}

// report prints the result of a checkup.
func report(cmd *cobra.Command, d clients.Driver, kind workload.Kind, wrong int, err error) error {
	client, hint := "driver", ""
	switch d := d.(type) {
	case *exec.Driver:
		if client = "program"; kind.Mix[history.CAS] > 0 {
			hint = "If the store has no cas, add operations: [read, write] to the client in the scenario.\n"
		}
	case *inline.Driver:
		if client = "client"; d.Check != nil && !*d.Check {
			hint = "With check: false, a run begins anyway.\n"
		}
	}
	switch {
	case err != nil:
		return err
	case wrong > 0:
		fmt.Fprintf(cmd.OutOrStdout(), "\nThe %s is not ready for a run; mistakes found: %d.\n%s", client, wrong, hint)
		return exitStatus(1)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\nAll answers are right. The %s is ready for the workload %s.\n", client, kind.Name)
	return nil
}
