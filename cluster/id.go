package cluster

import (
	"crypto/rand"
	"encoding/hex"
	"strings"
	"time"
)

// NewID returns the id of a run that begins now, for Spec.Run.
func NewID(now time.Time) string {
	var b [3]byte
	_, _ = rand.Read(b[:]) // never fails
	return strings.ToLower(now.UTC().Format("20060102T150405")) + "-" + hex.EncodeToString(b[:])
}
