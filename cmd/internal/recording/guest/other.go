//go:build !linux || !amd64

package guest

import "errors"

var errPlatform = errors.New("the emulated machine needs schism for linux/amd64")

// Init is the first process of the machine.
func Init() error { return errPlatform }

// Run executes the job of the machine.
func Run() error { return errPlatform }
