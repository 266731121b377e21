package disk

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/cluster"
)

// A read during a write must not leave the old data in the kernel's cache.
func TestReadDuringWrite(t *testing.T) {
	d := newDisk(t)
	path, live := filepath.Join(d.Data(), "log"), filepath.Join(d.Files(), "log")
	tick := time.Unix(1e9, 0) // all writes within one tick of the clock have the same time
	must(t, os.WriteFile(path, []byte(strings.Repeat("x", pageSize)), 0o600), os.Chtimes(path, tick, tick))
	writer := trapped(t, d, cluster.DiskTrap{Call: cluster.CallWrite},
		"exec dd if=/dev/zero of=log bs=4096 count=1 conv=notrunc")
	log, err := os.Open(path)
	must(t, err)
	defer log.Close()
	first := make([]byte, 1)
	_, err = log.ReadAt(first, 0)
	d.Trap(cluster.DiskTrap{})
	must(t, err, writer.Wait(), os.Chtimes(live, tick, tick))
	if _, err = log.ReadAt(first, 0); err != nil || first[0] != 0 {
		t.Errorf("after the write, a read returns %q, %v", first, err)
	}
}
