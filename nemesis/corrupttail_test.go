package nemesis

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// fakeDisks is a cluster in memory whose nodes have logs on their disks. Its fields set defects
// that the nemesis must notice.
type fakeDisks struct {
	*world
	mu   sync.Mutex
	logs map[string]string // by node; n5 has none

	// said is the last output of a node that refuses to start from a damaged log; "": the node starts.
	said     string
	stubborn bool  // writes are lost
	wild     bool  // writes change more than ordered
	broken   error // the disk cannot be written to
	astray   bool  // the record is beyond the end of the file
	hangs    bool  // a node that starts neither serves nor exits
}

const intact = "head|one|two"

func newFakeDisks() *fakeDisks {
	s := &fakeDisks{world: newWorld(), logs: make(map[string]string)}
	for _, node := range five[:4] {
		s.logs[node] = intact
	}
	return s
}

// StartNode fails if the node does not accept its log.
func (s *fakeDisks) StartNode(ctx context.Context, node string) error {
	if s.said != "" && s.logs[node] != intact {
		return errors.New("it ended while it started")
	}
	return s.world.StartNode(ctx, node)
}

func (s *fakeDisks) LastRecord(_ context.Context, node string) (Record, error) {
	switch {
	case s.logs[node] == "":
		return Record{}, errors.New(node + " has no log")
	case s.astray:
		return Record{"7.wal", 99, 100}, nil
	}
	return Record{"7.wal", 9, 10}, nil
}

func (s *fakeDisks) ReadFile(_ context.Context, node, name string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return []byte(s.logs[node]), nil
}

func (s *fakeDisks) WriteFile(ctx context.Context, node, name string, content []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.runs(node):
		return errors.New("it runs")
	case s.wild:
		content = append(content, '!')
	case s.stubborn:
		content = []byte(s.logs[node])
	}
	if s.broken == nil {
		s.logs[node] = string(content)
	}
	return s.broken
}

func (s *fakeDisks) Outcome(ctx context.Context, node string) (bool, string, error) {
	if s.hangs {
		<-ctx.Done()
		return false, "", ctx.Err()
	}
	return s.runs(node), s.said, nil
}

func playDisks(t *testing.T, s *fakeDisks, schedule string) *recording {
	t.Helper()
	return playIn(t.Context(), t, &Env{Cluster: s, Disks: s}, fixedLeader("n2"), schedule)
}

// refusals returns the refusals in the history.
func (t *recording) refusals() []string {
	var all []string
	for _, e := range t.events {
		if e.F == history.Refused {
			all = append(all, e.Node+" "+string(e.Value))
		}
	}
	return all
}

func TestCorruptTail_Life(t *testing.T) {
	const (
		stopped = "nemesis: [{at: 1s, sequence: [{kill: n1, meanwhile: [{corrupt-tail: n1}]}]}]"
		names   = "/data/7.wal, offset 9: damaged"
	)
	bit := []string{"start", "active", "proof=true", "end", "healed=true"}
	inVain := []string{"start", "active", "proof=false", "end", "healed=true"}
	killed := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
	lost := append(slices.Clone(killed[:5]), "healed=false")
	refusesToStrike := []string{"start", "proof=false", "end", "healed=true"}
	for name, c := range map[string]struct {
		disks    func(*fakeDisks)
		schedule string
		kill     []string
		tail     []string
		proof    string // of the damage
		refused  bool
	}{
		"the node takes it": {schedule: stopped, kill: killed, tail: bit,
			proof: "7.wal of n1 now has 0x76 at offset 10, which was 0x77, in the record at offset 9"},
		"the node refuses it": {disks: func(s *fakeDisks) { s.said = names }, schedule: stopped, kill: killed, tail: bit,
			proof: "now has 0x76", refused: true},
		"it ends, another file": {disks: func(s *fakeDisks) { s.said = "/data/6.wal, offset 9: damaged" },
			schedule: stopped, kill: lost, tail: bit, proof: "now has"},
		"it ends, another place": {disks: func(s *fakeDisks) { s.said = "/data/7.wal, offset 99: damaged" },
			schedule: stopped, kill: lost, tail: bit, proof: "now has"},
		"it ends, and no word": {disks: func(s *fakeDisks) { s.said = "address already in use" }, schedule: stopped,
			kill: lost, tail: bit, proof: "now has"},
		"it neither serves nor ends": {disks: func(s *fakeDisks) { s.hangs = true }, schedule: stopped, kill: lost,
			tail:  bit,
			proof: "now has"},
		"it does not bite": {disks: func(s *fakeDisks) { s.stubborn = true }, schedule: stopped, kill: killed,
			tail: inVain, proof: "is unchanged"},
		"it bites too much": {disks: func(s *fakeDisks) { s.wild = true }, schedule: stopped, kill: killed,
			tail: inVain, proof: "changed in more than the flipped bit"},
		"the disk cannot be written": {disks: func(s *fakeDisks) { s.broken = errors.New("read-only") }, schedule: stopped,
			kill: killed, tail: refusesToStrike, proof: "could not be applied: n1: read-only"},
		"outside of the file": {disks: func(s *fakeDisks) { s.astray = true }, schedule: stopped, kill: killed,
			tail: refusesToStrike, proof: "nothing to damage: byte 100 is outside of 7.wal"},
		"there is no log": {schedule: strings.ReplaceAll(stopped, "n1", "n5"), kill: killed,
			tail: refusesToStrike, proof: "could not be applied: n5: nothing to damage: n5 has no log"},
		"the node runs": {schedule: "nemesis: [{at: 1s, corrupt-tail: n1}]", kill: []string{"start", "proof=false",
			"proof=false", "end", "healed=true"},
			proof: "n1 is running: only the disk of a stopped node can be damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newFakeDisks()
				if c.disks != nil {
					c.disks(s)
				}
				rec := playDisks(t, s, c.schedule)
				if lives := rec.lives(); !slices.Equal(lives[1], c.kill) || !slices.Equal(lives[2], c.tail) {
					t.Errorf("got  %v\nwant %v, %v", lives, c.kill, c.tail)
				}
				if proofs := strings.Join(rec.proofs(), "\n"); !strings.Contains(proofs, c.proof) {
					t.Errorf("the damage %q is not in\n%s", c.proof, proofs)
				}
				if got := rec.refusals(); (len(got) == 1) != c.refused || c.refused &&
					got[0] != `n1 {"node":"n1","file":"7.wal","offset":9,"said":"`+names+`"}` {
					t.Errorf("refusals: %v", got)
				}
			})
		})
	}
}

// No other fault starts a node before the damage is done, even if the fault that stopped the node
// is over.
func TestCorruptTail_KeepsNodeDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeDisks()
		done := make(chan *recording)
		go func() {
			done <- playDisks(t, s, "nemesis: [{at: 1s, for: 1s, kill: n1}, {at: 1500ms, for: 2s, corrupt-tail: n1}]")
		}()
		synctest.Sleep(3 * time.Second)
		if s.runs("n1") {
			t.Error("n1 runs while its log is being damaged")
		}
		lives := (<-done).lives()
		if !s.runs("n1") || s.logs["n1"] != "head|one|"+"tvo" {
			t.Errorf("at the end: running %v, log %q", s.runs("n1"), s.logs["n1"])
		}
		if want := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}; !slices.Equal(lives[2],
			want) {
			t.Errorf("got  %v\nwant %v", lives[2], want)
		}
	})
}

// If a node has started from its damaged log, a later exit has other reasons. If it has refused, it
// will refuse again, and no fault waits for it.
func TestCorruptTail_Refusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const words = "n1 ended: /data/7.wal, offset 9: damaged"
		for _, c := range []struct {
			said            string
			refuses, refuse bool
		}{{"/data/7.wal, offset 9: damaged", true, true}, {"", false, false}} {
			s := newFakeDisks()
			s.said = c.said
			rec := &recording{}
			e := &Env{Cluster: s, Disks: s, Recorder: rec}
			ctx := t.Context()
			kill, tail := &killNodes{victims{nodes: []string{"n1", "n2"}}},
				&corruptLogs{lastingDamage: lastingDamage{victims: victims{nodes: []string{"n1"}}}, flips: make([]flip, 1)}
			for _, step := range []func(context.Context, *Env) error{kill.Apply, tail.Apply} {
				if err := step(ctx, e); err != nil {
					t.Fatal(err)
				}
			}
			if !e.Refuses("n1", words) || e.Refuses("n1", "a panic") || e.Refuses("n2", words) || e.Refused("n1") {
				t.Error("before it was started the words decide, and nobody has refused")
			}
			if err := errors.Join(tail.Undo(ctx, e), kill.Undo(ctx, e)); err != nil {
				t.Fatal(err)
			}
			if e.Refuses("n1", words) != c.refuses || e.Refused("n1") != c.refuse {
				t.Errorf("said %q: refuses %v, refused %v", c.said, e.Refuses("n1", words), e.Refused("n1"))
			}
			gone, seen, err := kill.Gone(ctx, e)
			want := "2 of 2 processes running again"
			if c.refuse {
				want = "1 of 2 processes running again; n1 refuses to: " + c.said
			}
			if !gone || seen != want || err != nil {
				t.Errorf("said %q: the kill is gone %v, %q, %v", c.said, gone, seen, err)
			}
		}
	})
}
