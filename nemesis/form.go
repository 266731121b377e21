package nemesis

import "cmp"

// Form is how `schism hunt` writes a fault. It is empty for faults that need knowledge of the
// system, for those that a correct system may not survive, and for elections and restarts, which
// other faults cause too.
type Form struct {
	Class Class
	// Weight is how often the hunt chooses the fault, compared with the others. It is low for faults
	// that take long to prove, and for those with much the same effect as another one. With 0, only
	// recipes use it, because it needs other steps around it.
	Weight int
	// Text is the YAML of the fault. $(a|b) is a choice, $nodes a selector, $time a time near the
	// time-outs of the system, and $rate the speed of a clock that the system just tolerates.
	Text string
}

// Traits say how a kind of fault relates to the others. A hunt decides by them, and not by names.
type Traits struct {
	// Like is another kind that shows much the same bugs. A finding that needs one needs either.
	Like string
	// Includes is a milder kind with a part of its effects, as a power loss includes a kill. Whoever
	// excludes that one also excludes this one, unless this one has a Form of its own.
	Includes string
	// Worsens is a kind that mostly has to follow this one, to show the damage that it has left.
	Worsens string
	// Isolation is a Form.Text after which no other node hears $nodes; empty: it has none.
	Isolation string
	// MayExit is true if a correct node may exit during the fault. That hides crashes.
	MayExit bool
	// Graceful is true if nodes still log and write while the fault begins.
	Graceful bool
	// Lingers is true if a node may exit long after the fault, so no later run may use its cluster.
	// Faults of disks and changes of members linger anyway.
	Lingers bool
	// Incidental is true if the fault only makes a race more likely, and seldom causes one.
	Incidental bool
	// OnRequest is true if most correct systems do not promise to survive the fault. Corrupt passes
	// the checksum of TCP: without TLS, it crashes etcd and makes ZooKeeper's servers diverge.
	OnRequest bool
}

// Effects names what the fault does to a system, by the kinds that stand for each effect: kill and
// power-loss for a power loss. The mildest comes first.
func (k Kind) Effects() (effects []string) {
	if milder, ok := Find(k.Traits.Includes); ok {
		effects = milder.Effects()
	}
	return append(effects, cmp.Or(k.Traits.Like, k.Name))
}

// Class is what a fault does to a cluster. It decides which other faults can strike meanwhile.
type Class int

// The classes of faults.
const (
	StrainsNodes Class = iota + 1 // the nodes go on, with other clocks, disks or load
	StrainsLinks                  // messages arrive late or damaged
	CutsLinks                     // messages do not arrive
	StopsNodes                    // the nodes do not answer
	Maintains                     // as an operator does: it needs a cluster that works, and ends by itself
	Changes                       // the members or their versions change for good
)

// links is the choice between the directions of a fault of links. Late answers come twice: the
// others still hear the node then, so it keeps its role while its knowledge gets old.
const links = "$($nodes<->rest|$nodes->rest|rest->$nodes|rest->$nodes)"
