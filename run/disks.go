package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"schism/cluster"
	"schism/internal/logline"
	"schism/internal/wait"
	"schism/nemesis"
	"schism/systems"
)

// disks gives the nemesis access to the disks of the nodes.
type disks struct {
	cluster.Disks
	run    *run
	target systems.Logged // nil: schism does not know its logs
}

func (d disks) LastRecord(ctx context.Context, node string) (nemesis.Record, error) {
	if d.target == nil {
		return nemesis.Record{}, errors.New("schism cannot find the end of a log of this system")
	}
	files, err := d.ListFiles(ctx, node)
	if err != nil {
		return nemesis.Record{}, err
	}
	name := d.target.NewestLog(files)
	if name == "" {
		return nemesis.Record{}, fmt.Errorf("%s has no log", node)
	}
	content, err := d.ReadFile(ctx, node, name)
	if err != nil {
		return nemesis.Record{}, err
	}
	r, err := d.target.LastRecord(content)
	if err != nil {
		return nemesis.Record{}, fmt.Errorf("%s of %s: %w", name, node, err)
	}
	return nemesis.Record{File: name, Offset: r.Offset, Byte: r.Byte}, nil
}

// Outcome waits until the node serves or has exited. A node serves if it answers; the operating
// system reports whether it has exited.
func (d disks) Outcome(ctx context.Context, node string) (serves bool, said string, err error) {
	began := time.Now()
	for {
		state, err := d.run.cluster.State(ctx, node)
		if err != nil {
			return false, "", err
		}
		if state == cluster.Stopped {
			// The process is already gone. KillNode only waits until its log is complete.
			if err := d.run.cluster.KillNode(ctx, node); err != nil {
				return false, "", err
			}
			log, err := os.Open(d.run.journal.logFile(node))
			if err != nil {
				return false, "", err
			}
			defer log.Close()
			said, err := logline.LastOf(log)
			return false, said, err
		}
		if d.run.watch.Answered(node, began) {
			return true, "", nil
		}
		if !wait.For(ctx, startPoll) {
			return false, "", fmt.Errorf("%s neither answers nor has exited: %w", node, ctx.Err())
		}
	}
}
