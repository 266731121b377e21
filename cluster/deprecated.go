package cluster

// Hinter shows people how to get into a node that was kept.
//
// Deprecated: Every Cluster has this method.
type Hinter interface {
	Hint(node string) string
}
