package clustertest

import (
	"slices"
	"testing"
)

// diskFiles checks that the files of a stopped node can be read and changed, and that the node
// starts with the change. For a running node this must fail.
func diskFiles(t *testing.T, b *bench) {
	b.needs(t, "corrupt-tail")
	ctx := t.Context()
	b.n2.Write(t, "note", "as it was written")
	refused := func(when, node, file string) {
		t.Helper()
		_, listing := b.ListFiles(ctx, node)
		_, reading := b.ReadFile(ctx, node, file)
		writing := b.WriteFile(ctx, node, file, []byte("not this"))
		if reading == nil || writing == nil || listing == nil && file == "note" {
			t.Errorf("%s: list %v, read %v, write %v", when, listing, reading, writing)
		}
	}
	refused("while it runs", "n2", "note")
	b.kill(t, b.n2)
	refused("a node that there is not", "n9", "note")
	refused("a file that there is not", "n2", "nothing")
	if names, err := b.ListFiles(ctx, "n2"); err != nil || !slices.Contains(names, "note") ||
		slices.Contains(names, "nothing") {
		t.Errorf("the files of n2 are %v, %v", names, err)
	}
	if got, err := b.ReadFile(ctx, "n2", "note"); err != nil || string(got) != "as it was written" {
		t.Errorf("n2 has %q on its disk, %v", got, err)
	}
	must(t, b.WriteFile(ctx, "n2", "note", []byte("as it decayed")))
	if got, err := b.ReadFile(ctx, "n2", "note"); err != nil || string(got) != "as it decayed" {
		t.Errorf("n2 has %q on its disk after the change, %v", got, err)
	}
	b.restart(t, b.n2)
	if got := b.n2.Read(t, "note"); got != "as it decayed" {
		t.Errorf("n2 reads %q after its restart", got)
	}
	b.n2.Write(t, "note", "anew")
	if got := b.n2.Read(t, "note"); got != "anew" {
		t.Errorf("n2 reads %q after it wrote itself", got)
	}
}
