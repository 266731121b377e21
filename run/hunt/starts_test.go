package hunt

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"schism/checker"
	"schism/run/internal/hooks"
	"schism/scenario"
)

func TestPlayUntilStarted(t *testing.T) {
	var failure error
	failing, starts := 0, 0
	h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		if starts++; starts <= failing {
			return nil, fmt.Errorf("%w\n  the log is in %s", failure, dir)
		}
		return buggy()(ctx, s, dir, on)
	})
	s, err := h.Parse()
	if err != nil {
		t.Fatal(err)
	}
	exit := func(words string) error { return fmt.Errorf("%w: n1 exited:\n    %s", hooks.ErrStart, words) }
	for n, c := range []struct {
		failure         error
		repetition      bool
		failing, starts int
	}{
		{exit("no stream 1"), false, 1, 1},
		{exit("no stream 2"), false, 1, 1}, // no cluster has started yet
		{nil, false, 0, 1},
		{exit("no stream 3"), false, 2, 3},
		{exit("no stream 4"), false, 9, 4},
		{exit("key exists"), true, 1, 2},
		{exit("key exists"), false, 1, 1}, // a run with this error must stay
		{errors.New("a wrong answer"), true, 1, 1},
	} {
		failure, failing, starts = c.failure, c.failing, 0
		on := &setup{reuse: &reuse{dir: t.TempDir()}}
		if c.repetition {
			on.reuse = nil
		}
		if _, err := h.once(t.Context(), s, h.runDir(n), on); starts != c.starts || (err == nil) != (starts > failing) {
			t.Errorf("%+v has %d starts, and the error %v", c, starts, err)
		}
	}
}
