package disk

import (
	"os"
	"path/filepath"
	"testing"

	"schism/cluster"
)

// A disk that takes no writes can still be damaged and lose its power, and keeps its fault.
func TestChange_DuringFault(t *testing.T) {
	for _, fault := range []cluster.DiskFault{{Full: true}, {Broken: true}} {
		d := newDisk(t)
		file := filepath.Join(d.Data(), "log")
		if err := os.WriteFile(file, []byte("written"), 0o600); err != nil {
			t.Fatal(err)
		}
		d.Fail(fault)
		for _, change := range []cluster.DiskChange{{Do: cluster.FlipBits, Files: "log"}, {Do: cluster.LosePower}} {
			if _, err := d.Change(change); err != nil {
				t.Errorf("%+v: %v", fault, err)
			}
			if seen, err := d.Test(); err != nil || seen.Error == "" {
				t.Errorf("%+v is over after %s: %+v, %v", fault, change.Do, seen, err)
			}
		}
	}
}
