package inline

import (
	"context"
	"errors"
	"strings"
	"time"

	"schism/clients"
	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// Setup prepares the system, and tries the description. One that reads another key than it writes,
// for example, would make a correct system look broken.
func (s *session) Setup(ctx context.Context, nodes []cluster.Node) error {
	if err := s.setUp(ctx, nodes); err != nil || s.untried || s.HasOneKey() || s.Check != nil && !*s.Check {
		return err
	}
	r := s.checkup(trial.Timeout, trial.Within).First(ctx, nodes)
	if r.Wrong == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	if r.Apart {
		return &clients.TrialError{What: "the nodes do not share their data", Transcript: r.Transcript,
			Advice: "if the scenario is right, add check: false under client"}
	}
	return &clients.TrialError{What: "the requests of the client get wrong answers", Transcript: r.Transcript,
		Advice: "correct them under client; if the system is wrong and they are right, add check: false there"}
}

func (s *session) checkup(timeout, within time.Duration) *trial.Checkup {
	kind, _ := workload.Find(s.Model) // a user's model has a workload of its name, whose generator the trials need
	kind.Model, kind.Mix = s.Model, s.Mix
	return &trial.Checkup{Dial: s.Dial, Kind: kind, Brief: s.proven, Timeout: timeout, Within: within, Lag: s.lag}
}

// HasOneKey reports whether a request does not send the key. Trials need keys of their own.
func (d *Driver) HasOneKey() bool {
	for name, o := range d.described() {
		if name != setup && !o.sends(".Key") {
			return true
		}
	}
	return false
}

// setUp sends the request setup, if there is one.
func (s *session) setUp(ctx context.Context, nodes []cluster.Node) error {
	if s.operations[setup] == nil {
		return nil
	}
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, trial.Timeout)
		defer cancel()
		c := s.Dial(n)
		defer c.Close()
		if a := c.Do(ctx, workload.Op{F: setup}); a.Kind != history.OK {
			return !strings.Contains(a.Error, trial.Mistake), errors.New(a.Error)
		}
		return false, nil
	})
}
