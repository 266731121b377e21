package nemesis

import (
	"context"
	"fmt"
	"strings"

	"schism/clock"
	"schism/history"
)

// CampaignInVain lets nodes start elections, one after the other, that they must lose: the logs of
// the other nodes are newer. If a node wins, the fault had no effect.
type CampaignInVain struct{ OfNodes }

// FromWithin marks a fault that needs Control.
func (c *CampaignInVain) FromWithin() {}

// Aim chooses the nodes.
func (c *CampaignInVain) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, c.Nodes)
	return &lostCampaigns{victims: chosen}, err
}

// lostCampaigns is the strike of CampaignInVain.
type lostCampaigns struct {
	victims
	nothingToUndo
	won, lost []string
}

func (v *lostCampaigns) Describe() history.Fault {
	return history.Fault{Targets: v.targets, What: strings.Join(v.nodes, " ")}
}

// Before returns an error if one of the nodes is already the leader.
func (v *lostCampaigns) Before(ctx context.Context, e *Env) error {
	for _, node := range v.nodes {
		if role, err := e.Control.Role(ctx, node); err != nil {
			return fmt.Errorf("%s: %w", node, err)
		} else if role.Role == "leader" {
			return fmt.Errorf("%s is already the leader", node)
		}
	}
	return nil
}

// Apply lets each node campaign. A campaign is decided when every living node has answered it.
func (v *lostCampaigns) Apply(ctx context.Context, e *Env) error {
	for _, node := range v.nodes {
		won, err := v.campaign(ctx, e, node)
		if err != nil {
			return fmt.Errorf("%s: %w", node, err)
		}
		if won {
			v.won = append(v.won, node)
		} else {
			v.lost = append(v.lost, node)
		}
	}
	return nil
}

func (v *lostCampaigns) campaign(ctx context.Context, e *Env, node string) (won bool, err error) {
	before, err := e.Control.Role(ctx, node)
	if err != nil {
		return false, err
	}
	for {
		if err := e.Control.Campaign(ctx, node); err != nil {
			return false, err
		}
		for range attemptPolls {
			if won, decided := v.decided(ctx, e, node, before.Term); decided {
				return won, nil
			}
			clock.Sleep(ctx, conditionPoll)
			if ctx.Err() != nil {
				return false, fmt.Errorf("not every node noticed its campaign")
			}
		}
	}
}

// decided reports whether every living node has reached the term that began with the campaign: then
// it has voted, for or against the node. (With PreVote, a campaign that cannot be won begins no
// term.)
func (v *lostCampaigns) decided(ctx context.Context, e *Env, node string, before uint64) (won, decided bool) {
	own, err := e.Control.Role(ctx, node)
	if err != nil || own.Term <= before {
		return false, false
	}
	for _, other := range e.Cluster.Nodes() {
		if role, err := e.Control.Role(ctx, other); err == nil && role.Term >= own.Term {
			continue
		}
		// A busy Docker engine needs long to report whether a node runs, so ask only about silent nodes.
		if up, err := e.running(ctx, other); err != nil || up {
			return false, false
		}
	}
	// The nodes send their votes before their new terms can be read, so the last vote may still be on
	// its way.
	clock.Sleep(ctx, conditionPoll)
	own, err = e.Control.Role(ctx, node)
	return own.Role == "leader", err == nil
}

// Bites checks that no node has won, neither during its campaign nor since.
func (v *lostCampaigns) Bites(ctx context.Context, e *Env) (bool, string, error) {
	if len(v.won) > 0 {
		return false, strings.Join(v.won, ", ") + " won", nil
	}
	for _, node := range v.nodes {
		if role, err := e.Control.Role(ctx, node); err != nil || role.Role == "leader" {
			return false, node + " leads", err
		}
	}
	return len(v.lost) == len(v.nodes),
		fmt.Sprintf("%d of %d campaigned, and none won", len(v.lost), len(v.nodes)), nil
}
