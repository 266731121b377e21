package process

import (
	"context"
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/watchdog"
	"schism/internal/wait"
)

// startDaemon starts a node, and returns it with a daemon that has left its group and its parent.
func startDaemon(t *testing.T) (p *proc, daemon int) {
	t.Helper()
	f := newForker()
	t.Cleanup(f.close)
	cmd := exec.Command("sh", "-c", `read go; (env -i setsid sh -c 'echo $$; exec sleep 60' &); exec sleep 60`)
	in, _ := cmd.StdinPipe() // Start fails if these do
	out, _ := cmd.StdoutPipe()
	if err := f.start(cmd, 0); err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(in)
	if _, err := fmt.Fscan(out, &daemon); err != nil {
		t.Fatal(err)
	}
	p = &proc{cmd: cmd, exited: make(chan struct{})}
	go p.reap(func() {})
	t.Cleanup(func() { _ = p.kill(context.Background()) })
	return p, daemon
}

func TestDaemon(t *testing.T) {
	await := func(t *testing.T, pid int, want cluster.State, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		for got, _ := processState(pid); got != want; got, _ = processState(pid) {
			if !wait.For(ctx, time.Millisecond) {
				t.Fatalf("the daemon is %s, but should be %s", got, want)
			}
		}
	}
	for name, end := range map[string]func(*proc) error{
		"kill": func(p *proc) error { return p.kill(t.Context()) },
		"exit": func(p *proc) error { return p.cmd.Process.Kill() },
	} {
		t.Run(name, func(t *testing.T) {
			p, daemon := startDaemon(t)
			_, other := startDaemon(t)
			await(t, daemon, cluster.Paused, p.signal(syscall.SIGSTOP))
			await(t, daemon, cluster.Running, p.signal(syscall.SIGCONT))
			await(t, daemon, cluster.Stopped, end(p))
			await(t, other, cluster.Running, nil)
		})
	}
	t.Run("watchdog", func(t *testing.T) {
		p, daemon := startDaemon(t)
		p.mu.Lock() // as if schism were dead
		defer p.mu.Unlock()
		w, err := watchdog.New()
		if err == nil {
			err = w.Add(p.pid())
		}
		if err == nil {
			err = w.Close()
		}
		await(t, daemon, cluster.Stopped, err)
	})
}
