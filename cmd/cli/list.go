package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/run/hunt"
	"schism/scenario"
	"schism/targetnode"
)

// topics returns all entries of `schism list`, including the defects of the bundled store, and the
// user's recipes in a folder unless that is empty.
func topics(folder string) ([]scenario.Topic, error) {
	files, err := ownRecipes(folder)
	if err != nil {
		return nil, err
	}
	recipes, err := hunt.RecipeTopics(files)
	all := append(scenario.Topics(), recipes...)
	for _, d := range targetnode.KnownDefects() {
		all = append(all, scenario.Topic{Group: "defects", Name: d.Name, About: d.About, More: defectUse})
	}
	return append(all, builtinTopics()...), err
}

// usualTopics is topics without the user's recipes, which alone can have mistakes.
func usualTopics() []scenario.Topic {
	all, _ := topics("")
	return all
}

const defectUse = `A deliberate bug in raft-kv, off by default. To see whether a test finds it, set
defects: [NAME] under cluster.options.`

// groups returns the groups of the topics, in order.
func groups(all []scenario.Topic) (names []string) {
	for _, t := range all {
		names = append(names, t.Group)
	}
	return slices.Compact(names)
}

func topicNames(all []scenario.Topic) (names []string) {
	for _, t := range all {
		if !slices.Contains(names, t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

func listCommand() *cobra.Command {
	var recipes string
	cmd := &cobra.Command{
		Use:   "list [GROUP]",
		Short: "List the names that scenarios and results use",
		Long: `List the names that scenarios, flags and results use, each with a short description.
"schism explain NAME" shows more about one of them.`,
		Example:           "  schism list faults\n  schism list isolation-levels",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: firstOf(groups),
		RunE: func(cmd *cobra.Command, args []string) error {
			all, err := topics(recipes)
			if err != nil {
				return err
			}
			chosen := groups(all)
			if len(args) > 0 {
				if args[0] == "targets" { // the old name of the systems
					args[0] = "systems"
				}
				if !slices.Contains(chosen, args[0]) {
					return fmt.Errorf("unknown group %q: %s", args[0], strictyaml.DidYouMean(args[0], chosen))
				}
				chosen = args
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), listed(all, chosen))
			return err
		},
	}
	cmd.Flags().StringVar(&recipes, "recipes", "", recipesUse)
	// Only the help needs the groups. To find them here would slow down the start of every command.
	cmd.SetHelpFunc(func(_ *cobra.Command, args []string) {
		cmd.Long += "\n\n" + wrap(strings.Join(groups(usualTopics()), ", ")+".", "Groups: ")
		cmd.Root().HelpFunc()(cmd, args)
	})
	return cmd
}

// listed returns a table for each chosen group.
func listed(all []scenario.Topic, chosen []string) string {
	width := make(map[string]int) // of the names in each group
	for _, t := range all {
		width[t.Group] = max(width[t.Group], len(t.Name))
	}
	var b strings.Builder
	for i, group := range chosen {
		if i > 0 {
			b.WriteString("\n")
		}
		b.WriteString(group + "\n")
		for _, t := range all {
			if t.Group == group {
				b.WriteString(wrap(t.About, fmt.Sprintf("  %-*s  ", width[group], t.Name)))
			}
		}
	}
	return b.String()
}

func explainCommand() *cobra.Command {
	var recipes string
	cmd := &cobra.Command{
		Use:   "explain NAME",
		Short: "Explain an anomaly, a fault, a model, an isolation level or another name",
		Long: `Explain a name from "schism list". If the name has several meanings, all are shown.
A bundled scenario of that name comes last.`,
		Example:           "  schism explain stale-read\n  schism explain bank\n  schism explain snapshot-isolation",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: firstOf(topicNames),
		RunE: func(cmd *cobra.Command, args []string) error {
			all, err := topics(recipes)
			if err != nil {
				return err
			}
			text := explained(all, args[0])
			if text == "" {
				return fmt.Errorf("unknown name %q: %s `schism list` shows all names", args[0],
					strictyaml.DidYouMean(args[0], topicNames(all)))
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().StringVar(&recipes, "recipes", "", recipesUse)
	return cmd
}

// explained returns "" for an unknown name. Several topics may share a name.
func explained(all []scenario.Topic, name string) string {
	var b strings.Builder
	for _, t := range all {
		if t.Name != name {
			continue
		}
		if b.Len() > 0 {
			b.WriteString("\n")
		}
		group := strings.ReplaceAll(t.Group, "-", " ")
		b.WriteString(wrap(fmt.Sprintf("%s (one of the %s): %s.", t.Name, group, t.About), ""))
		if t.More != "" {
			for _, paragraph := range strings.Split(t.More, "\n\n") {
				b.WriteString("\n" + wrap(paragraph, ""))
			}
		}
		if t.File != "" {
			b.WriteString("\nIts file:\n\n" + indent(history.Plain(leadingComment().ReplaceAllString(t.File, ""))))
		}
		if t.Example.Events != "" {
			fmt.Fprintf(&b, "\nExample, with the model %s. Each line begins with the number of a client:\n%s", t.Example.Model,
				strings.ReplaceAll(strings.TrimSuffix(t.Example.Events, "\n"), "\n", "\n    ")+"\n")
		}
	}
	return b.String()
}

// firstOf completes a command's only argument from the topics.
func firstOf(choices func([]scenario.Topic) []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return choices(usualTopics()), cobra.ShellCompDirectiveNoFileComp
	}
}
