package logline

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestStandsOut(t *testing.T) {
	busy := strings.Repeat("\x1b[44m applied entry 7 \x1b[0m\r\n", enoughLines)
	const loaded = "loaded the snapshot 12"
	for name, c := range map[string]struct {
		before, line, other string
		want                bool
	}{
		"only this node logs it":     {busy, loaded, busy, true},
		"another one did long ago":   {busy, loaded, "loaded the snapshot 3\n" + strings.Repeat(busy, 1000), true},
		"another one has just":       {busy, loaded, "loaded the snapshot 3\n" + busy, false},
		"all log it all the time":    {busy, "applied entry 8", busy, false},
		"its real log is elsewhere":  {"starting\n", loaded, busy, false},
		"the others log too little":  {busy, loaded, "starting\n", false},
		"a farewell after any error": {busy, "the server has stopped", busy, false},
		"an error needs no help":     {busy, "cannot load the snapshot", busy, false},
	} {
		dir := t.TempDir()
		own, other := filepath.Join(dir, "own"), filepath.Join(dir, "other")
		for path, text := range map[string]string{own: c.before + c.line + "\n", other: c.other} {
			if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if StandsOut(c.line, own, []string{other, filepath.Join(dir, "of a spare")}) != c.want {
			t.Errorf("%s: it stands out: %t", name, !c.want)
		}
	}
}
