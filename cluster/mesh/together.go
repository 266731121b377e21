package mesh

import (
	"errors"
	"sync"
)

// Together runs tasks at the same time, and returns all their errors.
func Together(tasks ...func() error) error {
	var wait sync.WaitGroup
	errs := make([]error, len(tasks))
	for i, task := range tasks {
		wait.Go(func() { errs[i] = task() })
	}
	wait.Wait()
	return errors.Join(errs...)
}
