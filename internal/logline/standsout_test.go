package logline

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStandsOut(t *testing.T) {
	const loaded, earlier = "loaded the snapshot 12", "\x1b[44m loaded the snapshot 3 \x1b[0m\r\n"
	busy := strings.Repeat("applied entry 7\n", 100)
	for name, c := range map[string]struct {
		line   string
		age    time.Duration
		others []string
		want   bool
	}{
		"only this node logs it":     {loaded, time.Second, []string{busy, ""}, true},
		"another one did long ago":   {loaded, 0, []string{earlier + strings.Repeat(busy, 1000)}, true},
		"another one has lately":     {loaded, 0, []string{busy, earlier + busy}, false},
		"it is old":                  {loaded, 3 * time.Second, []string{busy}, false},
		"no other node has a log":    {loaded, 0, nil, false},
		"a farewell after any error": {"the server has stopped", 0, []string{busy}, false},
		"an error needs no help":     {"cannot load the snapshot", 0, []string{busy}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			write := func(text string) string {
				path := filepath.Join(t.TempDir(), "log")
				if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
				return path
			}
			own, others := write(c.line), []string{filepath.Join(t.TempDir(), "of a spare")}
			for _, text := range c.others {
				others = append(others, write(text))
			}
			if err := os.Chtimes(own, time.Time{}, time.Now().Add(-c.age)); err != nil {
				t.Fatal(err)
			}
			if StandsOut(c.line, own, others) != c.want {
				t.Errorf("%s: it stands out: %t", name, !c.want)
			}
		})
	}
}
