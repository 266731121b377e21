package clustertest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/disk"
	"schism/internal/testenv"
)

// NeedFaultyDisks marks a test that needs disks that can fail.
func NeedFaultyDisks(t *testing.T) {
	t.Helper()
	testenv.Need(t, "fuse", disk.Available())
}

// faulty starts a cluster whose disks can fail.
func faulty(t *testing.T, runtime cluster.Runtime, program cluster.Program) *bench {
	t.Helper()
	needDisks(t, runtime)
	spec := Spec(t, program)
	spec.FaultyDisks = true
	return startSpec(t, runtime, spec)
}

func needDisks(t *testing.T, runtime cluster.Runtime) {
	t.Helper()
	NeedFaultyDisks(t)
	if err := runtime.Lacks("power-loss"); err != nil {
		t.Skip(err)
	}
}

// losePower checks that a power loss takes what was not fsynced, and nothing else.
func losePower(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	b := faulty(t, runtime, program)
	if _, err := b.ChangeDisk(t.Context(), "n2", cluster.DiskChange{Do: cluster.LosePower}); err == nil {
		t.Error("a running node lost its power, but not its process")
	}
	for _, text := range []string{"first", "second"} {
		b.n2.Write(t, "note", text)
		b.n2.Spawn(t) // it never syncs its file
		b.kill(t, b.n2)
		lost, err := b.ChangeDisk(t.Context(), "n2", cluster.DiskChange{Do: cluster.LosePower})
		must(t, err)
		t.Log(lost)
		b.restart(t, b.n2)
		if got := b.n2.Read(t, "note"); got != text {
			t.Errorf("a synced file has %q after the power loss, want %q", got, text)
		}
		var beats string
		if err := b.n2.call("GET", "/data/beats", nil, "", &beats); err == nil && beats != "" {
			t.Errorf("a file that was never synced still has %d bytes", len(beats))
		}
	}
	b.n2.Spawn(t)
	b.kill(t, b.n2)
	b.restart(t, b.n2)
	if got := b.n2.Read(t, "beats"); got == "" {
		t.Error("a kill without power loss emptied a file")
	}
	if disks, ok := b.Cluster.(cluster.DiskCalls); ok {
		killInCall(t, b, disks)
		file := "note"
		if r, ok := runtime.(interface{ VolumeOf(node string) string }); ok { // it is a folder of the disk
			file = r.VolumeOf("n2") + "/" + file
		}
		failCall(t, b, disks, file)
	}
}

// failCall checks that a program gets errors from as many calls as a trap says, and then no more.
func failCall(t *testing.T, b *bench, disks cluster.DiskCalls, file string) {
	for _, name := range []string{cluster.CallWrite, cluster.CallFsync} {
		must(t, disks.TrapDiskCall(t.Context(), "n2", cluster.DiskTrap{Call: name, Files: "note", Skip: 1, Fail: 2}))
		for i, fails := range []bool{false, true, true, false} {
			if err := b.n2.call("PUT", "/data/note", nil, "text", new(string)); (err != nil) != fails {
				t.Errorf("%s number %d: %v, want an error: %t", name, i+1, err, fails)
			}
		}
		call, err := disks.HeldDiskCall(t.Context(), "n2")
		if want := (cluster.DiskCall{Name: name, File: file, Failed: 2}); err != nil || call != want {
			t.Errorf("the disk reports %#v, want %#v: %v", call, want, err)
		}
	}
}

// killInCall checks that a node goes away while its disk holds an fsync, which then has no effect.
func killInCall(t *testing.T, b *bench, disks cluster.DiskCalls) {
	ctx := t.Context()
	must(t, disks.TrapDiskCall(ctx, "n2", cluster.DiskTrap{Call: cluster.CallFsync, Files: "note"}))
	written := make(chan error, 1)
	go func() { written <- b.n2.call("PUT", "/data/note", nil, "held", new(string)) }()
	held := func() (bool, string) {
		call, err := disks.HeldDiskCall(ctx, "n2")
		return call.Name == cluster.CallFsync, fmt.Sprint(call, err)
	}
	Eventually(t, "the disk holds the fsync", patience, held)
	b.kill(t, b.n2)
	if still, seen := held(); !still || <-written == nil {
		t.Errorf("the fsync went on before the node was gone: %s", seen)
	}
	_, err := b.ChangeDisk(ctx, "n2", cluster.DiskChange{Do: cluster.LosePower})
	must(t, errors.Join(err, disks.TrapDiskCall(ctx, "n2", cluster.DiskTrap{})))
	b.restart(t, b.n2)
	if got := b.n2.Read(t, "note"); got != "second" {
		t.Errorf("the file has %q after a power loss before its fsync", got)
	}
}

// failDisk checks the errors that a program gets from its disk.
func failDisk(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	b := faulty(t, runtime, program)
	ctx := t.Context()
	write := func(node *Node) string {
		if err := node.call("PUT", "/data/note", nil, "text", new(string)); err != nil {
			return err.Error()
		}
		return ""
	}
	if got := write(b.n2); got != "" {
		t.Fatal(got)
	}
	for _, c := range []struct {
		fault cluster.DiskFault
		want  string
	}{
		{cluster.DiskFault{Full: true}, "no space left on device"},
		{cluster.DiskFault{Broken: true}, "input/output error"},
		{cluster.DiskFault{Slow: prompt / 10}, ""},
	} {
		must(t, b.SetDiskFault(ctx, "n2", c.fault))
		began := time.Now()
		if got := write(b.n2); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: a write of the node returned %q, want %q", c.fault, got, c.want)
		}
		if took := time.Since(began); took < c.fault.Slow {
			t.Errorf("%+v: a write of the node took %v", c.fault, took)
		}
		seen, err := b.TestDisk(ctx, "n2")
		if err != nil || !strings.Contains(seen.Error, c.want) || seen.Took < c.fault.Slow {
			t.Errorf("%+v: the test saw %+v, %v", c.fault, seen, err)
		}
		if got := write(b.n1); got != "" {
			t.Errorf("%+v at n2: a write of n1 returned %q", c.fault, got)
		}
		must(t, b.SetDiskFault(ctx, "n2", cluster.DiskFault{}))
		if got := write(b.n2); got != "" {
			t.Errorf("after %+v: a write of the node returned %q", c.fault, got)
		}
	}
	if got := b.n2.Read(t, "note"); got != "text" {
		t.Errorf("the node reads %q", got)
	}
}
