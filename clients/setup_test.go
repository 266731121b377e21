package clients

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// TestSetUp_AskAgain checks that a set-up goes on while nodes refuse it for a moment, and ends at
// an error that lasts.
func TestSetUp_AskAgain(t *testing.T) {
	nodes := []cluster.Node{{Name: "n1"}, {Name: "n2"}}
	asked := 0
	refusing := func(lasting bool) func(context.Context, cluster.Node) (bool, error) {
		asked = 0
		return func(_ context.Context, n cluster.Node) (again bool, err error) {
			if asked++; asked == 4 {
				return false, nil
			}
			return !lasting, errors.New("starting up")
		}
	}
	if err := SetUp(t.Context(), nodes, refusing(false)); err != nil || asked != 4 {
		t.Errorf("asked %d times, %v; want an answer to the fourth", asked, err)
	}
	if err := SetUp(t.Context(), nodes, refusing(true)); err == nil || err.Error() != "n1: starting up" || asked != 1 {
		t.Errorf("asked %d times, %v; want an error after the first", asked, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := SetUp(ctx, nodes, func(context.Context, cluster.Node) (bool, error) { return true, errors.New("busy") })
	if err == nil || !strings.Contains(err.Error(), "n1, n2: 2× busy") {
		t.Errorf("the error %v does not say what was missing", err)
	}
}

// late is a context that has not ended yet, although its time is over.
type late struct {
	context.Context
	end time.Time
}

func (l late) Deadline() (time.Time, bool) { return l.end, true }

// TestSetUp_Late checks that the error names what was missing, not that an attempt began too late.
func TestSetUp_Late(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		ctx = late{ctx, time.Now().Add(time.Millisecond)}
		asked := 0
		err := SetUp(ctx, []cluster.Node{{Name: "n1"}}, func(context.Context, cluster.Node) (bool, error) {
			if asked++; asked == 1 {
				return true, errors.New("busy")
			}
			time.AfterFunc(time.Millisecond, cancel)
			return true, errors.New("no time is left")
		})
		if err == nil || !strings.HasSuffix(err.Error(), "n1: 1× busy") {
			t.Errorf("the error is %v", err)
		}
	})
}
