//go:build unix

package cli

import (
	"bufio"
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"schism/internal/testenv"
)

func TestHeed(t *testing.T) {
	for _, c := range []struct {
		name  string
		after []time.Duration // the signals, since the first
		want  time.Duration   // when the process ends at once; 0: never
	}{
		{"one signal", nil, 0},
		{"timeout(1) signals the process and its group", []time.Duration{time.Millisecond}, 0},
		{"all of them at once", []time.Duration{0, 0, 0}, 0},
		{"a second request", []time.Duration{3 * time.Second}, 3 * time.Second},
		{"a second request after a signal of the first", []time.Duration{time.Millisecond, 2 * time.Second},
			2 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				signals := make(chan os.Signal, 2)
				began := time.Now()
				var interrupts int
				var ended time.Duration
				go func() {
					heed(signals, func() { interrupts++ })
					ended = time.Since(began)
				}()
				signals <- syscall.SIGTERM
				for _, after := range c.after {
					time.Sleep(after - time.Since(began))
					signals <- syscall.SIGTERM
				}
				synctest.Wait()
				if interrupts != 1 || ended != c.want {
					t.Errorf("interrupted %d times, ended at once after %v, want %v", interrupts, ended, c.want)
				}
				if c.want == 0 { // no goroutine may be left
					time.Sleep(time.Minute)
					signals <- syscall.SIGTERM
				}
			})
		})
	}
}

// An interrupt ends a command that waits for its input.
func TestInterrupt_WhileReading(t *testing.T) {
	schism := testenv.Schism(t)
	for _, command := range []string{"check", "history", "plan", "run", "suite"} {
		t.Run(command, func(t *testing.T) {
			pipe := filepath.Join(t.TempDir(), "pipe")
			if err := syscall.Mkfifo(pipe, 0o600); err != nil {
				t.Fatal(err)
			}
			limit, cancel := context.WithTimeout(t.Context(), time.Minute) // it is killed then: exit status -1
			defer cancel()
			cmd := exec.CommandContext(limit, schism, command, pipe)
			var said bytes.Buffer
			cmd.Stderr = &said
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			writer, err := os.OpenFile(pipe, os.O_WRONLY, 0) // returns when the command has opened it
			if err != nil {
				t.Fatal(err)
			}
			defer writer.Close()
			if err := cmd.Process.Signal(os.Interrupt); err != nil {
				t.Fatal(err)
			}
			_ = cmd.Wait()
			text := regexp.MustCompile(`(?m)^waiting for .*\n`).ReplaceAllString(said.String(), "") // on a busy machine
			if status := cmd.ProcessState.ExitCode(); status != 3 || text != "schism: interrupted\n" {
				t.Errorf("exit status %d, and it said %q", status, &said)
			}
		})
	}
}

// If the reader of its output is gone, a run ends early, but still heals and checks.
func TestInterrupt_ClosedPipe(t *testing.T) {
	schism, out := testenv.Schism(t), filepath.Join(t.TempDir(), "run")
	limit, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(limit, schism, "run", "stale-read-local", "--runtime", "process", "--out", out,
		"--set", "workload.duration=10m")
	pipe, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(pipe); lines.Scan() && !strings.Contains(lines.Text(), "▌ partition"); {
	}
	pipe.Close()
	_ = cmd.Wait()
	if _, err := os.Stat(filepath.Join(out, "result.json")); err != nil || cmd.ProcessState.ExitCode() != 141 {
		t.Errorf("it ended with %v, want the status 141 and a result: %v", cmd.ProcessState, err)
	}
}
