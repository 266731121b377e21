package cli

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/cmd/internal/recording"
	"schism/run"
)

func doctorCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Show what works on this machine, and how to fix what does not",
		Long: `Check what runs need: a Docker engine, iptables, kernel modules and free ports. Show
which systems can run, and check what recordings and schism's own tests need. The
kernel is tested in a temporary container. Nothing on the machine is changed.

Exit status: 0 if at least one runtime works, else 3.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d, err := run.Examine(cmd.Context())
			if err != nil {
				return err
			}
			replay := examineReplay(cmd.Context())
			d.Findings = append(d.Findings, replay...)
			fmt.Fprint(cmd.OutOrStdout(), diagnosed(d))
			if slices.ContainsFunc(replay, func(f run.Finding) bool { return f.Err != nil }) && runtime.GOOS == "linux" {
				fmt.Fprintf(cmd.OutOrStdout(), "\nTo record and replay runs, on Debian:\n  %s\n", recording.Setup)
			}
			if len(d.Usable) == 0 {
				return exitWith(checker.ExitHarness)
			}
			return nil
		},
	}
}

// examineReplay checks what recordings need. Their command is too long for a wrapped line.
func examineReplay(ctx context.Context) []run.Finding {
	qemu := run.Finding{Name: "QEMU", Without: "no run can be recorded or replayed; all else works"}
	qemu.Seen, qemu.Err = recording.QEMU(ctx)
	found, err := recording.FindKernel()
	return []run.Finding{qemu, {Name: "kernel to record", Seen: found.Image, Err: err,
		Without: "no run can be recorded; replays bring their own kernel"}}
}

func diagnosed(d *run.Diagnosis) string {
	width := 0
	for _, f := range d.Findings {
		width = max(width, len(f.Name))
	}
	var b strings.Builder
	hang := strings.Repeat(" ", width+4)
	for _, f := range d.Findings {
		name := fmt.Sprintf("%-*s  ", width, f.Name)
		if f.Err == nil {
			b.WriteString(marked("✓ ", wrap(f.Seen, "  "+name)))
			continue
		}
		b.WriteString(marked("✕ ", wrap(f.Err.Error(), "  "+name)))
		b.WriteString(wrap("without it: "+f.Without, hang))
		if f.Cure != "" {
			b.WriteString(wrap("to fix it: "+f.Cure, hang))
		}
	}
	if len(d.Usable) == 0 {
		return b.String() + "\nNo runtime works, so no scenario can run on this machine.\n"
	}
	return b.String() + fmt.Sprintf("\nScenarios can run here with --runtime %s; auto uses %s.\n",
		strings.Join(d.Usable, " or "), d.Usable[0])
}

// marked replaces the first two spaces by a mark. The mark is as wide, but has more bytes.
func marked(mark, text string) string { return mark + strings.TrimPrefix(text, "  ") }
