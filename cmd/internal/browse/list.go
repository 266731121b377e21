// Package browse shows a store in the browser: its runs, suites and hunts. It only reads, and only
// inside the store.
package browse

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/report"
)

// deepest is how many folders below the store a run may be: --out store/a/b --repeat 2 needs three.
const deepest = 4

// Store is a directory with runs. It remembers their results, so that a second list is quick.
type Store struct {
	root *os.Root

	mu    sync.Mutex
	known map[string]entry // finished runs, by directory
}

// entry is a row, and the version of the file from which it was read.
type entry struct {
	row      report.IndexRow
	size     int64
	modified time.Time
}

// Open opens a store. No link leads out of it.
func Open(dir string) (*Store, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Store{root: root}, nil
}

// Close closes the store.
func (s *Store) Close() error { return s.root.Close() }

// Index lists the store: what runs now, then what failed, then the rest. Within each, the newest
// comes first.
func (s *Store) Index() report.Index {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := lister{old: s.known, known: make(map[string]entry, len(s.known))}
	l.folder(s.root, ".", 0)
	s.known = l.known
	slices.SortFunc(l.rows, func(a, b report.IndexRow) int {
		return cmp.Or(cmp.Compare(rank(&a), rank(&b)), b.Began.Compare(a.Began), strings.Compare(a.Page, b.Page))
	})
	return report.Index{Title: s.root.Name(), Version: judge.Version(), Rows: l.rows, Store: true}
}

func rank(r *report.IndexRow) int {
	switch {
	case r.Now != "":
		return 0
	case r.Result != nil && r.Result.AsExpected:
		return 3
	case r.Result != nil && r.Result.ExitStatus() == checker.ExitNotAsExpected:
		return 1
	}
	return 2
}

// lister goes through a store once.
type lister struct {
	old, known map[string]entry
	rows       []report.IndexRow
}

// folder adds all that is in a folder. It follows no links, such as latest.
func (l *lister) folder(in *os.Root, at string, depth int) {
	all, err := fs.ReadDir(in.FS(), ".")
	if err != nil {
		l.rows = append(l.rows, broken(at, err))
	}
	for _, e := range all {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			l.directory(in, path.Join(at, e.Name()), depth+1)
		}
	}
}

// directory adds a run, a suite or a hunt, or looks for them below.
func (l *lister) directory(in *os.Root, at string, depth int) {
	name := path.Base(at)
	result, err := in.Stat(name + "/" + resultFile)
	if e, is := l.old[at]; is && err == nil && e.size == result.Size() && e.modified.Equal(result.ModTime()) {
		l.known[at], l.rows = e, append(l.rows, e.row)
		return
	}
	dir, err := in.OpenRoot(name)
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) { // a hunt or a user may remove it at any time
			l.rows = append(l.rows, broken(at, err))
		}
		return
	}
	defer dir.Close()
	row, is := directory{dir, at}.row()
	switch {
	case is:
		if l.rows = append(l.rows, row); result != nil && path.Base(row.Page) == reportFile {
			l.known[at] = entry{row, result.Size(), result.ModTime()}
		}
	case depth < deepest:
		l.folder(dir, at, depth)
	}
}
