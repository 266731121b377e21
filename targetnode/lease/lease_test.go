package lease

import (
	"testing"

	"schism/targetnode/raft"
)

// Each case shows why a rule for an entry's effect is necessary.
func TestApply(t *testing.T) {
	held := State{Index: 10, Holder: 1, Epoch: 3, Duration: 5, Replaces: 8, Ticket: 70}
	for _, c := range []struct {
		why    string
		before State
		e      Entry
		effect bool
	}{
		{"the first lease", State{}, Entry{Holder: 2, Epoch: 1, Duration: 5}, true},
		{"a renewal", held, Entry{Holder: 1, Epoch: 3, Duration: 5, Replaces: 10}, true},
		{"a takeover", held, Entry{Holder: 2, Epoch: 4, Duration: 5, Replaces: 10}, true},
		{"the holder begins anew", held, Entry{Holder: 1, Epoch: 4, Duration: 5, Replaces: 10}, true},
		// n2 and n3 have waited until the same lease expired, and both requested it. n3's entry comes
		// second, when n2 is already serving.
		{"a takeover of a lease that another has taken over", held, Entry{Holder: 3, Epoch: 3, Duration: 5, Replaces: 8},
			false},
		{"the same with the next epoch", held, Entry{Holder: 3, Epoch: 4, Duration: 5, Replaces: 8}, false},
		// The holder did not learn that its first renewal reached the log, so it asked again. The second
		// renewal would extend a lease while the others count its end from the first.
		{"a second renewal of the same entry", held, Entry{Holder: 1, Epoch: 3, Duration: 5, Replaces: 8}, false},
		{"an entry of a future that never was", held, Entry{Holder: 2, Epoch: 4, Duration: 5, Replaces: 11}, false},
		{"a first lease after the first", held, Entry{Holder: 2, Epoch: 1, Duration: 5}, false},
		// Without a new epoch, the new holder's writes would look like the old one's.
		{"a takeover without a new epoch", held, Entry{Holder: 2, Epoch: 3, Duration: 5, Replaces: 10}, false},
		{"an epoch that goes back", held, Entry{Holder: 1, Epoch: 2, Duration: 5, Replaces: 10}, false},
		{"an epoch left out", held, Entry{Holder: 2, Epoch: 5, Duration: 5, Replaces: 10}, false},
		{"an epoch that nobody began", State{}, Entry{Holder: 2, Epoch: 0, Duration: 5}, false},
	} {
		s := c.before
		if got := s.Apply(12, c.e); got != c.effect {
			t.Errorf("%s: takes effect %v", c.why, got)
		}
		want := c.before
		if c.effect {
			want = State{Index: 12, Entry: c.e}
		}
		if s != want {
			t.Errorf("%s: the lease is %+v, want %+v", c.why, s, want)
		}
	}
}

func TestLease_FencesWrites(t *testing.T) {
	s := State{Index: 10, Holder: 1, Epoch: 3, Duration: 5}
	for epoch := range uint64(6) {
		if got := s.Admits(epoch); got != (epoch == 3) {
			t.Errorf("a write of epoch %d in epoch 3: admitted %v", epoch, got)
		}
	}
	none := State{}
	if !none.Admits(0) || none.Admits(1) {
		t.Error("before the first lease only writes of no epoch take effect")
	}
}

func TestEncoding(t *testing.T) {
	e := Entry{Holder: 3, Epoch: 1 << 40, Duration: 2e9, Replaces: 300, Ticket: 1<<64 - 1}
	b := e.Append(nil)
	if got, err := Decode(b); err != nil || got != e {
		t.Errorf("%+v, %v; want %+v", got, err, e)
	}
	for n := range b {
		if got, err := Decode(b[:n]); err == nil {
			t.Errorf("%d of %d bytes gave %+v", n, len(b), got)
		}
	}
	for _, bad := range [][]byte{append(b, 0), Entry{Epoch: 1, Duration: 1}.Append(nil),
		Entry{Holder: 1, Duration: 1}.Append(nil), Entry{Holder: 1, Epoch: 1}.Append(nil)} {
		if got, err := Decode(bad); err == nil {
			t.Errorf("%v gave %+v", bad, got)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(Entry{Holder: 1, Epoch: 2, Duration: 3, Replaces: 4, Ticket: 5}.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := Decode(b)
		if err != nil {
			return
		}
		if again, err := Decode(e.Append(nil)); err != nil || again != e {
			t.Fatalf("%+v became %+v, %v", e, again, err)
		}
	})
}

func TestValidate(t *testing.T) {
	good := Config{Self: 1, Duration: 100, RenewEvery: 50}
	if err := good.Validate(); err != nil {
		t.Errorf("a valid configuration: %v", err)
	}
	for _, c := range []Config{
		{Duration: 100, RenewEvery: 51}, {Duration: 100}, {Duration: 0, RenewEvery: 1},
		{Duration: 100, RenewEvery: 10, ClockError: -1}, {Duration: 100, RenewEvery: 10, ClockError: 0.6},
	} {
		if c.Validate() == nil {
			t.Errorf("%+v is accepted", c)
		}
	}
}

const (
	lasts = raft.Duration(1000) // D
	every = raft.Duration(200)
)

func keeper(self raft.NodeID, s State, now raft.Time) *Keeper {
	return New(Config{Self: self, Duration: lasts, RenewEvery: every, ClockError: 0.1, FirstTicket: 1000 * uint64(self)},
		s, now)
}

// ask fails the test if the keeper does not propose at now.
func ask(t *testing.T, k *Keeper, now raft.Time) Entry {
	t.Helper()
	e, ok := k.Tick(now, false)
	if !ok {
		t.Fatalf("nothing is proposed at %d; the deadline is %d", now, k.Deadline(false))
	}
	return e
}

func silent(t *testing.T, k *Keeper, now raft.Time) {
	t.Helper()
	if e, ok := k.Tick(now, false); ok {
		t.Fatalf("%+v is proposed at %d", e, now)
	}
}

func holds(t *testing.T, k *Keeper, now raft.Time, want bool) {
	t.Helper()
	if got := k.Holds(now); got != want {
		t.Fatalf("at %d: holds the lease %v, which ends at %d", now, got, k.Until())
	}
}

// effect lets e take effect as the entry at index.
func effect(k *Keeper, now raft.Time, index raft.Index, e Entry) State {
	s := State{Index: index, Entry: e}
	k.TookEffect(now, s)
	return s
}

func TestHolder_CountsFromRequest(t *testing.T) {
	k := keeper(1, State{}, 0)
	e := ask(t, k, 50)
	if want := (Entry{Holder: 1, Epoch: 1, Duration: lasts, Ticket: 1000}); e != want {
		t.Fatalf("%+v, want %+v", e, want)
	}
	holds(t, k, 60, false) // proposed but not applied: another node's entry may come first
	effect(k, 100, 7, e)
	holds(t, k, 100, true)
	holds(t, k, 50+899, true)
	holds(t, k, 50+900, false) // D(1−ε) = 900
}

func TestRenewal_KeepsEpoch(t *testing.T) {
	k := keeper(1, State{}, 0)
	effect(k, 10, 7, ask(t, k, 0))
	silent(t, k, every-1)
	e := ask(t, k, every)
	if want := (Entry{Holder: 1, Epoch: 1, Duration: lasts, Replaces: 7, Ticket: 1001}); e != want {
		t.Fatalf("%+v, want %+v", e, want)
	}
	if k.Until() != 900 {
		t.Errorf("asking alone extended the lease to %d", k.Until())
	}
	effect(k, 300, 9, e)
	if k.Until() != every+900 {
		t.Errorf("the lease ends at %d, want %d", k.Until(), every+900)
	}
}

// The ticket identifies each attempt. If the first was lost and the second took effect, the lease
// starts with the second. If the first was only late, the lease starts with the first.
func TestRenewal_EffectiveAttempt(t *testing.T) {
	for attempt, until := range map[int]raft.Time{0: 900, 1: 1100, 2: 1300} {
		k := keeper(1, State{}, 0)
		attempts := []Entry{ask(t, k, 0), ask(t, k, 200), ask(t, k, 400)}
		effect(k, 500, 7, attempts[attempt])
		if k.Until() != until {
			t.Errorf("attempt %d: the lease ends at %d, want %d", attempt, k.Until(), until)
		}
	}
}

func TestRenewal_Expired(t *testing.T) {
	k := keeper(1, State{}, 0)
	effect(k, 10, 7, ask(t, k, 0))
	e := ask(t, k, 900)
	if e.Epoch != 2 || e.Replaces != 7 || e.Holder != 1 {
		t.Fatalf("%+v, want epoch 2 in the place of entry 7", e)
	}
	holds(t, k, 900, false)
	effect(k, 950, 9, e)
	holds(t, k, 950, true)
}

// A renewal that was requested in time may be applied late. No other node could take over in
// between, because no other entry replaced the present one.
func TestRenewal_Late(t *testing.T) {
	k := keeper(1, State{}, 0)
	effect(k, 10, 7, ask(t, k, 0))
	e := ask(t, k, 800)
	holds(t, k, 1000, false)
	effect(k, 1000, 9, e)
	holds(t, k, 1000, true)
	holds(t, k, 800+900, false)
}

// After a restart, the holder no longer knows when it requested the lease. So it must not serve
// because of an entry that it finds in its log, however new the entry looks.
func TestHolder_Restart(t *testing.T) {
	old := State{Index: 7, Holder: 1, Epoch: 4, Duration: lasts, Ticket: 1000000}
	for name, k := range map[string]*Keeper{"known from a snapshot": keeper(1, old, 0),
		"applied again": keeper(1, State{}, 0)} {
		t.Run(name, func(t *testing.T) {
			k.TookEffect(5, old)
			holds(t, k, 5, false)
			e := ask(t, k, 6)
			if e.Epoch != 5 || e.Replaces != 7 {
				t.Fatalf("%+v, want epoch 5 in the place of entry 7", e)
			}
			// A request of the earlier life takes effect first. This life does not know its time either.
			effect(k, 8, 8, Entry{Holder: 1, Epoch: 5, Duration: lasts, Replaces: 7, Ticket: 1000001})
			holds(t, k, 8, false)
			effect(k, 300, 9, ask(t, k, 6+every))
			holds(t, k, 300, true)
		})
	}
}

func TestTakeover_Waits(t *testing.T) {
	k := keeper(2, State{}, 0)
	s := effect(k, 100, 7, Entry{Holder: 1, Epoch: 4, Duration: lasts})
	silent(t, k, 100+1099)
	e := ask(t, k, 100+1100) // D(1+ε) after it was applied here
	if want := (Entry{Holder: 2, Epoch: 5, Duration: lasts, Replaces: 7, Ticket: 2000}); e != want {
		t.Fatalf("%+v, want %+v", e, want)
	}
	silent(t, k, 1200+every-1)
	if again := ask(t, k, 1200+every); again.Replaces != 7 || again.Ticket != 2001 {
		t.Errorf("asked again: %+v", again)
	}
	// The holder's renewal was only slow. The wait starts again, and this node's earlier proposals
	// have no effect.
	renewed := s.Entry
	renewed.Replaces = 7
	effect(k, 1500, 8, renewed)
	silent(t, k, 1500+1099)
	if e := ask(t, k, 1500+1100); e.Replaces != 8 || e.Epoch != 5 {
		t.Errorf("%+v, want epoch 5 in the place of entry 8", e)
	}
}

// The wait depends on the lease in the log, not on the lease that this node would request.
func TestTakeover_WaitsHoldersLease(t *testing.T) {
	k := keeper(2, State{}, 0)
	effect(k, 0, 7, Entry{Holder: 1, Epoch: 1, Duration: 10 * lasts})
	silent(t, k, 10999)
	ask(t, k, 11000)
}

// A node does not know the age of a lease that it finds at start or receives in a snapshot.
func TestTakeover_WaitsAfterRestart(t *testing.T) {
	s := State{Index: 7, Holder: 1, Epoch: 4, Duration: lasts}
	k := keeper(2, s, 500)
	silent(t, k, 500+1099)
	ask(t, k, 500+1100)

	k = keeper(2, State{}, 0)
	k.TookEffect(700, s) // installed from a snapshot
	silent(t, k, 700+1099)
	ask(t, k, 700+1100)
}

func TestTakeover_SameEntryAgain(t *testing.T) {
	k := keeper(1, State{}, 0)
	e := ask(t, k, 0)
	s := effect(k, 10, 7, e)
	k.TookEffect(20, s) // a snapshot without a newer lease
	holds(t, k, 20, true)
}

func TestFirstLease_NotRaftLeader(t *testing.T) {
	k := keeper(1, State{}, 0)
	if e, ok := k.Tick(1099, true); ok {
		t.Fatalf("the Raft leader asks at once: %+v", e)
	}
	if _, ok := k.Tick(1100, true); !ok {
		t.Error("the Raft leader never asks")
	}
	// After the first holder, every node may take the lease.
	k = keeper(1, State{Index: 7, Holder: 2, Epoch: 1, Duration: lasts}, 0)
	if _, ok := k.Tick(1100, true); !ok {
		t.Error("the Raft leader does not take over")
	}
}

func TestFirstLease_Home(t *testing.T) {
	for self, at := range map[raft.NodeID]raft.Time{1: 1100, 2: 0} {
		for _, leads := range []bool{false, true} {
			k := New(Config{Self: self, Home: 2, Duration: lasts, RenewEvery: every, ClockError: 0.1}, State{}, 0)
			if at > 0 {
				silent(t, k, at-1)
			}
			if _, due := k.Tick(at, leads); !due {
				t.Errorf("n%d does not ask at %d", self, at)
			}
		}
	}
}

// A slow first election must not cost the home its head start.
func TestFirstLease_HomeWaitsForRaftLeader(t *testing.T) {
	k := New(Config{Self: 2, Home: 1, Duration: lasts, RenewEvery: every}, State{}, 0)
	k.Leaderless(10 * lasts)
	silent(t, k, 11*lasts-1)
	ask(t, k, 11*lasts)
}

func TestRenewal_ForgottenProposals(t *testing.T) {
	k := keeper(1, State{}, 0)
	first := ask(t, k, 0)
	for i := range maxProposals {
		ask(t, k, every*raft.Duration(i+1))
	}
	effect(k, 4000, 7, first)
	holds(t, k, 4000, false)
}

// The clock may seem to go back, because it was read before another input arrived. This must not
// revive an expired lease.
func TestHolder_Monotonic(t *testing.T) {
	k := keeper(1, State{}, 0)
	effect(k, 10, 7, ask(t, k, 0))
	holds(t, k, 900, false)
	holds(t, k, 500, false)
}

// With the defect, only the next holder's entry ends a lease.
func TestDefectNoExpiry(t *testing.T) {
	k := New(Config{Self: 1, Duration: lasts, RenewEvery: every, Defects: Defects{NoExpiry: true}}, State{}, 0)
	holds(t, k, 0, false)
	effect(k, 0, 7, ask(t, k, 0))
	holds(t, k, 5*lasts, true)
	effect(k, 5*lasts, 8, Entry{Holder: 2, Epoch: 2, Duration: lasts, Replaces: 7})
	holds(t, k, 5*lasts, false)
}

func TestDefectNoWait(t *testing.T) {
	k := New(Config{Self: 2, Duration: lasts, RenewEvery: every, Defects: Defects{NoWait: true}}, State{}, 0)
	effect(k, 0, 7, Entry{Holder: 1, Epoch: 1, Duration: lasts})
	silent(t, k, 2*every-1)
	if e := ask(t, k, 2*every); e.Epoch != 2 {
		t.Errorf("%+v, want a takeover", e)
	}
}

// The defect only affects a lease that another node holds. The home still gets its head start for
// the first lease.
func TestDefectNoWait_FirstLease(t *testing.T) {
	k := New(Config{Self: 1, Home: 2, Duration: lasts, RenewEvery: every, Defects: Defects{NoWait: true}}, State{}, 0)
	silent(t, k, lasts-1)
	if _, due := k.Tick(lasts, false); !due {
		t.Errorf("n1 does not ask at %d", lasts)
	}
}

// A holder that can send but not receive gets one more entry into the log. To the others, this
// extends its lease once, and not again. Then another node takes over.
func TestHolder_Isolated(t *testing.T) {
	var log State
	deaf, other := keeper(1, State{}, 0), keeper(2, State{}, 0)
	log.Apply(1, ask(t, deaf, 0))
	deaf.TookEffect(0, log)
	other.TookEffect(0, log)
	index, took := raft.Index(1), raft.Time(0)
	for now := raft.Time(1); log.Holder == 1 && now < 10*lasts; now++ {
		for _, k := range []*Keeper{deaf, other} {
			e, ok := k.Tick(now, false)
			if index++; ok && log.Apply(index, e) {
				other.TookEffect(now, log)
				took = now
			}
		}
	}
	if log.Holder != 2 || took > every+1100 {
		t.Errorf("the lease is %+v since %d; it should have moved by %d", log, took, every+1100)
	}
}
