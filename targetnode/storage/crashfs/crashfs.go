// Package crashfs is a file system for tests. It keeps its files in memory, and a simulated crash
// removes everything that was not synced: content and the names of new files. It can also keep the
// first part of the lost writes, like a disk that crashes while it writes them.
package crashfs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"

	"schism/targetnode/storage"
)

// ErrInjected is the error that FailAfter injects.
var ErrInjected = errors.New("injected input/output error")

// FS is the file system. Create it with New.
type FS struct {
	mu     sync.Mutex
	files  map[string]*file
	locks  map[string]bool
	moved  []move // renames that a crash may undo, oldest first
	life   int    // number of crashes; handles of an earlier life are invalid
	budget int    // writes, renames and syncs until one fails; < 0: none fails
}

type file struct {
	content   []byte // as a reader sees it
	durable   []byte // after the last sync
	pending   []func([]byte) []byte
	nameKnown bool // the directory was synced after the file was created
}

// move is a rename whose directory has not been synced yet.
type move struct {
	from, to string
	file     *file
	replaced *file // nil: the name was free
}

var _ storage.FS = (*FS)(nil)

// New returns an empty file system.
func New() *FS { return &FS{files: map[string]*file{}, locks: map[string]bool{}, budget: -1} }

// FailAfter lets n writes, renames and syncs succeed. All later ones fail.
func (f *FS) FailAfter(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.budget = n
}

// Crash removes everything that was not synced. With a random source, each file keeps some of its
// lost changes, in their order, and the next one is torn at a random byte.
func (f *FS) Crash(random *rand.Rand) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.life++
	f.budget = -1
	clear(f.locks)
	f.undoMoves(random)
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		c := f.files[name]
		if !c.nameKnown && (random == nil || random.IntN(2) == 0) {
			delete(f.files, name)
			continue
		}
		c.nameKnown = true
		if random != nil {
			c.keepSome(random)
		}
		c.content, c.pending = slices.Clone(c.durable), nil
	}
}

// undoMoves undoes the newest renames: a random number of them, or all if random is nil.
func (f *FS) undoMoves(random *rand.Rand) {
	kept := 0
	if random != nil {
		kept = random.IntN(len(f.moved) + 1)
	}
	for _, m := range slices.Backward(f.moved[kept:]) {
		delete(f.files, m.to)
		if m.replaced != nil {
			f.files[m.to] = m.replaced
		}
		f.files[m.from] = m.file
	}
	for _, m := range f.moved[:kept] {
		m.file.nameKnown = true
	}
	f.moved = nil
}

func (c *file) keepSome(random *rand.Rand) {
	kept := random.IntN(len(c.pending) + 1)
	for _, change := range c.pending[:kept] {
		c.durable = change(c.durable)
	}
	if kept == len(c.pending) {
		return
	}
	// Tear the next change: only the first part of its bytes reaches the disk.
	after := c.pending[kept](slices.Clone(c.durable))
	if len(after) < len(c.durable) {
		return // a truncation is complete or has no effect
	}
	cut := random.IntN(len(after) + 1)
	c.durable = grow(c.durable, int64(cut))
	copy(c.durable, after[:cut])
}

// Edit changes a file directly, like a disk that corrupts data.
func (f *FS) Edit(name string, change func([]byte) []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c := f.files[name]
	c.content = change(slices.Clone(c.content))
	c.durable, c.pending = slices.Clone(c.content), nil
}

// MkdirAll does nothing: a directory exists as soon as it contains a file.
func (f *FS) MkdirAll(string) error { return nil }

// List returns the names in dir, sorted.
func (f *FS) List(dir string) ([]string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var names []string
	for name := range f.files {
		if filepath.Dir(name) == dir {
			names = append(names, filepath.Base(name))
		}
	}
	slices.Sort(names)
	return names, nil
}

// ReadFile returns a copy of the content, synced or not.
func (f *FS) ReadFile(name string) ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c, ok := f.files[name]
	if !ok {
		return nil, &fs.PathError{Op: "read", Path: name, Err: fs.ErrNotExist}
	}
	return slices.Clone(c.content), nil
}

// Create creates a file. A crash before SyncDir removes its name.
func (f *FS) Create(name string) (storage.File, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.files[name]; ok {
		return nil, &fs.PathError{Op: "create", Path: name, Err: fs.ErrExist}
	}
	f.files[name] = &file{}
	return &handle{fs: f, file: f.files[name], life: f.life}, nil
}

// Open opens an existing file.
func (f *FS) Open(name string) (storage.File, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c, ok := f.files[name]
	if !ok {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return &handle{fs: f, file: c, life: f.life}, nil
}

// Remove deletes a file at once and durably.
func (f *FS) Remove(name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.files[name]; !ok {
		return &fs.PathError{Op: "remove", Path: name, Err: fs.ErrNotExist}
	}
	delete(f.files, name)
	return nil
}

// Rename renames a file. A crash before SyncDir may undo it.
func (f *FS) Rename(from, to string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.spend(); err != nil {
		return err
	}
	c, ok := f.files[from]
	if !ok {
		return &fs.PathError{Op: "rename", Path: from, Err: fs.ErrNotExist}
	}
	f.moved = append(f.moved, move{from, to, c, f.files[to]})
	delete(f.files, from)
	f.files[to] = c
	return nil
}

// SyncDir makes the names in dir survive a crash.
func (f *FS) SyncDir(dir string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.spend(); err != nil {
		return err
	}
	for name, c := range f.files {
		if filepath.Dir(name) == dir {
			c.nameKnown = true
		}
	}
	f.moved = slices.DeleteFunc(f.moved, func(m move) bool { return filepath.Dir(m.to) == dir })
	return nil
}

// Lock holds the lock until Close or Crash.
func (f *FS) Lock(name string) (io.Closer, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.locks[name] {
		return nil, fmt.Errorf("%s is held already", name)
	}
	f.locks[name] = true
	return &lock{fs: f, name: name, life: f.life}, nil
}

type lock struct {
	fs   *FS
	name string
	life int
}

func (l *lock) Close() error {
	l.fs.mu.Lock()
	defer l.fs.mu.Unlock()
	if l.life == l.fs.life {
		delete(l.fs.locks, l.name)
	}
	return nil
}

// spend counts one write or sync, and fails after the number that FailAfter has set.
func (f *FS) spend() error {
	if f.budget < 0 {
		return nil
	}
	if f.budget == 0 {
		return ErrInjected
	}
	f.budget--
	return nil
}
