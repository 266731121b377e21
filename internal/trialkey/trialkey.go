// Package trialkey names the keys with which schism tries a client before a run. They stay in the
// cluster, so the final reads must distinguish them from the keys of the workload.
package trialkey

import (
	"fmt"
	"time"

	"schism/internal/lazy"
)

// New returns the key of trials that begin now.
func New(now time.Time) string { return fmt.Sprintf("k%d", now.UnixMilli()) }

var keys = lazy.Regexp(`^k\d{13}a?$`)

// Is reports whether trials use keys like this one. Workloads do not.
func Is(key string) bool { return keys().MatchString(key) }
