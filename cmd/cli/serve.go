package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"schism/cmd/internal/browse"
)

func serveCommand() *cobra.Command {
	var port uint16
	var dir string
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Show all runs, suites and hunts in the browser",
		Long: `Show the runs, suites and hunts of a store in the browser, failures first. The page
follows what is running now. schism listens only on 127.0.0.1, reads nothing outside
the store, and changes nothing. Other users of this machine can open the page too.

To see the store of another machine, forward the port: ssh -L 7878:localhost:7878 HOST`,
		Example: "  schism serve --store results --port 0",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return serve(cmd, dir, port) },
	}
	cmd.Flags().StringVar(&dir, "store", "store", "the directory with the runs")
	cmd.Flags().Uint16Var(&port, "port", 7878, "the port; 0 chooses a free port")
	return cmd
}

// serve returns when the user interrupts it.
func serve(cmd *cobra.Command, dir string, port uint16) error {
	store, err := browse.Open(dir)
	if err != nil {
		return fmt.Errorf("%w; name the directory of your runs with --store", err)
	}
	defer store.Close()
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(int(port))))
	if err != nil {
		return fmt.Errorf("%w; choose another port with --port", err)
	}
	defer listener.Close()
	pages := &browse.Server{Store: store}
	if _, _, err := pages.List(); err != nil { // reads all results once
		return err
	}
	server := &http.Server{Handler: pages, ReadHeaderTimeout: 10 * time.Second}
	context.AfterFunc(cmd.Context(), func() { server.Close() })
	fmt.Fprintf(cmd.OutOrStdout(), "%s is at http://%s/ until you press Ctrl-C\n", dir, listener.Addr())
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
