package disk

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// pageSize is the unit in which Linux writes files back.
const pageSize = 4 << 10

// tear saves a part of what was not fsynced, and describes the rest.
//
// It leaves only what both ext4 and XFS can leave if they have just committed their journal. All
// changes of names and sizes are there, and all that was written to a file before such a change of
// its size. Of the pages that were overwritten, each may be old or new. What was appended may end
// at any page, but has no gaps.
func (d *Disk) tear(seed uint64) (lost string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.saveChanges()
	random := rand.New(rand.NewPCG(seed, 0))
	var torn []string
	err = filepath.WalkDir(d.live, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		live, err := entry.Info()
		if err != nil {
			return err
		}
		ino := live.Sys().(*syscall.Stat_t).Ino
		dirty, copied := d.dirty[ino], filepath.Join(d.saved, file[len(d.live):])
		if delete(d.dirty, ino); dirty == nil {
			return nil
		}
		saved, err := os.Stat(copied)
		if err != nil {
			return err
		}
		part, all := dirty.part(random, saved.Size(), live.Size())
		if gone := all - len(part.offsets); gone > 0 {
			torn = append(torn, fmt.Sprintf("%d of %d pages of %s", gone, all, entry.Name()))
		}
		d.savePart(ino, func() string { return file[len(d.live):] }, dirty, part)
		return nil
	})
	if len(torn) == 0 {
		return loss{forgot: d.forgot}.String(), err
	}
	return firstFiles(torn), err
}

// part chooses the pages that survive, out of all. saved and live are the sizes of the two copies.
func (e *edits) part(random *rand.Rand, saved, live int64) (kept part, all int) {
	certain := min(saved, live) // the file is at least this long
	if e.resized {
		certain = min(e.size, live)
	}
	end := (certain/pageSize + random.Int64N(pages(live)-certain/pageSize+1)) * pageSize
	kept = part{unit: pageSize, size: min(max(end, certain), live)}
	for _, chunk := range slices.Sorted(maps.Keys(e.chunks)) {
		for at := int64(chunk) * chunkSize; at < min(int64(chunk+1)*chunkSize, live); at += pageSize {
			all++
			_, early := e.early[chunk]
			appended := kept.size > certain && at+pageSize > certain
			if at < kept.size && (early || appended || random.IntN(2) == 0) {
				kept.offsets = append(kept.offsets, at)
			}
		}
	}
	return kept, all
}

func pages(size int64) int64 { return (size + pageSize - 1) / pageSize }

// resize notes that a truncate or an fallocate has left the file with this size.
func (e *edits) resize(size uint64) {
	e.resized, e.size = true, int64(size)
	e.early = maps.Clone(e.chunks)
	maps.DeleteFunc(e.early, func(chunk uint64, _ struct{}) bool { return chunk*chunkSize >= size })
}
