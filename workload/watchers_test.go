package workload

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// A node that answers reads but no writes soon has only clients that wait. Its watcher goes on, and
// reads what the other node has just written.
func TestWatchers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec, path := recorder(t)
		system := &register{values: make(map[string]history.Value)}
		r := &Runner{Nodes: []string{"n1", "n2"}, Clients: 4, Rate: 10, Timeout: time.Minute, Recorder: rec,
			Watch: readKey, Generator: NewRegister(Options{Keys: 50, Mix: map[string]int{history.Write: 1}})}
		r.Dial = func(node string) Client {
			return clientFunc(func(ctx context.Context, op Op) Answer {
				if node == "n1" && op.F != history.Read {
					<-ctx.Done()
					return Answer{Kind: history.Info, Error: "no answer"}
				}
				return system.apply(op)
			})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5050*time.Millisecond)
		defer cancel()
		var written, read []string
		for _, op := range played(ctx, t, r, path).Operations {
			switch {
			case op.F == history.Write && op.Outcome == history.OK:
				written = append(written, op.Key)
			case op.F == history.Read && op.Node == "n1":
				read = append(read, op.Key)
			}
		}
		if len(written) != 50 || !slices.Equal(read, written) {
			t.Errorf("%d writes, want 50\nwritten at n2: %v\nread at n1:    %v", len(written), written, read)
		}
	})
}

// While writes fail, a watcher keeps reading the last one that succeeded.
func TestWatchers_WhileWritesFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec, path := recorder(t)
		system, began, last := &register{values: make(map[string]history.Value)}, time.Now(), ""
		r := &Runner{Nodes: []string{"n1"}, Clients: 2, Rate: 10, Timeout: time.Minute, Recorder: rec,
			Watch: readKey, Generator: NewRegister(Options{Keys: 50, Mix: map[string]int{history.Write: 1}})}
		r.Dial = func(string) Client {
			return clientFunc(func(_ context.Context, op Op) Answer {
				if op.F != history.Read && time.Since(began) > time.Second {
					return Answer{Kind: history.Fail, Error: "no leader"}
				} else if op.F != history.Read {
					last = op.Key
				}
				return system.apply(op)
			})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		var read []string
		for _, op := range played(ctx, t, r, path).Operations {
			if op.F == history.Read && op.CallTime > 1100*time.Millisecond {
				read = append(read, op.Key)
			}
		}
		if len(read) < 10 || !slices.Equal(slices.Compact(read), []string{last}) {
			t.Errorf("the watcher read %v, want %s again and again", read, last)
		}
	})
}

// Healthy nodes share the reads. After a short election, all read the first write.
func TestWatchers_TakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := []string{"n1", "n2", "n3"}
		var w watchTurns
		write := func(after time.Duration, node string, served bool) []int {
			time.Sleep(after)
			w.note(node, served)
			return w.next(nodes)
		}
		reads := make([]int, len(nodes))
		for i := range 300 {
			for _, watcher := range write(40*time.Millisecond, nodes[i%3], true) {
				reads[watcher]++
			}
		}
		if slices.Min(reads) < 50 || reads[0]+reads[1]+reads[2] > 320 {
			t.Errorf("300 writes were read %v times", reads)
		}
		if due := write(0, "n3", false); len(due) != 2 || !slices.Contains(due, 2) {
			t.Errorf("after a failure at n3, the watchers %v read", due)
		}
		if due := write(200*time.Millisecond, "n2", true); len(due) != 3 {
			t.Errorf("after an election, the watchers %v read", due)
		}
	})
}
