package cluster

import "time"

// Bypassable is an optional interface of a Cluster whose faults of links act only on the addresses
// that the nodes were given. Nodes that learn other addresses of each other go around such a fault,
// although every probe shows it.
type Bypassable interface {
	// Bypass reports whether the traffic of the nodes takes other ways than a fault of these links
	// assumes, and describes the evidence. If it finds none, seen says what it could not look at, if
	// anything. lasted is the length of a fault that is about to end, if clients sent operations in
	// that time; otherwise 0.
	Bypass(links []Link, lasted time.Duration) (found bool, seen string)
}
