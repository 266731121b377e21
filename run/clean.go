package run

import (
	"context"
	"errors"
	"fmt"
	"io"

	"schism/cluster"
	"schism/internal/pending"
	"schism/scenario"
)

// Clean removes what dead runs left behind, including clusters that were kept, on every runtime
// that is available. A run counts as dead only if there is proof that its schism process has ended.
// Clean reports each removal to log, and returns the number of runs.
func Clean(ctx context.Context, log io.Writer) (runs int, err error) {
	return cleanEach(ctx, log, func(c cluster.Cleaner) ([]cluster.Remains, error) { return c.Clean(ctx, log) })
}

// CleanRun is like Clean for a single run. It does not touch other runs, dead or not.
func CleanRun(ctx context.Context, run string, log io.Writer) (runs int, err error) {
	return cleanEach(ctx, log, func(c cluster.RunCleaner) ([]cluster.Remains, error) {
		return c.CleanRun(ctx, run, log)
	})
}

// CleanImages removes the images that runs built and that nothing uses, on every available runtime
// that builds images. The images are a cache: the next run builds what it needs.
func CleanImages(ctx context.Context, log io.Writer) error {
	_, err := cleanEach(ctx, log, func(c imageCleaner) ([]cluster.Remains, error) {
		return nil, c.CleanImages(ctx, log)
	})
	return err
}

// imageCleaner is an optional interface of a runtime.
type imageCleaner interface {
	CleanImages(ctx context.Context, log io.Writer) error
}

// cleanEach calls clean for each available runtime that is a C.
func cleanEach[C any](
	ctx context.Context, log io.Writer, clean func(C) ([]cluster.Remains, error),
) (runs int, err error) {
	binary, err := ownBinary()
	if err != nil {
		return 0, err
	}
	for _, kind := range scenario.Runtimes() {
		r, making := kind.New(binary)
		if _, cleans := r.(cluster.Cleaner); making == nil && !cleans {
			continue
		}
		pending.Next(ctx, "the "+kind.Name+" runtime to remove what is left")
		if making == nil {
			_, making = available(ctx, r)
		}
		if making != nil {
			fmt.Fprintf(log, "%s: %v\n", kind.Name, making)
			continue
		}
		if c, ok := r.(C); ok {
			remains, cleaning := clean(c)
			runs += len(remains)
			err = errors.Join(err, cleaning)
		}
	}
	return runs, err
}
