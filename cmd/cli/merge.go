package cli

import (
	"time"

	"github.com/spf13/cobra"

	"schism/history"
	"schism/run/hunt"
)

func mergeCommand() *cobra.Command {
	var f huntResults
	var store, out string
	cmd := &cobra.Command{
		Use:   "merge DIR...",
		Short: "Merge the shards of a hunt into one hunt",
		Long: `Merge the hunts in these folders, and below them, into one: a finding for each cause with
its best scenario, the sums of the accounts, and one page. "schism hunt --resume"
continues it. The shards stay as they are.

The exit status is that of a hunt. Without a new finding, it is 2 if a shard is missing, was
cut short, or had another scenario or binary.`,
		Example: `  schism merge shards --junit results.xml --memory memory.json
  schism merge store/hunt-db/latest --save-known known`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(); err != nil {
				return err
			}
			dir, err := huntDir(out, store, "merged")
			if err != nil {
				return err
			}
			state, err := hunt.Merge(args, dir)
			return f.conclude(cmd, state, dir, err)
		},
	}
	cmd.Flags().StringVar(&store, "store", "store", "the directory for hunts; the merged hunt gets a subdirectory")
	cmd.Flags().StringVar(&out, "out", "", huntOutUse)
	f.add(cmd)
	return cmd
}

const huntOutUse = "the directory of the hunt, new or empty (default: a new one in the store)"

// huntDir makes the directory of a new hunt.
func huntDir(out, store, name string) (string, error) {
	var dir history.RunDir
	var err error
	if out != "" {
		dir, err = history.MakeRunDir(out)
	} else {
		dir, err = history.NewRunDir(store, "hunt-"+name, time.Now())
	}
	return string(dir), err
}
