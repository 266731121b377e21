package cli

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"schism/run"
	"schism/run/hunt"
)

func fetchCommand() *cobra.Command {
	var place, out string
	var results huntResults
	cmd := &cobra.Command{
		Use:   "fetch RUN",
		Short: "Download the result of a run or a hunt from a Kubernetes cluster",
		Long: `A run on Kubernetes continues if "schism run" is killed or loses its connection. This
command shows the run's output, waits until it ends, downloads its directory, and
removes the run from the cluster. The cluster keeps a run for 24 hours.

"schism run" prints the id of the run at the start. The same holds for "schism hunt --workers",
whose results this command merges.`,
		Example: "  schism fetch 20261224t091402-1a2b3c --context staging",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.HasPrefix(args[0], hunt.IDPrefix) {
				dir, err := huntDir(out, "store", "fetched")
				if err = cmp.Or(err, results.check()); err != nil {
					return err
				}
				state, err := hunt.Fetch(cmd.Context(), place, args[0], dir, cmd.ErrOrStderr())
				return results.conclude(cmd, state, dir, err)
			}
			progress, done := watch(cmd, "")
			outcome, err := run.Fetch(cmd.Context(), place, args[0], out, progress)
			done()
			if err != nil {
				return err
			}
			return conclude(cmd, outcome)
		},
	}
	cmd.Flags().StringVar(&place, "context", "", "the kubectl context of the cluster")
	cmd.Flags().StringVar(&out, "out", "", "directory for the run, new or empty (default: store/fetched/RUN)")
	results.add(cmd)
	return cmd
}
