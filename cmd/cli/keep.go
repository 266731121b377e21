package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/internal/pending"
	"schism/run"
)

// removeWithin bounds the removal of a cluster that was kept.
const removeWithin = 30 * time.Second

// keep prints how to reach the nodes of a cluster that was kept. If the cluster needs this process,
// keep waits for an interrupt and then removes it.
func keep(cmd *cobra.Command, k *run.Kept) error {
	fmt.Fprint(cmd.OutOrStdout(), keptInWords(k))
	if k.Alone {
		return nil
	}
	resume := pending.Pause(cmd.Context()) // the text above says what this waits for
	<-cmd.Context().Done()
	resume()
	pending.Next(cmd.Context(), "the cluster to be removed")
	ctx, cancel := context.WithTimeout(context.Background(), removeWithin)
	defer cancel()
	return k.Close(ctx)
}

func keptInWords(k *run.Kept) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n  The cluster %s is still running:\n", k.Run)
	for _, n := range k.Nodes {
		fmt.Fprintf(&b, "    %-4s http://%s\n", n.Name, n.Address)
		if n.Hint != "" {
			indent := "\n         " // lines are not wrapped: they may be commands to paste into a shell
			b.WriteString(indent[1:] + strings.ReplaceAll(n.Hint, "\n", indent) + "\n")
		}
	}
	if k.Alone {
		fmt.Fprintf(&b, "  remove   schism clean --run %s\n", k.Run)
	} else {
		b.WriteString("  Its nodes are child processes of this command. Press Ctrl-C to stop them.\n")
	}
	return b.String()
}
