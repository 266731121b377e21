package history

import "slices"

// Effect is what a fault does to a node.
type Effect string

// The effects of faults. Links that a fault cuts are in Fault.Cut and Fault.Groups.
const (
	Down       Effect = "down"        // it was killed, and did not run while the fault lasted
	ShutDown   Effect = "shut-down"   // it was Down, but was first asked to exit
	Restarted  Effect = "restarted"   // it was killed and started again while the fault lasted
	Crashed    Effect = "crashed"     // it was made to exit at some time while the fault lasted
	Paused     Effect = "paused"      // it was frozen while the fault lasted
	PowerLost  Effect = "power-lost"  // its disk lost everything that it had not fsynced
	DiskFailed Effect = "disk-failed" // its disk was full or returned errors, so it may have exited
	DiskError  Effect = "disk-error"  // a few calls to its disk were to fail; it restarted only if it exited
	DiskSlow   Effect = "disk-slow"   // calls to its disk took longer
	Damaged    Effect = "damaged"     // its files were changed, and stay so after the fault
	ClockWrong Effect = "clock-wrong" // its clock showed a wrong time or had a wrong rate
	Commanded  Effect = "commanded"   // a command of the scenario ran on it
	Maintained Effect = "maintained"  // it was asked for maintenance, which it must survive
	Joined     Effect = "joined"      // it was to be added with an empty disk; History.Members has the outcome
	Left       Effect = "left"        // it was to be removed
)

// Effects has the nodes that a fault had each effect on.
type Effects map[Effect][]string

// On returns effects that strike the same nodes.
func On(nodes []string, effects ...Effect) Effects {
	all := make(Effects)
	for _, e := range effects {
		all[e] = nodes
	}
	return all
}

// Any returns the nodes that had at least one of these effects.
func (e Effects) Any(effects ...Effect) []string {
	var nodes []string
	for _, effect := range effects {
		nodes = append(nodes, e[effect]...)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// unrecorded returns the effects of a fault from a history that does not record them. Such files
// come from versions that had these kinds of faults: newer ones record their effects and need no
// line here.
func unrecorded(kind string) []Effect {
	switch kind {
	case "kill", "restart":
		return []Effect{Down}
	case "pause":
		return []Effect{Paused}
	case "power-loss":
		return []Effect{Down, PowerLost}
	case "full-disk", "broken-disk":
		return []Effect{DiskFailed}
	case "slow-disk":
		return []Effect{DiskSlow}
	case "corrupt-tail", "damage-files", "restore-disk":
		return []Effect{Down, Damaged}
	case "clock", "wall-clock":
		return []Effect{ClockWrong}
	}
	return nil
}
