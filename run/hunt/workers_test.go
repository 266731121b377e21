package hunt

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/kubernetes"
)

// crew plays two pods. The second one finds a bug after a minute, and is evicted a minute later.
type crew struct {
	began   time.Time
	started map[string]time.Time
	states  map[string]*State
	ended   bool
}

func (c *crew) Pods(context.Context) ([]kubernetes.Worker, error) {
	second := kubernetes.Worker{Name: "evicted", Index: 1}
	if since := time.Since(c.began); since > 3*time.Minute {
		second.Name = "successor"
	} else if since > 2*time.Minute {
		second = kubernetes.Worker{Name: "successor", Index: 1, Missing: "Unschedulable"}
	}
	return []kubernetes.Worker{{Name: "first"}, second}, nil
}

func (c *crew) Start(_ context.Context, pod, _ string, state []byte) error {
	c.started[pod], c.states[pod] = time.Now(), new(State)
	return json.Unmarshal(state, c.states[pod])
}

func (c *crew) Read(_ context.Context, pod, _ string) ([]byte, bool, error) {
	s := c.states[pod]
	s.Spent = time.Since(c.started[pod])
	s.Runs = int(s.Spent / time.Minute)
	s.Verdicts = map[string]int{"valid": s.Runs}
	if pod == "evicted" && s.Runs > 0 {
		s.Findings = []*Finding{{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Message: "Lost.", Runs: []int{1}}}
	}
	text, err := json.Marshal(s)
	return text, s.Spent >= s.For, err
}

func (c *crew) Bring(_ context.Context, pod, dir string, _ ...string) error {
	if c.states[pod].Findings == nil {
		return nil
	}
	return os.WriteFile(filepath.Join(dir, "lost-write-1.yaml"), []byte("name: lost"), 0o644)
}

func (c *crew) Interrupt(context.Context, string) error {
	return errors.New("no one has asked for this")
}

func (c *crew) End(context.Context) error {
	c.ended = true
	return nil
}

func TestHub_Eviction(t *testing.T) {
	dir, said := t.TempDir(), ""
	synctest.Test(t, func(t *testing.T) {
		c := &crew{began: time.Now(), started: make(map[string]time.Time), states: make(map[string]*State)}
		plan, _ := json.Marshal(State{Format: format, File: "store.yaml", Text: store, For: 10 * time.Minute})
		say := func(format string, args ...any) { said += fmt.Sprintf(format+"\n", args...) }
		err := Hub(t.Context(), c, 2, plan, dir, say)
		if took := time.Since(c.began); err != nil || !c.ended || took > 11*time.Minute {
			t.Errorf("after %v: %v; the workers are removed: %v", took, err, c.ended)
		}
		if next := c.states["successor"]; next.For > 7*time.Minute || next.Seed == c.states["evicted"].Seed {
			t.Errorf("the successor has %v, and the seed %d", next.For, next.Seed)
		}
	})
	for _, want := range []string{"worker 2/2: Lost.", "waits: Unschedulable", "has lost its pod", "all workers: "} {
		if !strings.Contains(said, want) {
			t.Errorf("the hub does not say %q:\n%s", want, said)
		}
	}
	state, out := merged(t, dir)
	if len(state.Findings) != 1 || !exists(filepath.Join(out, "lost-write-1.yaml")) || state.Doubt() != "" {
		t.Errorf("the findings are %s, and the doubt is %q", described(state), state.Doubt())
	}
}
