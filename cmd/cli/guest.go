package cli

import (
	"github.com/spf13/cobra"

	"schism/cmd/internal/recording/guest"
)

// guestCommand has what schism runs in the machine of a recording.
func guestCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "guest", Short: "Run inside an emulated machine (started by record)", Hidden: true}
	cmd.AddCommand(
		&cobra.Command{Use: "init", Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error { return guest.Init() }},
		&cobra.Command{Use: "run", Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error { return guest.Run() }},
	)
	return cmd
}
