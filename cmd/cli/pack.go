package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"schism/cmd/internal/pack"
	"schism/history"
)

func packCommand() *cobra.Command {
	var o pack.Options
	var out string
	cmd := &cobra.Command{
		Use:   "pack DIR",
		Short: "Make one archive of a run, for a bug tracker",
		Long: `Make one archive of the run in DIR, for the maintainers of the tested system. It has the
report, the history, the logs, and the scenario with the files that it needs: the
binary, the client program, or the compose file and what that builds from. Unpacked
in any folder, it runs. If the run was recorded, the archive has the recording too, and
"schism replay" takes it.

Your paths and the values of the scenario's environment variables are masked in the
logs and the report. Private files are left out, unless the scenario names them. The
list of files and any warnings go to standard error: read them before you send the
archive. A Markdown text to paste into an issue goes to standard output, and is in
the archive as README.md.`,
		Example: `  schism pack store/db/latest > issue.md
  schism pack store/db/latest --data --without bin`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return packRun(cmd, args[0], out, o) },
	}
	flags := cmd.Flags()
	flags.StringVar(&out, "out", "", "the folder for the archive (default: the current one)")
	flags.BoolVar(&o.Data, "data", false, "add the nodes' data, which may have passwords that schism does not know")
	flags.StringArrayVar(&o.With, "with", nil,
		"add a private file, or another file or folder that the client program needs; can be repeated")
	flags.StringArrayVar(&o.Without, "without", nil,
		"leave out files that the scenario needs, by their name in the archive: bin, '**/*.key'; can be repeated")
	return cmd
}

func packRun(cmd *cobra.Command, dir, out string, o pack.Options) error {
	if _, err := os.Stat(filepath.Join(dir, "hunt.json")); err == nil {
		return fmt.Errorf("%s is a hunt: name the folder of one of its findings, or one below runs", dir)
	}
	p, err := pack.Make(history.RunDir(dir), o)
	if err != nil {
		return err
	}
	defer p.Close()
	path := filepath.Join(cmp.Or(out, "."), p.Name+".tar.gz")
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("%w; remove it, or name another folder with --out", err)
	}
	if err := errors.Join(p.Write(file), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s has:\n%s", history.PlainLine(path), p.Listing("  "))
	for _, warning := range p.Warnings {
		fmt.Fprint(cmd.ErrOrStderr(), wrap(warning, "! "))
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), strings.TrimSpace(p.Text)+"\n")
	return err
}
