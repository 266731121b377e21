//go:build !linux

package wallclock

// Family is a process with its descendants, all others in its process group, and their daemons.
type Family struct{ Root int }

// List returns an error.
func (f *Family) List() ([]int, error) { return nil, ErrSystem }

// AwaitExit does nothing: no process is traced here.
func AwaitExit(int) {}

// Paused returns false.
func Paused(int) bool { return false }
