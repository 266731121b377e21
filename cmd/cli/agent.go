package cli

import (
	"os"

	"github.com/spf13/cobra"

	"schism/cluster/netagent"
	"schism/cluster/process"
)

func agentCommand() *cobra.Command {
	var namespaces bool
	cmd := &cobra.Command{
		Use:    "agent",
		Short:  "Apply faults to a node from inside its container (started by schism run)",
		Hidden: true, // only schism run starts it
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if namespaces {
				return process.ServeNamespaces(os.Stdin, os.Stdout, os.Stderr)
			}
			return netagent.Run(cmd.Context(), os.Stdin, os.Stdout, os.Stderr)
		},
	}
	cmd.Flags().BoolVar(&namespaces, "namespaces", false, "hold the network of child processes instead")
	return cmd
}
