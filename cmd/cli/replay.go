package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/cmd/internal/recording"
	"schism/history"
	"schism/run"
)

type replayFlags struct{ at, node, store, out string }

func replayCommand() *cobra.Command {
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay DIR|PACK [-- GDB-ARGUMENT...]",
		Short: "Replay a recorded run exactly, and look into it",
		Long: `Execute a run of "schism record" again, instruction by instruction. The replay gets a
run directory of its own. Its history, logs and data must have the recorded digests;
otherwise it ends with an error, and has no verdict. A replay needs only QEMU: no
root, no Docker, and none of the tested programs.

--at stops the replay at a time of the run, such as 3.2s. --at proof stops just before
the client sends the operation that broke the promise, and --at op:1234 before the
operation with that index in the history. schism then saves the data folder of each
node, as it is at that moment.

With --gdb, schism starts gdb there instead, attached to one node and with its symbols.
Breakpoints and watchpoints stop only in that node. While gdb waits, no time passes in
the run. When you leave gdb, the run goes on as recorded.

Exit status: 0 if the replay is the recorded run, else 3.`,
		Example: `  schism replay db-lost-write.tar.gz
  schism replay store/db/latest --at 3.2s
  schism replay store/db/latest --at proof --gdb n3 -- -ex 'break store.c:120' -ex continue`,
		Args: func(cmd *cobra.Command, args []string) error {
			if dash := cmd.ArgsLenAtDash(); dash >= 0 {
				args = args[:dash]
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0], args[1:]) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.at, "at", "", "where to stop: a time, proof, or op:INDEX (default with --gdb: 0s)")
	flags.StringVar(&f.node, "gdb", "", "attach gdb to this node at the stop")
	flags.StringVar(&f.store, "store", "store", "the directory for all runs; each replay gets a subdirectory")
	flags.StringVar(&f.out, "out", "", "directory for this replay, new or empty")
	return cmd
}

func (f *replayFlags) run(cmd *cobra.Command, path string, forGDB []string) (err error) {
	if len(forGDB) > 0 && f.node == "" {
		return errors.New("the arguments after -- are for gdb: add --gdb with a node")
	}
	r, err := recording.Open(cmd.Context(), path)
	if err != nil {
		return err
	}
	defer r.Close()
	h, err := history.Load(r.Dir.History())
	if err != nil {
		return fmt.Errorf("%s: %w", r.Dir.History(), err)
	}
	status := newStatusLine(cmd.ErrOrStderr())
	watch := recording.Watch{
		Console: status.printLine,
		Progress: func(share float64) {
			if share > 0 && status.screen != nil && !debugging.Load() {
				status.show(fmt.Sprintf("%.0f%% replayed", 100*share))
			}
		},
	}
	staged, err := os.MkdirTemp("", "schism-replayed-") // a replay that diverges leaves nothing
	if err != nil {
		return err
	}
	defer os.RemoveAll(staged)
	if watch.Look, err = f.look(cmd.Context(), r.Dir, h, staged, status, forGDB); err != nil {
		return err
	}
	if f.out != "" {
		if _, err := history.MakeRunDir(f.out); err != nil {
			return err
		}
		defer os.Remove(f.out) // only if it is empty
	}
	err = r.Replay(cmd.Context(), history.RunDir(staged), watch)
	if status.close(); err != nil {
		return err
	}
	return f.conclude(cmd, staged, h, len(r.Outputs))
}

// stopFolder has the nodes' data at the stop of a replay.
const stopFolder = "data-at-stop"

func (f *replayFlags) conclude(cmd *cobra.Command, staged string, h *history.History, files int) error {
	dir, err := newRunDir(f.out, f.store, filepath.Base("/"+h.Header.Scenario)+"-replay")
	if err == nil {
		err = os.CopyFS(string(dir), os.DirFS(staged))
	}
	if err != nil {
		return err
	}
	result, err := run.Check(cmd.Context(), dir)
	if result == nil {
		return err
	}
	warnUnwritten(cmd, err)
	text := conclusion(result) + fmt.Sprintf("  replay   exact: all %d files have the recorded digests\n  report   %s\n",
		files, history.PlainLine(filepath.Clean(dir.Report())))
	if f.at != "" && f.node == "" {
		text += fmt.Sprintf("  data     %s\n", history.PlainLine(filepath.Join(string(dir), stopFolder)))
	}
	return printText(cmd, result, text)
}

// look returns what the replay does at its stop, or nil if it has none.
func (f *replayFlags) look(
	ctx context.Context, dir history.RunDir, h *history.History, into string, status *statusLine, forGDB []string,
) (func(*recording.Stopped) error, error) {
	if f.at == "" && f.node == "" {
		return nil, nil
	}
	at, where, err := stopAt(cmp.Or(f.at, "0s"), dir, h)
	if err != nil {
		return nil, fmt.Errorf("--at %s: %w", f.at, err)
	}
	debugger := exec.CommandContext(ctx, "gdb", forGDB...)
	debugger.Stdin, debugger.Stdout, debugger.Stderr = os.Stdin, os.Stdout, os.Stderr
	switch {
	case f.node == "":
	case !slices.Contains(h.Header.Nodes, f.node):
		return nil, fmt.Errorf("--gdb %s: the nodes are %s", f.node, checker.ShowList(h.Header.Nodes))
	case debugger.Err != nil:
		return nil, errors.New("--gdb needs the program gdb: install it, or leave out --gdb to get the nodes' data")
	}
	return func(machine *recording.Stopped) error {
		if err := machine.RunTo(at); err != nil {
			return err
		}
		status.printLine("stopped at " + where)
		if f.node == "" {
			return machine.SaveData(ctx, filepath.Join(into, stopFolder))
		}
		debugging.Store(true)
		defer debugging.Store(false)
		status.close()
		return machine.Debug(f.node, debugger)
	}, nil
}

// stopAt returns the time of the run that the flag --at means, and says what happens then.
func stopAt(flag string, dir history.RunDir, h *history.History) (at time.Duration, where string, err error) {
	number, isIndex := strings.CutPrefix(flag, "op:")
	index, err := strconv.ParseInt(number, 10, 64)
	if flag == "proof" {
		index, err = focus(dir)
	} else if !isIndex || err != nil {
		if at, err = time.ParseDuration(flag); err != nil || at < 0 {
			return 0, "", errors.New("write a time such as 3.2s, or proof, or op: and an index of the history")
		}
		if at > h.End {
			return 0, "", fmt.Errorf("the history ends at %.3f s", h.End.Seconds())
		}
		return at, fmt.Sprintf("%.3f s", at.Seconds()), nil
	}
	if err != nil {
		return 0, "", err
	}
	o := h.Operation(index)
	if o == nil {
		return 0, "", fmt.Errorf("no operation is invoked at index %d of the history", index)
	}
	return o.CallTime, fmt.Sprintf("%.3f s, before op:%d: %s at %s", o.CallTime.Seconds(), index,
		strings.TrimSpace(o.F+" "+o.Key), o.Node), nil
}

// focus returns the index of the operation that broke the promise.
func focus(dir history.RunDir) (int64, error) {
	result, err := run.LoadResult(dir)
	if err != nil {
		return 0, err
	}
	if result.Focus() < 0 {
		return 0, errors.New("no operation proves the anomaly of this run: name a time from its report")
	}
	return result.Focus(), nil
}
