package netagent

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func TestAwaitGuard(t *testing.T) {
	records := filepath.Join(t.TempDir(), "records")
	over, end := context.WithCancel(t.Context())
	end()
	if err := awaitGuard(over, records); !errors.Is(err, context.Canceled) {
		t.Errorf("without a guard: %v, want that it waits", err)
	}
	waited := make(chan error)
	go func() { waited <- awaitGuard(t.Context(), records) }()
	var log strings.Builder
	if err := errors.Join(Guard(over, records, &log), <-waited); err != nil || log.Len() > 0 {
		t.Errorf("with a guard: %v; it says %q", err, &log)
	}
}
