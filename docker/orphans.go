package docker

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/system"
	"github.com/docker/docker/pkg/stdcopy"

	"schism/cluster/netagent"
)

// An engine may serve schism processes on several machines, so this process cannot check whether
// they are alive. But their agents can. When the connection of a schism process ends, the engine
// closes the input of its agents. Each agent then writes netagent.HungUp to its log, which the
// engine keeps even if the agent exits.

// startTime is longer than the time between two steps of a start, up to the moment when the first
// agent runs: each step ends within undoTime.
const startTime = 3 * undoTime

// hangUpTime is how long Clean waits for an agent to report the end of its connection, because its
// schism process may only just have died.
const hangUpTime = 5 * time.Second

// whyAlive returns the reason why the schism process of a run may still be alive, based on
// everything that is left of the run. It returns "" if the process is dead.
func (r *Runtime) whyAlive(ctx context.Context, left []resource, patience time.Duration) string {
	began := false
	var newest time.Time
	for _, t := range left {
		began = began || t.afterStart
		if t.created.After(newest) {
			newest = t.created
		}
		if t.agent == "" {
			continue
		}
		gone, err := r.hungUp(ctx, t.agent, patience)
		if err != nil {
			return fmt.Sprintf("the agent in %s does not say whether its schism process is alive: %v", t.what, err)
		}
		if !gone {
			return fmt.Sprintf("the agent in %s is still connected to its schism process", t.what)
		}
	}
	if began {
		return ""
	}
	// No agent ever ran. The age counts by the engine's clock, which may differ from this machine's.
	engine, err := r.engine.Info(ctx)
	if err != nil {
		return fmt.Sprintf("its age is unknown: %v", err)
	}
	return whyStarting(engine, newest)
}

func whyStarting(engine system.Info, newest time.Time) string {
	now, err := time.Parse(time.RFC3339Nano, engine.SystemTime)
	if err != nil {
		return fmt.Sprintf("its age is unknown: %v", err)
	}
	if wait := startTime - now.Sub(newest); wait > 0 {
		return fmt.Sprintf("it may still be starting; otherwise `schism clean` removes it in %v",
			wait.Round(time.Second))
	}
	return ""
}

// hungUp reports whether the agent in a holder has lost its schism process for good. It waits up to
// patience for the agent to report this.
func (r *Runtime) hungUp(ctx context.Context, holder string, patience time.Duration) (bool, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	limit := time.AfterFunc(answerTime, cancel)
	defer limit.Stop()
	logs, err := r.engine.ContainerLogs(ctx, holder, container.LogsOptions{ShowStdout: true, Follow: patience > 0,
		Tail: lastLines})
	if errdefs.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer logs.Close()
	if patience > 0 {
		limit.Reset(patience)
	}
	lines, split := io.Pipe()
	defer lines.Close()
	go func() {
		_, err := stdcopy.StdCopy(split, io.Discard, logs)
		split.CloseWithError(err)
	}()
	in := bufio.NewScanner(lines)
	for in.Scan() {
		var m netagent.Message
		if json.Unmarshal(in.Bytes(), &m) == nil && m.Undone != nil && m.Undone.Why == netagent.HungUp {
			return true, nil
		}
	}
	if patience > 0 && ctx.Err() != nil {
		return false, nil
	}
	return false, in.Err()
}

// lastLines is how much of an agent's log is read. This is enough to contain the message HungUp:
// after it, only the arrivals of probes follow that were already under way.
const lastLines = "1000"
