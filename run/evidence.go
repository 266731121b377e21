package run

import (
	"cmp"
	"context"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/internal/nodeset"
	"schism/internal/pending"
	"schism/run/internal/evidence"
)

// usualMaxData is the default of Options.MaxData.
const usualMaxData = 500_000_000

// evidenceTime limits the questions about what the nodes run, and the copy of their data.
const evidenceTime = 2 * time.Minute

func (r *run) tested(ctx context.Context) []history.Tested {
	ctx, cancel := context.WithTimeout(ctx, evidenceTime)
	defer cancel()
	return evidence.Tested(ctx, r.cluster, r.s.Program(r.o.Binary), r.dir)
}

// keepData copies the data of all nodes to the run's directory. A node is paused meanwhile, so its
// copy is what a kill would have left.
func (r *run) keepData(ctx context.Context) {
	walker, can := r.cluster.(cluster.DataWalker)
	if !can || r.o.MaxData < 0 || r.s.Program(r.o.Binary).Running { // the data of such pods are not ours
		return
	}
	pending.Next(ctx, "the nodes' data to be copied")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), evidenceTime)
	defer cancel()
	share := cmp.Or(r.o.MaxData, usualMaxData) / int64(len(r.s.Nodes()))
	_ = nodeset.Each(r.s.Nodes(), func(node string) error {
		if r.cluster.PauseNode(ctx, node) == nil { // it may have exited
			defer func() { _ = r.cluster.ResumeNode(context.WithoutCancel(ctx), node) }()
		}
		left, masked, err := evidence.SaveData(ctx, walker, node, r.dir.Data(node), share)
		if len(masked) > 0 {
			r.log.Printf("the copy of %s's data has stars for the values of variables in %s, such as %s", node,
				checker.ShowCount(len(masked), "file"), history.PlainLine(masked[0]))
		}
		switch {
		case err != nil:
			r.log.Printf("! the copy of %s's data is incomplete: %v", node, err)
		case len(left) > 0:
			r.log.Printf("the copy of %s's data lacks %s, such as %s; `schism run --max-data` raises the limit", node,
				checker.ShowCount(len(left), "file"), history.PlainLine(left[0]))
		}
		return nil
	})
}

// maskLogs hides passwords in the run's logs. It runs last, even after an error.
func (r *run) maskLogs() {
	if err := evidence.MaskLogs(r.dir); err != nil {
		r.log.Printf("! the logs in %s may have passwords: %v", r.dir, err)
	}
}
