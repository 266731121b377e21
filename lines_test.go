package schism_test

import (
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"strings"
	"testing"
	"unicode/utf8"

	"schism/internal/testenv"
)

// Comments wrap at column 100, and code ends before column 120. What stands between backquotes is
// data, and may be wider.
func TestLineLength(t *testing.T) {
	list, err := exec.Command("git", "ls-files", "--cached", "--others", "--exclude-standard", "*.go").Output()
	testenv.Need(t, "tools", err) // git, and a checkout
	for _, path := range strings.Fields(string(list)) {
		text, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			continue // deleted, and not committed yet
		}
		if err != nil {
			t.Fatal(err)
		}
		data := rawLines(text)
		for i, line := range strings.Split(string(text), "\n") {
			width, most := utf8.RuneCountInString(line), 119
			if strings.HasPrefix(strings.TrimSpace(line), "// ") {
				most = 100
			}
			if width > most && !data[i+1] {
				t.Errorf("%s:%d: %d columns, at most %d are allowed", path, i+1, width, most)
			}
		}
	}
}

// rawLines are the numbers of the lines on which a raw string stands.
func rawLines(source []byte) map[int]bool {
	lines := make(map[int]bool)
	file := token.NewFileSet().AddFile("", -1, len(source))
	var s scanner.Scanner
	s.Init(file, source, nil, 0)
	for {
		pos, tok, literal := s.Scan()
		if tok == token.EOF {
			return lines
		}
		if tok == token.STRING && literal[0] == '`' {
			first := file.Line(pos)
			for n := range strings.Count(literal, "\n") + 1 {
				lines[first+n] = true
			}
		}
	}
}
