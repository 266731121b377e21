package scenario

import (
	"maps"
	"slices"

	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/commands"
)

// Offers returns the transfer and the maintenance of the system, as far as it has them.
func (s *Scenario) Offers() nemesis.Offers {
	if system, can := s.Cluster.Options.(systems.Offering); can {
		return system.Offers()
	}
	return nemesis.Offers{}
}

// checkOffers reports a transfer that cannot be proved, and steps that need what the system does
// not offer.
func checkOffers(s *Scenario, d *strictyaml.Document) {
	c, offers := &s.Cluster, s.Offers()
	_, described := c.Options.(commands.Described)
	if _, leads := c.Options.(systems.Leader); offers.Transfer != nil && !leads {
		d.Errorf("write leader: COMMAND beside it", []any{c.questions.Transfer, c},
			"transfer needs leader: only the next leader proves a transfer")
	}
	_, controlled := c.Options.(systems.Controllable)
	s.Nemesis.Each(func(step *nemesis.Step) {
		lacks := func(field, example string) {
			hint := "describe it as an image, with cluster." + field
			if described {
				hint = "write " + field + ": " + example + " under cluster"
			}
			d.Errorf(hint, []any{step.Fault, step}, "%s: the system %s offers no %s", step.Fault, c.Name(), field)
		}
		switch f := step.Fault.(type) {
		case *nemesis.Transfer:
			if offers.Transfer == nil && !controlled {
				lacks("transfer", "COMMAND")
			}
		case *nemesis.Maintain:
			if len(offers.Tasks) == 0 {
				lacks("maintenance", "{compact: COMMAND}")
			} else if f.Task != "" {
				checkKnown(d, "the system has no task %q", &f.Task, slices.Sorted(maps.Keys(offers.Tasks)), f)
			}
		}
	})
}
