package cluster

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"schism/internal/logline"
)

// Execer runs commands on the nodes.
type Execer interface {
	// Exec runs a command beside the program of a running node, with the program's environment, and
	// returns its standard output. It does not use a shell. The command can be the program's own
	// binary, by its name or its path on this machine, with every runtime. If the command fails, the
	// error contains its status and its last line of output. A pause or a kill of the node also
	// affects the command. Exec returns when ctx ends, but Docker cannot end the command then.
	Exec(ctx context.Context, node string, command []string) (output string, err error)
	// View returns what the program of the node was given. Commands may need the same addresses.
	View(node string) (View, error)
}

// Failed is the error of a command that ran and did not succeed.
type Failed struct{ error }

// CommandError returns the error for a command that failed with this status and output.
func CommandError(command []string, status, stdout, stderr string) error {
	failure := strings.Join(command, " ") + ": " + status
	if said := cmp.Or(logline.Last(stderr), logline.Last(stdout)); said != "" {
		failure += ": " + said
	}
	return Failed{errors.New(failure)}
}
