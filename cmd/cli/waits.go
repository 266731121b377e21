package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"schism/internal/pending"
)

// watchWaits makes the command that args name say what it waits for. Servers wait for nothing, and
// hunts, recordings and replays have a status line.
func watchWaits(ctx context.Context, root *cobra.Command, args []string) (_ context.Context, stop func()) {
	cmd, _, err := root.Find(args)
	if err != nil || !cmd.HasParent() || cmd.Hidden || cmd.Parent().Hidden ||
		slices.Contains([]string{"hunt", "node", "record", "replay", "serve"}, cmd.Name()) {
		return ctx, func() {}
	}
	say := func(line string) { fmt.Fprintln(os.Stderr, line) }
	return pending.Watch(ctx, "", "`"+cmd.CommandPath()+"` to finish", say)
}
