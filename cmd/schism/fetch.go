package main

import (
	"github.com/spf13/cobra"

	"schism/run"
)

func fetchCommand() *cobra.Command {
	var place, out string
	cmd := &cobra.Command{
		Use:   "fetch RUN",
		Short: "Bring the result of a run from a Kubernetes cluster",
		Long: `A run on Kubernetes goes on if "schism run" is killed, or loses its network. This
command shows what the run prints, waits for its end, brings its directory here, and
removes the run from the cluster. The cluster keeps it for 24 hours.

"schism run" prints the id of the run at the start.`,
		Example: "  schism fetch 20261224t091402-1a2b3c --context staging",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			progress, done := watch(cmd, "")
			outcome, err := run.Fetch(cmd.Context(), place, args[0], out, progress)
			done()
			if err != nil {
				return err
			}
			return conclude(cmd, outcome)
		},
	}
	cmd.Flags().StringVar(&place, "context", "", "the context of kubectl that names the cluster")
	cmd.Flags().StringVar(&out, "out", "", "directory for the run, new or empty (default: store/fetched/RUN)")
	return cmd
}
