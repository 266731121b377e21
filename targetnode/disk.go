package targetnode

import (
	"context"
	"sync"
	"time"

	"schism/targetnode/failpoint"
	"schism/targetnode/raft"
	"schism/targetnode/storage"
)

// disk writes to the log in its own goroutine, so that the protocol continues during a sync. All
// jobs that arrive during a sync share the next one (group commit).
type disk struct {
	log  *storage.Log
	send func([]raft.Message)
	done chan durable
	// syncEvery is set for the defect ack-before-fsync, 0 otherwise. With the defect, entries count as
	// durable while they are only in this process's memory, and are synced once per interval. Votes
	// are still synced at once.
	syncEvery time.Duration
	points    *failpoint.Set
	metrics   *metrics

	ready    chan struct{} // has a token while jobs wait
	appended raft.Index    // the last entry written, synced or not; only run uses it
	dirty    bool          // something was written and not synced; only run uses it

	mu       sync.Mutex
	jobs     []job
	synced   raft.Index // the last durable entry
	unsynced raft.Index // the first entry that was submitted and is not durable; 0: none
}

// lateSync is longer than the time from the start of a node to the kill that reveals the defect, on
// a slow machine too.
const lateSync = time.Minute

// job contains what one round of the protocol must make durable, and the messages that may only
// leave afterwards.
type job struct {
	snapshot  *raft.Snapshot // the log begins after this snapshot; nil: no change
	installed bool           // the snapshot came from the leader and is not on disk yet
	reset     bool           // the snapshot replaces the whole log
	hardState *raft.HardState
	entries   []raft.Entry
	sendAfter []raft.Message
	follower  bool // the entries came from another node, the leader
}

// durable reports finished jobs, oldest first.
type durable struct {
	jobs  int
	marks []mark
	err   error // final: the disk has stopped working
}

// mark is one report to the core: the entries up to last are durable, and the entry at last has
// this term.
type mark struct {
	term raft.Term
	last raft.Index
}

func newDisk(log *storage.Log, send func([]raft.Message), late time.Duration) *disk {
	return &disk{log: log, send: send, syncEvery: late, done: make(chan durable, 1), ready: make(chan struct{}, 1)}
}

// submit queues a job and returns at once.
func (d *disk) submit(j job) {
	d.mu.Lock()
	d.jobs = append(d.jobs, j)
	d.noteUnsynced(j)
	d.mu.Unlock()
	select {
	case d.ready <- struct{}{}:
	default:
	}
}

// noteUnsynced notes that the entries of j are not durable yet, although they may replace durable
// ones.
func (d *disk) noteUnsynced(j job) {
	if len(j.entries) > 0 && (d.unsynced == 0 || j.entries[0].Index < d.unsynced) {
		d.unsynced = j.entries[0].Index
	}
}

// holds reports whether the log's present entry at i is synced to disk.
func (d *disk) holds(i raft.Index) bool { return i <= d.durable() }

// durable returns the last index up to which the present log is synced to disk.
func (d *disk) durable() raft.Index {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.unsynced > 0 {
		return min(d.synced, d.unsynced-1)
	}
	return d.synced
}

func (d *disk) take() []job {
	d.mu.Lock()
	defer d.mu.Unlock()
	jobs := d.jobs
	d.jobs = nil
	return jobs
}

// run executes jobs until ctx ends or a write fails.
func (d *disk) run(ctx context.Context) {
	tick := time.Tick(d.syncEvery) // nil if that is 0
	for {
		var report durable
		select {
		case <-ctx.Done():
			return
		case <-tick:
			report.err = d.sync(nil, false)
		case <-d.ready:
			report = d.carryOut(d.take())
		}
		select {
		case d.done <- report:
		case <-ctx.Done():
			return
		}
		if report.err != nil {
			return
		}
	}
}

func (d *disk) carryOut(jobs []job) durable {
	report := durable{jobs: len(jobs)}
	sync := d.syncEvery == 0
	var entries []raft.Entry // of all jobs, only collected for failpoints
	follower := false
	for _, j := range jobs {
		report.err = d.compact(j)
		if report.err != nil {
			return report
		}
		sync = sync || j.snapshot != nil
		if d.points.Any() {
			entries = append(entries, j.entries...)
		}
		follower = j.follower
		d.dirty = d.dirty || j.hardState != nil || len(j.entries) > 0
		d.log.Append(j.hardState, j.entries)
		if j.hardState != nil {
			report.marks = append(report.marks, mark{term: j.hardState.Term})
			sync = true
		}
		if n := len(j.entries); n > 0 {
			d.appended = j.entries[n-1].Index
			report.marks = append(report.marks, mark{j.entries[n-1].Term, d.appended})
		}
	}
	if sync {
		report.err = d.sync(entries, follower)
		if report.err != nil {
			return report
		}
	}
	for _, j := range jobs {
		d.send(j.sendAfter)
	}
	return report
}

// sync makes everything durable that was appended. It passes the given entries to the failpoints;
// other entries may have been appended before them.
func (d *disk) sync(entries []raft.Entry, follower bool) error {
	if err := d.points.Pass(failpoint.AppendBeforeFsync, d.about(entries)); err != nil {
		return err
	}
	if err := d.log.Sync(); err != nil {
		return err
	}
	if d.dirty && d.metrics != nil {
		d.metrics.fsyncs.Inc()
	}
	d.dirty = false
	d.mu.Lock()
	d.synced, d.unsynced = d.appended, 0
	for _, j := range d.jobs {
		d.noteUnsynced(j)
	}
	d.mu.Unlock()
	if err := d.points.Pass(failpoint.AppendAfterFsync, d.about(entries)); err != nil || !follower {
		return err
	}
	return d.points.Pass(failpoint.FollowerAfterFsync, d.about(entries))
}

// compact saves a snapshot from the leader if it is not on disk yet, and then lets the log begin
// after it.
func (d *disk) compact(j job) error {
	if j.snapshot == nil {
		return nil
	}
	if j.installed {
		if err := d.log.SaveSnapshot(*j.snapshot); err != nil {
			return err
		}
		d.appended = max(d.appended, j.snapshot.Index)
	}
	if j.reset {
		d.appended = j.snapshot.Index
	}
	d.log.Compact(*j.snapshot, j.reset)
	return nil
}
