package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"schism/internal/pending"
)

// watchWaits makes a command say what it waits for. Servers wait for nothing, and hunts, recordings
// and replays have a status line.
func watchWaits(ctx context.Context, cmd *cobra.Command) (_ context.Context, stop func()) {
	if cmd == nil || slices.Contains([]string{"hunt", "record", "replay", "serve"}, cmd.Name()) {
		return ctx, func() {}
	}
	say := func(line string) { fmt.Fprintln(os.Stderr, line) }
	return pending.Watch(ctx, "", "`"+cmd.CommandPath()+"` to finish", say)
}
