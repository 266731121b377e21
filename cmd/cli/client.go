package cli

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/clients/exec"
	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/pending"
	"schism/run"
	"schism/workload"
)

func clientCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "client",
		Short: "Check a client program in any language",
		Args:  cobra.NoArgs,
	}
	cmd.AddCommand(clientCheckCommand())
	return cmd
}

func clientCheckCommand() *cobra.Command {
	var name, address string
	var operations []string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   `check {SCENARIO | "COMMAND" --addr HOST:PORT}`,
		Short: "Send each kind of operation to a client program and check its answers",
		Long: `Start a client program as a run does, and send it each kind of operation in the mix,
including the first operations on a new key. Each request and answer is printed, followed by
any problem with it. This also works for a scenario that describes the requests itself.

Given a scenario, schism starts its cluster without faults and removes it afterwards. Or give
the program's command, and with --addr a node that you started yourself. The check writes a
few new keys there, or messages to the queue x.

Exit status: 0 if every answer was right, 1 if not. docs/clients.md describes the protocol.`,
		Example: `  schism client check db.yaml
  schism client check "python3 client.py" --workload list-append --addr 127.0.0.1:7001`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			c := &exec.Checkup{Timeout: timeout, Out: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
			if ext := filepath.Ext(args[0]); (ext == ".yaml" || ext == ".yml") && !strings.Contains(args[0], " ") {
				for _, flag := range []string{"addr", "workload", "operations"} {
					if cmd.Flags().Changed(flag) {
						return fmt.Errorf("--%s is for a command: the scenario %s says it", flag, args[0])
					}
				}
				return checkWithCluster(cmd, args[0], c)
			}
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
	cmd.Flags().StringSliceVar(&operations, "operations", nil, "those that the program has, if not all: read,write")
	cmd.Flags().StringVar(&address, "addr", "", "host:port of a node that serves clients")
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "how long to wait for each answer")
	completeWith(cmd, "workload", workload.Names)
	return cmd
}

// checkWithCluster checks the client of a scenario against its cluster.
func checkWithCluster(cmd *cobra.Command, name string, c *exec.Checkup) error {
	pending.Next(cmd.Context(), "the scenario to load")
	s, err := loadScenario(name, "")
	if err != nil {
		return err
	}
	var check func([]cluster.Node) error
	switch driver := s.Client.Options.(type) {
	case *exec.Driver:
		c.Driver = driver
		check = func(nodes []cluster.Node) error { return checkEach(cmd, nodes, c) }
	case *inline.Driver:
		check = func(nodes []cluster.Node) error {
			result, err := driver.Checkup(cmd.Context(), nodes, c.Timeout)
			fmt.Fprint(cmd.OutOrStdout(), result.Transcript)
			return report(cmd, c, result.Wrong, err, "")
		}
	default:
		return fmt.Errorf("%s has no client program: schism talks to the system itself", name)
	}
	c.Workload, _ = workload.Find(s.Workload.Name) // else there would be no scenario
	c.Workload.Mix = s.Workload.Options().Mix
	logs, err := os.MkdirTemp("", "schism-check-")
	if err != nil {
		return err
	}
	err = run.TryOut(cmd.Context(), s, run.Options{Out: logs, Progress: cmd.ErrOrStderr()}, check)
	if err == nil || errors.As(err, new(exitStatus)) {
		return errors.Join(err, os.RemoveAll(logs))
	}
	return fmt.Errorf("%w\n  the logs are in %s", err, logs)
}

// checkEach checks a program against the first node that serves clients. Only the leader does so in
// many systems, and schism may not know who leads.
func checkEach(cmd *cobra.Command, nodes []cluster.Node, c *exec.Checkup) error {
	for i, n := range nodes {
		var printed bytes.Buffer
		c := *c
		c.Node, c.Out = n, &printed
		wrong, err := c.Run(cmd.Context())
		if err == nil && !c.Served() && i+1 < len(nodes) {
			fmt.Fprintf(cmd.OutOrStdout(), "%s executes nothing; trying %s\n", n.Name, nodes[i+1].Name)
			if why := c.Refusals(); why != "" {
				fmt.Fprintf(cmd.OutOrStdout(), "  %s\n", why)
			}
			continue
		}
		_, _ = printed.WriteTo(cmd.OutOrStdout())
		return report(cmd, &c, wrong, err, "")
	}
	return nil // a cluster has nodes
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
	return report(cmd, c, wrong, err, absent)
}

// report prints the result of a checkup. absent says why there was no node, if there was none.
func report(cmd *cobra.Command, c *exec.Checkup, wrong int, err error, absent string) error {
	out, client := cmd.OutOrStdout(), "program"
	if c.Driver == nil {
		client = "client"
	}
	switch {
	case err != nil:
		return err
	case wrong == 0:
		fmt.Fprintf(out, "\nAll answers are right. The %s is ready for the workload %s.\n", client, c.Workload.Name)
		return nil
	case absent != "":
		fmt.Fprintf(out, "\nNot checked to the end: %s.\n", absent)
	default:
		fmt.Fprintf(out, "\nThe %s is not ready for a run; mistakes found: %d.\n", client, wrong)
		if c.Driver != nil && c.Served() && c.Workload.Mix[history.CAS] > 0 {
			fmt.Fprintln(out, "If the store has no cas, add operations: [read, write] to the client in the scenario.")
		}
	}
	return exitStatus(1)
}
