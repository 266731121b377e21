// Package cli is the command line of schism. A program that has added models or drivers calls Main,
// and then has every command with them.
//
// It is a thin layer over the packages run, scenario and checker. Each subcommand has a file of its
// own.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/timerslack"
	"schism/run"
)

// Main runs the command that the arguments of the program name, and exits.
func Main() {
	run.HasCommands()
	os.Exit(execute(os.Args[1:]))
}

// execute runs the command line, and returns the exit status.
func execute(args []string) int {
	ctx, stop := interruptible()
	defer stop()
	root := rootCommand()
	root.SetArgs(args)
	cmd := userCommand(root, args)
	if cmd != nil {
		// A closed pipe must not kill a command before it has removed its cluster. With signal.Ignore,
		// the nodes would ignore SIGPIPE too.
		signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
		timerslack.OfProcess()
	}
	ctx, closed := context.WithCancelCause(ctx)
	defer closed(nil)
	ctx, stopWatching := watchWaits(ctx, cmd)
	pause := func() func() { return pending.Pause(ctx) }
	stderr := console{os.Stderr, pause, closed}
	root.SetOut(console{os.Stdout, pause, closed})
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	stopWatching()
	var judged exitStatus
	switch {
	case errors.Is(context.Cause(ctx), syscall.EPIPE):
		return 128 + int(syscall.SIGPIPE) // as a shell reports that signal
	case errors.As(err, &judged):
		return int(judged)
	case err == context.Canceled:
		fmt.Fprintln(os.Stderr, "schism: interrupted")
		return checker.ExitHarness
	case ctx.Err() != nil && errors.Is(err, context.Canceled):
		fmt.Fprintln(stderr, "schism: interrupted:", complaint(err, args))
		return checker.ExitHarness
	case err != nil:
		fmt.Fprintln(stderr, "schism:", complaint(err, args))
		return checker.ExitHarness
	}
	return checker.ExitAsExpected
}

// userCommand returns the command that args name, or nil if that is a node or a helper process.
func userCommand(root *cobra.Command, args []string) *cobra.Command {
	cmd, _, err := root.Find(args)
	if err != nil || !cmd.HasParent() || cmd.Hidden || cmd.Parent().Hidden || cmd.Name() == "node" {
		return nil
	}
	return cmd
}

// complaint returns the text of an error. A line break separates two errors there, so line breaks
// in the arguments that it repeats, such as file names, are escaped.
func complaint(err error, args []string) string {
	text := err.Error()
	for _, arg := range args {
		text = strings.ReplaceAll(text, arg, history.PlainLine(arg))
	}
	return text
}

// exitStatus is the error of a command that did not fail, but whose verdict has this exit status.
type exitStatus int

func (e exitStatus) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// interruptible returns a context that ends with the first SIGINT, SIGTERM or SIGHUP (the terminal
// was closed). A run can then still heal, read and check. The second signal ends the process at
// once: the dead-man's switch undoes the faults, and schism clean removes the rest.
func interruptible() (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		heed(signals, cancel)
		fmt.Fprintln(os.Stderr,
			"schism: interrupted twice: stopping without a verdict; `schism clean` removes what is left behind")
		os.Exit(checker.ExitHarness)
	}()
	return ctx, cancel
}

// sameRequest is the time after the first signal in which other signals belong to the same request.
// For example, timeout(1) signals the process and then its group.
const sameRequest = time.Second

// debugging is set while a debugger has the terminal. Ctrl-C is meant for the debugger then.
var debugging atomic.Bool

// heed calls end at the first signal, and returns at the first signal of a second request.
func heed(signals <-chan os.Signal, end func()) {
	for <-signals == os.Interrupt && debugging.Load() {
	}
	end()
	for first := time.Now(); time.Since(first) < sameRequest; {
		<-signals
	}
}

// prompt makes a command end at the first signal, whatever it is doing. Use it for commands that
// start nothing, and so leave nothing behind.
func prompt(run func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		return promptly(cmd.Context(), func() error { return run(cmd, args) })
	}
}

// promptly returns when do returns or ctx ends. Use it for work that cannot be cancelled, such as
// reading a pipe.
func promptly(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "schism",
		Short: "Test whether a replicated system keeps its promises under faults",
		Long: `schism tests whether a replicated system keeps its promises. It starts a cluster, runs
clients against it and injects faults. It records every operation and every fault in a
history, and then checks that history for anomalies.

Exit status of run, suite and check:
  0  as expected
  1  not as expected: unexpected anomalies, or an expected anomaly was not found
  2  undecided (unknown), or the run tested too little to count (vacuous)
  3  schism itself failed, for example on bad input, so there is no verdict`,
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.AddCommand(agentCommand(), checkCommand(), cleanCommand(), clientCommand(), doctorCommand(), explainCommand(),
		fetchCommand(), findingsCommand(), guestCommand(), historyCommand(), huntCommand(), initCommand(), listCommand(),
		mergeCommand(), nodeCommand(), packCommand(), planCommand(), podCommand(), recordCommand(), replayCommand(),
		reportCommand(), runCommand(), schemaCommand(), serveCommand(), suiteCommand(), versionCommand(), zooCommand())
	return root
}
