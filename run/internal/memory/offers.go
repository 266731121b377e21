package memory

import (
	"context"
	"fmt"
	"slices"

	"schism/cluster"
	"schism/nemesis"
)

// Offers has a transfer and the task compact, if the scenario names the setting offers.
func (s *system) Offers() nemesis.Offers {
	if !slices.Contains(s.Defects, offers) {
		return nemesis.Offers{}
	}
	return nemesis.Offers{Transfer: transfer, StepsDown: slices.Contains(s.Defects, stepsDown),
		Tasks: map[string]nemesis.Task{"compact": {Do: compact}}}
}

func transfer(ctx context.Context, at cluster.Node, to string) error {
	return change(ctx, at, func(c *Cluster) error {
		if c.has(stepsDown) {
			next := slices.Index(c.members, c.leader) + 1
			others := slices.Concat(c.members[next:], c.members[:next])
			to = others[slices.IndexFunc(others, c.served)]
		}
		if c.served(to) {
			c.leader = to
			c.term++
		}
		return nil
	})
}

// compact works at any node, also without a leader.
func compact(ctx context.Context, at cluster.Node) (output string, failed error) {
	var crashed *Cluster
	err := ask(ctx, at, func(c *Cluster, n *node) {
		switch {
		case c.has(declines):
			failed = nemesis.ErrDeclined
		case c.has(compactionCrashes) && !c.served(at.Name):
			crashed, failed = c, errRefused
		default:
			output = fmt.Sprintf("%d entries", n.applied)
		}
	})
	if crashed != nil {
		crashed.Exit(at.Name, cluster.Exit{Status: "signal: segmentation fault", Signal: 11})
	}
	if err != nil {
		return "", err
	}
	return output, failed
}
