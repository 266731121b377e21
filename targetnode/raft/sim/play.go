package sim

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// Finding is a schedule and its result.
type Finding struct {
	Seed uint64
	Result
}

// Play runs a schedule with the seeds from 1 to seeds, on all processors. If each is not nil, Play
// passes it every result, one at a time and in no particular order. When each returns true, Play
// starts no new seeds. But it has run all seeds below the last one that it started. So the lowest
// seed for which each returns true is always the same.
func Play(sc Schedule, seeds int, each func(Finding) (enough bool)) Stats {
	var (
		next  atomic.Uint64
		stop  atomic.Bool
		mu    sync.Mutex
		total Stats
		wg    sync.WaitGroup
	)
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for !stop.Load() {
				mine := sc
				mine.Seed = next.Add(1)
				if mine.Seed > uint64(seeds) {
					return
				}
				r := mine.Run()
				mu.Lock()
				total.Add(&r.Stats)
				if each != nil && each(Finding{mine.Seed, r}) {
					stop.Store(true)
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return total
}

// Find runs seeds from 1 on until one violates one of the given invariants, or any invariant if
// none is given. It returns the lowest such seed, or false if there is none. The Stats cover only
// the schedule that was found.
func Find(sc Schedule, seeds int, invariants ...string) (found Finding, ok bool) {
	Play(sc, seeds, func(f Finding) bool {
		if f.Violation == nil || len(invariants) > 0 && !slices.Contains(invariants, f.Violation.Invariant) {
			return false
		}
		if !ok || f.Seed < found.Seed {
			found, ok = f, true
		}
		return true
	})
	return found, ok
}
