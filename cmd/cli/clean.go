package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"schism/kubernetes/remote"
	"schism/run"
)

func cleanCommand() *cobra.Command {
	var id, runtime, place string
	var images bool
	cmd := &cobra.Command{
		Use:   "clean",
		Short: "Remove leftovers of dead runs, and clusters that --keep left running",
		Long: `Remove the containers, networks, volumes and data directories of runs whose schism
process is certainly dead, and clusters that --keep left running. Live runs, and
anything that schism did not start, are not touched. On Docker, an agent beside each
node knows whether the schism process is dead, even if it ran on another machine. For
each run that is not removed, the reason is printed.

--images also removes the images that runs built, unless a container uses them. They
are only a cache: the next run builds them again.

Runs on Kubernetes are removed only with --runtime kubernetes --context NAME. Runs that
have not been fetched are kept, unless --run names one.`,
		Example: "  schism clean --run 20261124t091402-1a2b3c",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			clean := run.Clean
			if runtime == (remote.Runtime{}).Name() {
				clean = func(ctx context.Context, log io.Writer) (int, error) { return remote.Clean(ctx, place, id, log) }
			} else if runtime != "" || place != "" {
				return errors.New("only --runtime kubernetes can be given, with the --context of the cluster")
			} else if cmd.Flags().Changed("run") {
				clean = func(ctx context.Context, log io.Writer) (int, error) { return run.CleanRun(ctx, id, log) }
			}
			out := cmd.OutOrStdout()
			removed, err := clean(cmd.Context(), out)
			if err == nil && removed == 0 {
				fmt.Fprintln(out, "nothing to remove")
			}
			if images && err == nil {
				err = run.CleanImages(cmd.Context(), out)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&id, "run", "", "clean up only after this run; its id is in the names of its containers")
	cmd.Flags().StringVar(&runtime, "runtime", "", "kubernetes: clean up the cluster of --context, not this machine")
	cmd.Flags().StringVar(&place, "context", "", "with --runtime kubernetes, the kubectl context")
	cmd.Flags().BoolVar(&images, "images", false, "also remove the images that runs built")
	return cmd
}
