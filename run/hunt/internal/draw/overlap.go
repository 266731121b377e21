package draw

import (
	"strings"

	"schism/nemesis"
)

// overlap writes two changes at once, on slow links. The leader is cut off when the followers have
// taken both, but have not heard of their commit. Its side is a bare majority of the new members,
// and the other side a majority of the old ones. It must come first: later, the spares are unknown.
func (c *changer) overlap() steps {
	adds := min(c.spares, c.random.IntN(3))
	if c.members < FewestNodes+2 {
		adds = min(c.spares, 1+c.random.IntN(2))
	}
	after := c.members + adds - (2 - adds)
	if !c.elects || !c.can("add", "remove", "delay", "partition") || after < FewestNodes {
		return nil
	}
	c.members, c.spares, c.doubtful = after, c.spares-adds, adds
	changes := steps{c.strike("remove: one-follower"), c.strike("remove: one-follower")}
	side := []string{string(nemesis.Leader)}
	for i, spare := range c.base.Layout().Spares[:adds] {
		changes[i], side = c.strike("add: %s", spare), append(side, spare)
	}
	for 2*len(side) <= after {
		side = append(side, string(nemesis.OneFollower))
	}
	lag := c.lag(1.0 / 2)
	slow := c.strike("delay: {by: %v, links: leader->followers}", lag)
	apart := lasting(c.strike("partition: [[%s], rest]", strings.Join(side, ", ")), c.beats(2*failover))
	return join(during(slow, during(changes[0], wait(lag/5), during(changes[1], wait(lag*4/3), apart))), c.recovery(1))
}
