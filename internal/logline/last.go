package logline

import (
	"errors"
	"io"
	"os"
	"strings"
)

// After stands between the last error of a program and the first one, which has led to it.
const After = "; after: "

// Last returns the last line of a text that is not empty, without colours.
func Last(text string) string {
	text = strings.TrimSpace(WithoutColours(text))
	return strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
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
