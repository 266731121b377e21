package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"schism/clock"
	"schism/history"
)

// offeredTransfer is the strike of Transfer for a system with Offers.Transfer. Its proof is the
// leader that the nodes report.
type offeredTransfer struct {
	nothingToUndo
	node      string
	targets   map[string][]string
	leaders   Leadership
	stepsDown bool
	anyNode   bool // the schedule has left the choice of the node to chance

	seen  string
	bites bool
}

// transferOffer names the transfer in messages, and in Env.worked.
const transferOffer = "cluster.transfer"

// mostOrders limits the requests of one step.
const mostOrders = 3

func (t *offeredTransfer) Describe() history.Fault {
	f := history.Fault{Targets: t.targets, What: "to " + t.node}
	if t.stepsDown {
		f.What += " or another node"
	}
	return f
}

func (t *offeredTransfer) Before(context.Context, *Env) error { return nil }

// Apply asks the leader until the node leads. Inside another fault it gives up at the first
// failure, because that fault may prevent the transfer, and waits for it.
func (t *offeredTransfer) Apply(ctx context.Context, e *Env) error {
	began, hindered := clock.Now(ctx), e.hindrance(ctx, t.node)
	var failure error
	for orders := range mostOrders {
		from, err := t.await(ctx, func(leader string) bool { // one that joins or leaves has no certain majority
			return e.hindrance(ctx, leader) == "" || slices.Contains(e.roster().Members().Unsure, leader)
		})
		switch {
		case err != nil && orders == 0:
			return fmt.Errorf("no leader could take the order: %w", err)
		case err != nil || orders > 0 && ctx.Err() != nil:
			continue
		case from == t.node:
			t.seen, t.bites = t.node+" leads", true
			return nil
		}
		var to string
		if to, failure = t.order(ctx, e, from, hindered != "" && !t.stepsDown); failure == nil {
			e.worked.Store(transferOffer, true)
			t.seen, t.bites = fmt.Sprintf("%s leads in place of %s", to, from), true
			if to == t.node || t.stepsDown && t.anyNode || hindered != "" {
				return nil
			}
		} else if inside(ctx) || hindered != "" || errors.Is(failure, ErrMisdescribed) {
			break
		}
	}
	if t.bites { // the leader has changed, although to another node
		return nil
	}
	t.seen, t.bites = failure.Error(), true
	if doubt := e.doubt(transferOffer, began, failure); doubt != nil {
		t.seen, t.bites = fmt.Sprintf("%s; %v", t.seen, doubt), false
	} else if hindered != "" {
		t.seen += "; " + hindered
	}
	return nil
}

// order sends one request, and returns the next leader. It also looks for that after a refusal,
// because a request may fail and still have its effect. A transfer that is in vain gets no time.
func (t *offeredTransfer) order(ctx context.Context, e *Env, from string, inVain bool) (to string, err error) {
	asking, cancel := context.WithTimeout(ctx, e.reaction())
	defer cancel()
	switch err = e.Offers.Transfer(asking, e.at(from), t.node); {
	case err == nil:
		err = fmt.Errorf("%s took the order, but no other node leads", from)
	case asking.Err() != nil:
		err = fmt.Errorf("%s got the order, but did not answer within %v", from, e.reaction())
	default:
		err = fmt.Errorf("the order to %s failed: %w", from, err)
	}
	if inVain {
		return "", err
	}
	waiting, cancel := context.WithTimeout(ctx, e.reaction()+e.Election)
	defer cancel()
	if to, _ = t.await(waiting, func(leader string) bool { return leader != from }); to == "" {
		return "", err
	}
	return to, nil
}

// await waits for a leader that suits.
func (t *offeredTransfer) await(ctx context.Context, suits func(leader string) bool) (string, error) {
	for {
		leader, err := t.leaders.Leader(ctx)
		if err != nil || suits(leader) {
			return leader, err
		}
		if clock.Sleep(ctx, conditionPoll); ctx.Err() != nil {
			return "", fmt.Errorf("%s still claims to lead", leader)
		}
	}
}

func (t *offeredTransfer) Bites(context.Context, *Env) (bool, string, error) {
	return t.bites, t.seen, nil
}
