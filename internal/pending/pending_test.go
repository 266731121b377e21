package pending

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatch(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		work func(context.Context)
		want string
	}{
		"quick": {func(context.Context) { time.Sleep(4 * s) }, ""},
		"without a name, ever more rarely": {func(context.Context) { time.Sleep(61 * s) }, `
5 waiting for the work (5s)
10 waiting for the work (10s)
15 waiting for the work (15s)
22 waiting for the work (22s)
33 waiting for the work (33s)
50 waiting for the work (50s)`},
		"many short steps": {func(ctx context.Context) {
			for _, step := range []string{"a", "b", "c"} {
				Next(ctx, step)
				time.Sleep(3 * s)
			}
		}, "\n5 waiting for b (2s)"},
		"other output": {chatter, ""},
		"a wait among other output": {func(ctx context.Context) {
			_, done := For(ctx, "a leader")
			defer done()
			chatter(ctx)
		}, "\n5 waiting for a leader (5s)"},
		"paused": {func(ctx context.Context) {
			resume := Pause(ctx)
			time.Sleep(20 * s)
			resume()
			time.Sleep(11 * s)
		}, "\n30 waiting for the work (30s)"},
		"only brief steps": {func(ctx context.Context) {
			for range 22 {
				Next(ctx, "a key")
				time.Sleep(s / 2)
			}
		}, "\n10 waiting for a key (0s)"},
		"nodes": {func(ctx context.Context) {
			for node, answer := range map[string]string{"n1": "dial :71", "n2": "\x1b[2J\nno", "n3": "dial :73", "n4": ""} {
				ctx, done := ForNode(ctx, node, "to start")
				if Seen(ctx, errors.New(answer)); answer == "" {
					done()
				}
			}
			time.Sleep(6 * s)
		}, "\n5 waiting for n1, n3 to start (5s): dial :71\n5 waiting for n2 to start (5s): \\u001b[2J no"},
		"runs that only log": {func(ctx context.Context) {
			for _, name := range []string{"a", "b"} {
				_, stop := Watch(ctx, name, "the check", func(string) {})
				defer stop()
			}
			time.Sleep(6 * s)
		}, "\n5 waiting for the check, in a, b (5s)"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got strings.Builder
				began := time.Now()
				ctx, stop := Watch(t.Context(), "", "the work", func(line string) {
					fmt.Fprintf(&got, "\n%d %s", time.Since(began)/s, line)
				})
				c.work(ctx)
				if stop(); got.String() != c.want {
					t.Errorf("got:%s\nwant:%s", &got, c.want)
				}
			})
		})
	}
}

// chatter prints a line each second.
func chatter(ctx context.Context) {
	for range 8 {
		time.Sleep(time.Second)
		Heard(ctx)
	}
}
