//go:build !linux

package daemon

// Adopt does nothing.
func Adopt(pid, group int) {}
