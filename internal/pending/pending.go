// Package pending keeps schism from being silent. Work names what it waits for, in its context, and
// has no timer of its own. A watcher speaks whenever its user has seen nothing for five seconds. If
// some work has no name, the watcher names the work around it.
//
// Without a watcher in the context, the functions do nothing.
package pending

import (
	"context"
	"slices"
	"sync"
	"time"
)

// wait is a piece of work. Waits form a tree, as their contexts do.
type wait struct {
	mu      *sync.Mutex // of the whole tree
	watcher *watcher    // the nearest one

	node, what string
	since      time.Time
	seen       any // the last answer; nil: none
	inner      []*wait
}

type key struct{}

func of(ctx context.Context) *wait {
	w, _ := ctx.Value(key{}).(*wait)
	return w
}

// For begins a wait within that of ctx. what continues "waiting for": "the image to build".
func For(ctx context.Context, what string) (_ context.Context, done func()) {
	return ForNode(ctx, "", what)
}

// ForNode is For with a node before what: "n1", "to become ready". Nodes that wait for the same
// thing share a line.
func ForNode(ctx context.Context, node, what string) (_ context.Context, done func()) {
	outer := of(ctx)
	if outer == nil {
		return ctx, func() {}
	}
	w := &wait{mu: outer.mu, watcher: outer.watcher, node: node, what: what, since: time.Now()}
	return context.WithValue(ctx, key{}, w), outer.add(w)
}

func (w *wait) add(inner *wait) (remove func()) {
	w.change(func() { w.inner = append(w.inner, inner) })
	return func() {
		w.change(func() { w.inner = slices.DeleteFunc(w.inner, func(other *wait) bool { return other == inner }) })
	}
}

func (w *wait) change(do func()) {
	if w != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		do()
	}
}

// Next says that the work of ctx has reached its next step. Work that runs side by side uses For.
func Next(ctx context.Context, what string) {
	w := of(ctx)
	w.change(func() { w.what, w.since, w.seen = what, time.Now(), nil })
}

// Seen notes the last answer that the work of ctx got: a text, an error, or a fmt.Stringer. It is
// formatted only if it is shown, and on another goroutine.
func Seen(ctx context.Context, answer any) {
	w := of(ctx)
	w.change(func() { w.seen = answer })
}

// Pause keeps the nearest watcher quiet, because something else shows the user what goes on. The
// silence that counts begins with resume.
func Pause(ctx context.Context) (resume func()) {
	w := of(ctx)
	w.change(func() { w.watcher.pauses++ })
	return sync.OnceFunc(func() {
		w.change(func() { w.watcher.pauses, w.watcher.heard = w.watcher.pauses-1, time.Now() })
	})
}

// Heard says to the nearest watcher that the user has just seen a line.
func Heard(ctx context.Context) { Pause(ctx)() }
