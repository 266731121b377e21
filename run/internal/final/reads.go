package final

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"time"

	"schism/history"
	"schism/internal/pending"
	"schism/internal/reasons"
	"schism/internal/wait"
	"schism/run/internal/health"
	"schism/workload"
)

// finalReads reads the whole content of each key that clients used once more, as an ordinary client
// does. The other keys can have lost nothing. The function through returns the nodes to ask.
// finalReads goes on as long as it learns something new. If that ends too early, missing says what
// it waited for.
func (r *Reader) finalReads(
	ctx context.Context, process history.Process, through func(context.Context) ([]string, error),
) (counts history.Looks, missing string, err error) {
	if _, resumes := r.Generator.(resumer); r.Kind.Look == nil && !resumes {
		return counts, "", nil
	}
	r.Free = process
	l := r.newKeyReader(through)
	defer l.clients.close()
	pending.Next(ctx, "the final reads")
	counts.Keys = len(r.Keys)
	if counts.Read, missing, err = l.readKeys(ctx, r.Keys); err != nil || ctx.Err() != nil {
		return counts, missing, err // after an interrupt, another incident says why
	} else if missing != "" {
		return counts, missing, l.drainOthers(ctx)
	}
	if err = l.rejoin(ctx); err != nil {
		return counts, "", err
	}
	lacking, missing, err := l.await(ctx, r.Keys)
	if err != nil || missing != "" || ctx.Err() != nil {
		counts.Read -= len(lacking)
		return counts, missing, err
	}
	_, consumes := r.Generator.(workload.Consumer)
	if consumes || r.Eventual {
		lacking = r.Keys
	}
	l.final = true
	if _, missing, err = l.readKeys(ctx, lacking); err != nil || missing != "" {
		return counts, missing, err
	}
	l.final = consumes || r.Eventual // else a late node has had no time to settle
	for _, node := range slices.Sorted(maps.Keys(l.late)) {
		if missing, err = l.readLate(ctx, node); err != nil || missing != "" {
			return counts, missing, err
		}
	}
	return counts, "", nil
}

// resumer is a Generator whose final reads depend on its state, such as a workload.Consumer.
type resumer interface{ Rest(key string) workload.Op }

// keyReader reads keys one at a time, each through one node after the other.
type keyReader struct {
	*Reader
	timeout  time.Duration // of one read; it grows if answers are slow
	starting time.Duration // how long it has waited for clients to start
	through  func(context.Context) ([]string, error)
	nodes    int    // how many that has returned
	skew     int    // the index of the first node to ask, so that helpers do not all wait for one
	served   func() // is called after each read that is ok; may be nil
	clients  *connections
	failures map[string]uint     // how many reads in a row have failed at each node
	seen     map[string]bool     // what was taken out of a queue
	progress time.Time           // when something new came last
	heard    map[string]bool     // the nodes that have answered in time, if only with a refusal
	late     map[string][]string // the keys that each slow node has yet to read
	// shown has the last value of each key at each node, if reads may lag.
	shown map[string]map[string]history.Value
	// reached has, by log and node, the offset of the last record that the node has shown, or -1.
	// All readers share it.
	reached map[string]map[string]int64
	final   bool // the waiting is over: what a read lacks now is lost
}

func (r *Reader) newKeyReader(through func(context.Context) ([]string, error)) *keyReader {
	return &keyReader{Reader: r, through: through, clients: newConnections(r.Dial, r.perNode()),
		seen: make(map[string]bool), progress: time.Now(), heard: make(map[string]bool), late: make(map[string][]string),
		failures: make(map[string]uint), shown: make(map[string]map[string]history.Value), timeout: r.Timeout,
		reached: make(map[string]map[string]int64)}
}

// read calls readKey, and adds the key to the error and to missing.
func (l *keyReader) read(ctx context.Context, key string) (missing string, err error) {
	if missing, err = l.readKey(ctx, key); err != nil {
		return "", fmt.Errorf("final read of %s: %w", key, err)
	}
	if missing != "" {
		missing = fmt.Sprintf("the final read of %s did not end, and brought nothing new for %v: %s", key, l.Limit,
			missing)
		l.Log.Printf("%s", missing)
	}
	return missing, nil
}

// readKey reads one key. A key whose reads remove what they return is read until nothing is left.
func (l *keyReader) readKey(ctx context.Context, key string) (missing string, err error) {
	var refused reasons.Count
	for again := false; ctx.Err() == nil; again = true {
		empty, round := false, time.Now()
		bounded, cancel := context.WithTimeout(ctx, l.Limit)
		nodes, err := l.through(bounded)
		cancel()
		if err != nil {
			refused.Add("", key, err.Error())
		}
		taken, timedOut := false, false // at one node or more
		var late []string
		l.nodes = len(nodes)
		for i := range nodes {
			node := nodes[(l.skew+i)%len(nodes)]
			if l.late[node] != nil && !again { // it would delay every key
				late = append(late, node)
				continue
			}
			a, took, err := l.readAt(ctx, node, key)
			if err != nil {
				return "", err
			}
			if a.Kind != history.OK && took >= min(health.Promptly, l.timeout) && !l.Kind.Drains {
				late, timedOut = append(late, node), timedOut || took >= l.timeout
			}
			switch {
			case a.Kind != history.OK && !a.IsMalformed():
				refused.Add(node, key, a.Error)
			case a.Kind == history.OK && l.Kind.Drains && !history.IsNil(a.Value):
				taken = true
				if id := key + " " + history.Text(a.Value); !l.seen[id] {
					l.seen[id], l.progress = true, time.Now()
				}
			default:
				empty = true
			}
		}
		quiet := time.Since(l.progress) > l.Limit
		switch {
		case empty && !taken:
			l.progress = time.Now()
			for _, node := range late {
				l.late[node] = append(l.late[node], key)
			}
			return "", nil
		case quiet && taken:
			return "the queue returns the same messages again and again", nil
		case quiet:
			return cmp.Or(refused.ByNode(), "no node answered"), nil
		case !taken:
			if timedOut { // a long list takes longer than the operations of the workload
				l.waitFor(2 * l.timeout)
			}
			l.clients.close() // the next attempt has new connections
			pending.Seen(ctx, fmt.Sprintf("key %s: %s", key, refused.ByNode()))
			wait.BackOff(ctx, l.progress, round)
		}
	}
	return "", nil
}

// waitFor raises the time-out of the next reads, within a limit.
func (l *keyReader) waitFor(d time.Duration) { l.timeout = max(l.timeout, min(d, l.Limit/4)) }

// readLate reads the keys once more that a node was slow to refuse, or did not answer. It gives up
// when failures in a row have taken Limit: a thousand keys could take hours. A node that refuses
// may just be a follower, so only a node that stays silent is reported as missing.
func (l *keyReader) readLate(ctx context.Context, node string) (missing string, err error) {
	served, answered := time.Now(), false
	for keys := l.late[node]; len(keys) > 0 && ctx.Err() == nil; {
		pending.Seen(ctx, node+" has yet to read "+keys[0])
		a, took, err := l.readAt(ctx, node, keys[0])
		if err != nil {
			return "", err
		}
		if l.heard[node] { // a node that has never answered gets the same key again
			keys = keys[1:]
		}
		answered = answered || took < l.timeout
		switch {
		case a.Kind == history.OK:
			keys = l.share(ctx, keys, func(ctx context.Context, by *keyReader, key string) bool {
				a, _, err := by.readAt(ctx, node, key)
				return err == nil && a.Kind == history.OK // otherwise this loop tries it again
			})
			served, answered = time.Now(), false
		case time.Since(served) <= l.Limit:
		case answered:
			return "", nil
		default:
			return fmt.Sprintf("%s answered none of the last reads within %v: %s", node, l.Limit, a.Error), nil
		}
	}
	return "", nil
}

// rejoin reads the late nodes before the wait for all nodes to agree, which needs their values.
func (l *keyReader) rejoin(ctx context.Context) error {
	if !l.mayLag() {
		return nil
	}
	for _, node := range slices.Sorted(maps.Keys(l.late)) {
		if _, err := l.readLate(ctx, node); err != nil {
			return err
		} else if l.failures[node] == 0 {
			delete(l.late, node)
		}
	}
	return nil
}

// readAt reads a key through a node. took does not count the start of a new client.
//
// A client is replaced after 1, 2, 4, 8 failures and so on. Its connection may be broken, but a
// node that only follows refuses every key, and a program for each of them would take minutes.
func (l *keyReader) readAt(ctx context.Context, node, key string) (a workload.Answer, took time.Duration, err error) {
	client, hangUp := l.clients.take(node), false
	defer func() { l.clients.giveBack(node, client, hangUp) }()
	taken := time.Now()
	workload.Prepare(ctx, client)
	l.starting += time.Since(taken)
	l.mu.Lock()
	op := l.next(node, key)
	l.mu.Unlock()
	op.Model, op.Size = l.Kind.Model, l.ValueSize
	if l.final {
		op.Name = history.Final
	}
	began, process := time.Now(), l.newProcess()
	a, err = workload.Do(l.Recorder, client, process, node, op, l.timeout)
	took = time.Since(began)
	if a.Error == history.Mismatch {
		a.Kind = history.OK // the node has shown that a lock is held
	}
	l.heard[node] = l.heard[node] || a.Kind == history.OK || took < l.timeout
	l.Health.NoteLastRead(node, a.Kind == history.OK)
	if a.Kind == history.OK {
		l.waitFor(3 * took) // otherwise each slightly slower read makes its node late
		if l.served != nil {
			l.served()
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.note(process, node, a.Kind)
	if d, ok := l.Generator.(workload.Deliverer); ok {
		d.Done(op, a)
	}
	if _, consumes := l.Generator.(workload.Consumer); consumes {
		l.noteRecords(node, key, a)
	} else if a.Kind == history.OK && l.mayLag() {
		l.noteShown(node, key, a.Value)
	}
	if a.Kind == history.OK {
		l.failures[node] = 0
		return a, took, err
	}
	l.failures[node]++
	hangUp = a.Kind == history.Info || took >= l.timeout || bits.OnesCount(l.failures[node]) == 1
	return a, took, err
}
