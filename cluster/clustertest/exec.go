package clustertest

import (
	"context"
	"strings"
	"testing"
	"time"
)

// commands checks that a command runs with the environment and the data directory of the node's
// program, that the error of a failing command says why, and that a stopped node runs no commands.
func commands(t *testing.T, b *bench) {
	b.needs(t, "run")
	binary := b.spec.Program.Binary
	wantFailure := func(node string, command []string, words ...string) {
		t.Helper()
		output, err := b.Exec(t.Context(), node, command)
		if err == nil {
			t.Errorf("%v on %s succeeded and printed %q", command, node, output)
			return
		}
		for _, want := range words {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%v on %s: the error does not mention %q: %v", command, node, want, err)
			}
		}
	}
	say := []string{binary, "-say", "hello"}
	for _, node := range []string{"n1", "n2"} {
		want := "hello " + node + " good morning " + node + " <nil>\n"
		if got, err := b.Exec(t.Context(), node, say); err != nil || got != want {
			t.Errorf("%s printed %q, %v; want %q", node, got, err, want)
		}
	}
	wantFailure("n1", []string{binary, "-exit", "3"}, "n1", "exit status 3", "last words")
	wantFailure("n1", []string{"/no/such/command"}, "n1", "/no/such/command")
	wantFailure("n1", nil, "n1", "no command")
	wantFailure("n9", say, "n9")

	ctx, cancel := context.WithTimeout(t.Context(), silence)
	defer cancel()
	if _, err := b.Exec(ctx, "n1", []string{binary, "-beat", "beats"}); err == nil || ctx.Err() == nil {
		t.Errorf("a command without an end: %v; the limit: %v", err, ctx.Err())
	}
	endless := make(chan error, 1)
	go func() {
		_, err := b.Exec(t.Context(), "n2", []string{binary, "-beat", "endless"})
		endless <- err
	}()
	Eventually(t, "the command writes", patience, func() (bool, string) {
		var beats string
		err := b.n2.call("GET", "/data/endless", nil, "", &beats)
		return err == nil && beats != "", beats
	})
	b.kill(t, b.n2)
	select {
	case err := <-endless:
		if err == nil {
			t.Error("a command survived the kill of its node")
		}
	case <-time.After(resume):
		t.Errorf("a command goes on %v after the kill of its node", resume)
	}
	wantFailure("n2", say, "n2", "stopped")
}
