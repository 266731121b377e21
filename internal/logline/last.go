package logline

import (
	"errors"
	"io"
	"os"
	"strings"

	"schism/internal/lazy"
)

// After stands between the last error of a program and the first one, which has led to it.
const After = "; after: "

// Last returns the last line of a text that is not empty, without colours.
func Last(text string) string {
	text = strings.TrimSpace(WithoutColours(text))
	return strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
}

// indentedEnd matches a line with up to three indented ones, at the end of a text.
var indentedEnd = lazy.Regexp(`(?m)^(\S.*)((?:\n[ \t].*){1,3})\z`)

// LastEntry is Last, but an error that goes on in a few indented lines counts as one line.
func LastEntry(text string) string {
	const longest = 4 << 10
	end := strings.TrimRight(WithoutColours(text[max(0, len(text)-longest):]), " \t\n")
	if entry := indentedEnd().FindStringSubmatch(end); entry != nil && Complains(entry[1]) {
		return strings.Join(strings.Fields(entry[0]), " ")
	}
	return Last(text)
}

// LastOf returns the last line of a file that is not empty. Of a long line it returns the end.
func LastOf(f *os.File) (string, error) {
	const longest = 4096
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	end := make([]byte, min(longest, info.Size()))
	n, err := f.ReadAt(end, info.Size()-int64(len(end)))
	if errors.Is(err, io.EOF) { // the file has just become shorter
		err = nil
	}
	return Last(string(end[:n])), err
}
