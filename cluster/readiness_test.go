package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A setup that never succeeds is tried less and less often, but never with long pauses.
func TestAwaitReady_SlowsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries, last, longest := 0, time.Now(), time.Duration(0)
		p := Program{Ready: Readiness{Setup: func(context.Context, Node) error {
			tries, last, longest = tries+1, time.Now(), max(longest, time.Since(last))
			return errors.New("no schema")
		}}}
		err := p.AwaitReady(t.Context(), nil, "n1", nil)
		if err == nil || !strings.Contains(err.Error(), "not ready within 1m0s: no schema") {
			t.Errorf("got %v", err)
		}
		if tries > 150 || longest > 2*time.Second {
			t.Errorf("%d tries in a minute, with up to %v between two", tries, longest)
		}
	})
}
