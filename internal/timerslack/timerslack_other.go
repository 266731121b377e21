//go:build !linux

package timerslack

// OfThread does nothing: only Linux has this setting.
func OfThread() {}

// OfProcess does nothing either.
func OfProcess() {}
