package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"schism/cluster"
	"schism/internal/pending"
	"schism/run"
	"schism/scenario"
)

// maxPlanned limits how many operations are held in memory and printed. Nobody reads more.
const maxPlanned = 1_000_000

func planCommand() *cobra.Command {
	var set []string
	var variant string
	var seed uint64
	var operations int
	cmd := &cobra.Command{
		Use:   "plan SCENARIO",
		Short: "Print the faults and first operations of a run without starting it",
		Long: `Check a scenario, and print when its faults begin and which operations its clients
send first. Nothing is started and nothing is written.

Some things are decided only during the run: which nodes a selector such as leader
picks, and which client sends an operation at what time.`,
		Example:           "  schism plan duplicate-apply --seed 42 --operations 3",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE: prompt(func(cmd *cobra.Command, args []string) error {
			if operations < 0 || operations > maxPlanned {
				return fmt.Errorf("--operations %d: must be between 0 and %d", operations, maxPlanned)
			}
			pending.Next(cmd.Context(), "the scenario to load")
			s, err := loadScenario(args[0], variant, set...)
			if err != nil {
				return err
			}
			binary, err := os.Executable()
			if err != nil {
				return err
			}
			for _, one := range s.Combinations() {
				if err := one.CheckNodes(binary); err != nil {
					return err
				}
			}
			pending.Next(cmd.Context(), "the plan")
			preview := s.Preview(seed, operations)
			printPlan(cmd.OutOrStdout(), preview)
			printNetwork(cmd, preview.Scenario)
			return printPods(cmd, preview.Scenario)
		}),
	}
	cmd.Flags().Uint64Var(&seed, "seed", 0,
		"random seed for operations and faults (default: from the scenario, else random)")
	cmd.Flags().StringArrayVar(&set, "set", nil,
		"override a value in the scenario: --set workload.rate=500/s; can be repeated")
	cmd.Flags().StringVar(&variant, "variant", "", "the variant to print, if the scenario has variants")
	cmd.Flags().IntVar(&operations, "operations", 10, "how many operations to print")
	return cmd
}

// printNetwork says which network child processes get on this machine.
func printNetwork(cmd *cobra.Command, s *scenario.Scenario) {
	if s.Cluster.Runtime != "process" {
		return
	}
	r, err := run.RuntimeFor(cmd.Context(), s, run.Options{})
	var network string
	if n, ok := r.(interface{ DescribeNetwork() (string, error) }); ok {
		network, err = n.DescribeNetwork()
	}
	if err != nil {
		network = "none on this machine: " + err.Error()
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\nnetwork %s\n", network)
}

// places says where clients read and write, if that is not everywhere.
func places(s *scenario.Scenario) string {
	if len(s.Workload.ReadsAt)+len(s.Workload.WritesAt) == 0 {
		return ""
	}
	reads, writes := strings.Join(s.Readers(), ", "), strings.Join(s.Writers(), ", ")
	return fmt.Sprintf(", which read at %s and write at %s", reads, writes)
}

// printLayout says what the nodes are for, unless they are all alike.
func printLayout(out io.Writer, s *scenario.Scenario) {
	layout := s.Layout()
	if len(layout.Spares) > 0 {
		fmt.Fprintf(out, "spares, which start when they are added: %s\n", strings.Join(layout.Spares, ", "))
	}
	var groups []string
	for _, group := range layout.DataAt {
		groups = append(groups, strings.Join(group, ", "))
	}
	if len(groups) > 0 {
		fmt.Fprintf(out, "clients at %s; data at %s\n", strings.Join(layout.Serving(s.Nodes()), ", "),
			strings.Join(groups, " and at "))
	}
}

// printPorts says where clients connect, unless the runtime chooses the ports.
func printPorts(out io.Writer, s *scenario.Scenario) {
	var all []string
	for _, port := range s.Cluster.Options.Program("").Ports {
		for _, node := range s.Layout().Serving(s.Nodes()) {
			if number := cmp.Or(port.Numbers[node], port.Number); port.Name == cluster.ClientPort && number != 0 {
				all = append(all, fmt.Sprintf("%s:%d", node, number))
			}
		}
	}
	if len(all) > 0 {
		fmt.Fprintf(out, "clients connect to %s\n", strings.Join(all, ", "))
	}
}

func printPlan(out io.Writer, p *scenario.Preview) {
	w := p.Scenario.Workload
	fmt.Fprintf(out, "%s, %s, %v, %d nodes, seed %d\n", p.Scenario.Name, w.Name, w.Duration, len(p.Scenario.Nodes()),
		p.Scenario.Seed)
	printLayout(out, p.Scenario)
	printPorts(out, p.Scenario)
	if len(p.Scenario.Choice) > 0 {
		fmt.Fprintf(out, "with %v\n", p.Scenario.Choice)
	}
	if len(p.Faults) == 0 {
		fmt.Fprintln(out, "\nno faults")
	} else {
		fmt.Fprintln(out, "\nfaults, by time since the clients start")
	}
	for _, f := range p.Faults {
		fmt.Fprintln(out, f)
	}
	if lacking := p.Scenario.Lacking(); lacking != nil {
		fmt.Fprintf(out, "\n%v\n", lacking)
	}
	if len(p.Operations) > 0 {
		fmt.Fprintf(out, "\nfirst operations of the %d clients%s\n", w.Clients, places(p.Scenario))
	}
	for i, o := range p.Operations {
		fmt.Fprintf(out, "%9d  %s\n", i+1, scenario.Sketch(o))
	}
}
