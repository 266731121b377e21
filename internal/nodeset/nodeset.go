// Package nodeset calls a function for one node or for all, and names the node in each error. A
// node is its name, or a value that prints as its name.
package nodeset

import (
	"errors"
	"fmt"
	"sync"
)

// Find returns the node of this name. The name of the runtime begins the error.
func Find[N fmt.Stringer](runtime string, nodes []N, name string) (none N, err error) {
	for _, n := range nodes {
		if n.String() == name {
			return n, nil
		}
	}
	return none, fmt.Errorf("%s: no node %q among %v", runtime, name, nodes)
}

// At calls do for the node of this name.
func At[N fmt.Stringer](runtime string, nodes []N, name string, do func(N) error) error {
	n, err := Find(runtime, nodes, name)
	if err != nil {
		return err
	}
	if err := do(n); err != nil {
		return fmt.Errorf("%s: %s: %w", runtime, name, err)
	}
	return nil
}

// Each calls do for all nodes at the same time, and returns all their errors.
func Each[N any](nodes []N, do func(N) error) error {
	var wait sync.WaitGroup
	errs := make([]error, len(nodes))
	for i, n := range nodes {
		wait.Go(func() {
			if err := do(n); err != nil {
				errs[i] = fmt.Errorf("%v: %w", n, err)
			}
		})
	}
	wait.Wait()
	return errors.Join(errs...)
}
