// Package secrets masks the values of a scenario's environment variables in all that schism writes.
// It finds a value in the spellings in which programs print it: see spellings.go.
package secrets

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
	"sync"
)

// known has the secrets of all scenarios of this process.
var known struct {
	sync.RWMutex
	forms   map[string]bool
	byStart *[1 << 16][]form // by the first two bytes of each spelling; nil until there is a secret
	longest int              // the length of the longest form
}

// form is a value, a line of it, or a part of an encoding of it.
type form struct{ text, name string }

// shortest is the length of the shortest text that is masked. Shorter ones appear by chance.
const shortest = 4

// Add makes a value a secret. Mask shows the name in its place.
func Add(value, name string) {
	known.Lock()
	defer known.Unlock()
	if len(value) < shortest || known.forms[value] {
		return
	}
	if known.forms == nil {
		known.forms, known.byStart = make(map[string]bool), new([1 << 16][]form)
	}
	for _, text := range formsOf(value) {
		if len(text) < shortest || known.forms[text] {
			continue
		}
		known.forms[text], known.longest = true, max(known.longest, len(text))
		for _, start := range startsOf(text) {
			known.byStart[start] = append(known.byStart[start], form{text, name})
		}
	}
}

// span is the place of a secret in a text.
type span struct {
	from, to int
	name     string
}

// find returns the places of all secrets, in order. Places that overlap become one.
func find(text string) (found []span) {
	known.RLock()
	defer known.RUnlock()
	for i := 0; known.byStart != nil && i+shortest <= len(text); i++ {
		here := span{from: i, to: i}
		for _, f := range known.byStart[start(text[i:])] {
			if end := i + match(text[i:], f.text); end > here.to {
				here.to, here.name = end, f.name
			}
		}
		switch last := len(found) - 1; {
		case here.to == i:
		case last >= 0 && i < found[last].to:
			found[last].to = max(found[last].to, here.to)
		default:
			found = append(found, here)
		}
	}
	return found
}

// Any reports whether there is a secret to mask.
func Any() bool { return reach() > 0 }

// reach is the length of the longest spelling of any secret.
func reach() int {
	known.RLock()
	defer known.RUnlock()
	return known.longest * longestEscape
}

// Mask replaces each secret in a text by its name.
func Mask(text string) string {
	found := find(text)
	if found == nil {
		return text
	}
	var masked strings.Builder
	done := 0
	for _, s := range found {
		masked.WriteString(text[done:s.from] + s.name)
		done = s.to
	}
	return masked.String() + text[done:]
}

// In reports whether the content of a file has a secret, or a private key.
func In(content string) bool {
	return len(find(content)) > 0 || strings.Contains(content, "PRIVATE KEY-----")
}

// Archive adds a file to an archive, with stars in place of the bytes of each secret. So all else
// in a binary file stays at its offset. It reports whether the file had a secret.
func Archive(out *tar.Writer, h *tar.Header, in io.Reader) (masked bool, err error) {
	h.Name, h.Linkname, h.Format = Mask(h.Name), Mask(h.Linkname), tar.FormatUnknown
	if err := out.WriteHeader(h); err != nil {
		return false, err
	}
	var unwritten bytes.Buffer
	stars := 0 // how many bytes at the start of unwritten belong to a secret that began earlier
	for left, reach := h.Size, reach(); left > 0; {
		n, err := io.CopyN(&unwritten, in, min(left, int64(blockSize+4*reach)))
		if err != nil {
			return masked, err
		}
		left -= n
		var found []span
		if reach > 0 {
			found = find(unwritten.String())
		}
		size := unwritten.Len()
		if left > 0 {
			size -= reach // a secret may go on in the next block
		}
		masked = masked || len(found) > 0
		block := unwritten.Next(size)
		found, stars = append(found, span{to: stars}), 0
		for _, s := range found {
			for i := s.from; i < min(s.to, size); i++ {
				block[i] = '*'
			}
			if s.from < size {
				stars = max(stars, s.to-size)
			}
		}
		if _, err := out.Write(block); err != nil {
			return masked, err
		}
	}
	return masked, nil
}

// blockSize is about how much of a file Archive has in memory.
const blockSize = 256 << 10
