package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// lastRuns is how many runs that found nothing keep their directories.
const lastRuns = 10

// dataShare limits the copy of the nodes' data in a run to this part of the hunt's space.
const dataShare = 20

// tidy removes the directories of runs that are no longer needed: those that found nothing, except
// for the last ones and one of each cause of waste or kind of panic; and if the hunt takes too much
// space, those of anomalies that others have found before, those before a finding, and undecided
// ones.
func (h *hunt) tidy() error {
	found := make(map[int]bool) // by run: whether it is the first of its finding
	for _, n := range h.state.Undecided {
		found[n] = false
	}
	for _, cause := range h.state.Wasted {
		found[cause.Example] = false
	}
	for _, p := range h.state.Panics {
		found[p.Example] = false
	}
	for _, f := range h.state.Findings {
		for _, n := range slices.Concat(f.Earlier, f.Runs) {
			found[n] = found[n] || n == f.Runs[0] // a run may belong to several findings
		}
	}
	numbers, err := h.kept()
	if err != nil {
		return err
	}
	var plain, again []int
	for _, n := range numbers {
		switch first, anomaly := found[n]; {
		case !anomaly:
			plain = append(plain, n)
		case !first:
			again = append(again, n)
		}
	}
	for len(plain) > lastRuns {
		if err := os.RemoveAll(h.runDir(plain[0])); err != nil {
			return err
		}
		plain = plain[1:]
	}
	for _, n := range slices.Concat(plain, again) {
		size, err := sizeOf(h.o.Dir)
		if err != nil || size <= h.o.MaxDisk {
			return err
		}
		if err := os.RemoveAll(h.runDir(n)); err != nil {
			return err
		}
	}
	if size, err := sizeOf(h.o.Dir); err != nil || size <= h.o.MaxDisk {
		return err
	}
	return fmt.Errorf("the findings in %s take more than --max-disk; continue with --resume and a larger limit", h.o.Dir)
}

// kept returns the numbers of the runs that have a directory and are over, the oldest first.
func (h *hunt) kept() ([]int, error) {
	entries, err := os.ReadDir(filepath.Join(h.o.Dir, "runs"))
	if err != nil {
		return nil, err
	}
	var numbers []int
	for _, e := range entries {
		n, err := strconv.Atoi(e.Name())
		if _, running := h.running[n]; err == nil && !running {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// sizeOf returns how many bytes the files below a directory have.
func sizeOf(dir string) (sum int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if os.IsNotExist(err) { // removed meanwhile
			return nil
		}
		if err != nil || e.IsDir() {
			return err
		}
		if info, err := e.Info(); err == nil {
			sum += info.Size()
		}
		return nil
	})
	return sum, err
}

// copyFirst makes the folder of a finding a copy of its first run.
func (fs findings) copyFirst(f *Finding) {
	next := fs.path(f.Name + ".new") // a kill must not leave half a folder
	err := cmp.Or(os.RemoveAll(next), link(fs.runDir(f.Runs[0]), next))
	if err == nil {
		err = move(next, fs.path(f.Name))
	}
	if err != nil {
		fs.o.Say("! %s has no folder: %v", f.Name, errors.Join(err, os.RemoveAll(next)))
	}
}

// link copies a directory. The copies of its files take no space if the disk has hard links.
func link(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(path string, e fs.DirEntry, err error) error {
		old, next := filepath.Join(from, path), filepath.Join(to, path)
		switch {
		case err != nil:
			return err
		case e.IsDir():
			return os.Mkdir(next, 0o755)
		case os.Link(old, next) == nil:
			return nil
		}
		return copyFrom(old, 0, next)
	})
}

// move puts a directory in the place of another one.
func move(from, to string) error { return errors.Join(os.RemoveAll(to), os.Rename(from, to)) }
