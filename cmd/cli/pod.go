package cli

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"schism/cluster/netagent"
	"schism/kubernetes"
	"schism/run"
	"schism/run/hunt"
	"schism/scenario"
)

// podCommand has what schism runs in its pods on Kubernetes.
func podCommand() *cobra.Command {
	pod := &cobra.Command{
		Use:    "pod",
		Short:  "Run inside one of schism's pods (started by the kubernetes runtime)",
		Hidden: true,
	}
	pod.AddCommand(&cobra.Command{
		Use:  "agent POD RECORDS [CONTAINER...]",
		Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			node := netagent.Pod{UID: args[0], Records: args[1], Containers: args[2:]}
			return netagent.RunInPod(cmd.Context(), node, os.Stdin, os.Stdout, os.Stderr)
		},
	}, &cobra.Command{
		Use:  "guard RECORDS",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return netagent.Guard(cmd.Context(), args[0], os.Stderr)
		},
	}, &cobra.Command{
		Use:  "run",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return kubernetes.RunInPod(cmd.Context(), os.Stderr) },
	}, &cobra.Command{
		Use:  "tidy SCENARIO",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := scenario.Load(args[0])
			if err != nil {
				return err
			}
			return run.Tidy(cmd.Context(), s)
		},
	}, &cobra.Command{
		Use:  "interrupt",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return kubernetes.Interrupt() },
	}, &cobra.Command{
		Use:  "pack [WITHOUT...]",
		RunE: func(_ *cobra.Command, args []string) error { return kubernetes.PackWithout(os.Stdout, args) },
	}, &cobra.Command{
		Use:  "hub",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			crew, dir, err := kubernetes.OwnCrew()
			if err != nil {
				return err
			}
			line := newStatusLine(os.Stderr)
			say := func(format string, args ...any) { line.print(fmt.Sprintf(format, args...)) }
			return hunt.Hub(cmd.Context(), crew, crew.Order.Workers, []byte(crew.Order.Scenario), dir, say)
		},
	}, &cobra.Command{
		Use:  "work",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return kubernetes.Work(cmd.Context(), os.Stderr) },
	})
	return pod
}
