package pending

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/internal/reasons"
)

// Prefix begins each line of a watcher.
const Prefix = "waiting for "

const (
	// Long is how long a watcher allows silence, and a wait among other output.
	Long = 5 * time.Second
	// longestGap limits the time between lines, which grows with the wait.
	longestGap = 30 * time.Second
	// brief is the age below which a wait says less than the work around it.
	brief     = time.Second
	beat      = 250 * time.Millisecond
	mostLines = 3 // at one time
	width     = 300
)

// watcher reports the waits in a context. It also sees those below other Watchers, whose lines may
// only go to a log.
type watcher struct {
	name        string
	root        *wait
	pauses      int
	heard, said time.Time // when the user last saw any line, and a line of the watcher
}

// Watch calls say with one line at a time until stop has returned. what is the first step of the
// work: see Next. The name stands for the work in the lines of an outer watcher.
func Watch(ctx context.Context, name, what string, say func(line string)) (_ context.Context, stop func()) {
	now := time.Now()
	w := &watcher{name: name, heard: now, said: now}
	w.root = &wait{mu: new(sync.Mutex), watcher: w, what: what, since: now}
	remove := func() {}
	if outer := of(ctx); outer != nil {
		w.root.mu = outer.mu
		remove = outer.add(w.root)
	}
	stopped := make(chan struct{})
	var speaker sync.WaitGroup
	speaker.Go(func() {
		for tick := time.Tick(beat); ; {
			select {
			case <-stopped:
				return
			case <-tick:
				for _, line := range lines(w.due()) {
					say(line)
				}
			}
		}
	})
	return context.WithValue(ctx, key{}, w.root), sync.OnceFunc(func() { close(stopped); speaker.Wait(); remove() })
}

// report is a wait at one moment.
type report struct {
	node, what string
	in         string // the name of an inner watcher
	age        time.Duration
	seen       any
	step       bool // it is the whole work of a watcher
}

// due returns the waits that the user should hear of now.
func (w *watcher) due() []report {
	w.root.mu.Lock()
	defer w.root.mu.Unlock()
	if w.pauses > 0 || time.Since(w.said) < Long {
		return nil
	}
	all := w.reports(w.root, nil)
	last, oldest := w.heard, time.Duration(0)
	for _, r := range all {
		oldest = max(oldest, r.age)
		if !r.step && r.age >= Long { // other output is not about this wait
			last = w.said
		}
	}
	gap := min(max(Long, oldest/3), longestGap)
	if oldest < brief { // this step has just begun, and may end at once
		gap += Long
	}
	if time.Since(last) < gap {
		return nil
	}
	w.heard, w.said = time.Now(), time.Now()
	return all
}

// reports returns the innermost waits that are not brief. seen is the answer of the work around.
func (w *watcher) reports(at *wait, seen any) (all []report) {
	if at.seen != nil {
		seen = at.seen
	}
	for _, inner := range at.inner {
		if inner == inner.watcher.root || time.Since(inner.since) >= brief {
			all = append(all, w.reports(inner, seen)...)
		}
	}
	if len(all) > 0 {
		return all
	}
	r := report{node: at.node, what: at.what, age: time.Since(at.since), seen: seen, step: at == at.watcher.root}
	if at.watcher != w {
		r.in = at.watcher.name
	}
	return []report{r}
}

// lines puts reports into words. Those that differ only in their node or run share a line.
func lines(all []report) (text []string) {
	type line struct {
		what, seen string
		nodes, in  []string
		age        time.Duration
	}
	var merged []*line
	slices.SortStableFunc(all, func(a, b report) int { return cmp.Compare(a.node, b.node) })
	for _, r := range all {
		seen := ""
		if r.seen != nil {
			seen = reasons.Line(fmt.Sprint(r.seen), width)
		}
		i := slices.IndexFunc(merged, func(l *line) bool {
			return l.what == r.what && reasons.Shape(l.seen) == reasons.Shape(seen) &&
				(r.node == "" || slices.Equal(l.in, with(nil, r.in)))
		})
		if i < 0 {
			i, merged = len(merged), append(merged, &line{what: r.what, seen: seen})
		}
		l := merged[i]
		l.nodes, l.in, l.age = with(l.nodes, r.node), with(l.in, r.in), max(l.age, r.age)
	}
	for i, l := range merged {
		if i == mostLines && len(merged) > i+1 {
			return append(text, fmt.Sprintf("%s%d more things", Prefix, len(merged)-i))
		}
		s := strings.Join(l.nodes, ", ") + " " + l.what
		if len(l.in) > 0 {
			s += ", in " + strings.Join(l.in, ", ")
		}
		s = fmt.Sprintf("%s%s (%v)", Prefix, reasons.Line(s, width), l.age.Truncate(time.Second))
		text = append(text, strings.TrimSuffix(s+": "+l.seen, ": "))
	}
	return text
}

func with(names []string, name string) []string {
	if name == "" || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}
