package main

import (
	"os"

	"github.com/spf13/cobra"

	"schism/docker/netagent"
)

func agentCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "agent",
		Short:  "Apply faults to a node from inside its container (started by schism run)",
		Hidden: true, // only schism run starts it
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return netagent.Run(cmd.Context(), os.Stdin, os.Stdout, os.Stderr)
		},
	}
}
