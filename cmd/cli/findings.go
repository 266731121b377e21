package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/configs"
	"schism/configs/strictyaml"
	"schism/run/suite"
)

func findingsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "findings",
		Short: "List anomalies of real databases that schism can reproduce",
		Long: `List anomalies of real databases that others have published, or that schism has found.
Each entry says what happens, and links to the report or to the source code.
"schism findings run NAME" reproduces one.`,
		Args: cobra.NoArgs, // so that a typo in "run" does not exit with 0
		RunE: func(cmd *cobra.Command, _ []string) error {
			text, err := findingsListed()
			if err != nil {
				return err
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.AddCommand(findingsRunCommand())
	return cmd
}

func findingsListed() (string, error) {
	var entries []string
	for _, name := range configs.Findings() {
		variants, err := loadFinding(name)
		if err != nil {
			return "", err
		}
		s := variants[0].Scenario
		anomalies := s.Expect.Anomalies
		if len(anomalies) == 0 { // any of these shows it
			anomalies = s.Expect.Allow
		}
		needs := s.Cluster.Runtime
		if serverOf(configs.Find(name)[0]) != "" {
			needs = "Go"
		}
		entries = append(entries, described(name, [][2]string{
			{"finding", s.Description},
			{"system", s.Cluster.Name()},
			{"anomaly", strings.Join(anomalies, ", ")},
			{"needs", needs},
			{"takes", fmt.Sprintf("at least %v with its control", suite.Length(variants, 1).Round(time.Second))},
			{"source", s.Source},
		}))
	}
	return strings.Join(entries, "\n"), nil
}

// loadFinding returns the variants of a finding: first the one that finds the anomaly, then its
// controls.
func loadFinding(name string, set ...string) ([]*suite.Entry, error) {
	return loadBuiltin(configs.Find(name)[0], set...)
}

func findingsRunCommand() *cobra.Command {
	f := suiteFlags{explain: true}
	cmd := &cobra.Command{
		Use:   "run [NAME...]",
		Short: "Reproduce findings, each with its control",
		Long: `Reproduce the given findings, or all of them. Each run must find its anomaly.
Then the control runs: the same scenario without the cause, which must be valid.

The exit status is that of "schism suite": 0 if all runs are as expected.`,
		Example: `  schism findings run redis-split-brain
  schism findings run --repeat 10`,
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return configs.Findings(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, names []string) error {
			known := configs.Findings()
			if len(names) == 0 {
				names = known
			}
			var entries []*suite.Entry
			for _, name := range names {
				if !slices.Contains(known, name) {
					return fmt.Errorf("unknown finding %q: %s; `schism findings` shows all", name,
						strictyaml.DidYouMean(name, known))
				}
				variants, err := loadFinding(name, f.set...)
				if err == nil {
					err = compileServer(configs.Find(name)[0])
				}
				if err != nil {
					return err
				}
				entries = append(entries, variants...)
			}
			return f.suite(cmd, entries, "findings")
		},
	}
	f.add(cmd, 1)
	return cmd
}
