package inline

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"schism/configs/strictyaml"
)

// answer is what a node has sent in reply to a request.
type answer struct {
	status int // 0 for lines
	header http.Header
	text   string // without white space around it, and with \n at the ends of lines
	// doubtful is true for an empty body that ended with its connection. A kill after the header
	// looks the same, so only the status counts.
	doubtful bool

	decoded, isJSON bool
	root            any
}

func newAnswer(text []byte) *answer {
	return &answer{text: strings.ReplaceAll(strings.TrimSpace(string(text)), "\r\n", "\n")}
}

// succeeded is false for an HTTP status other than 2xx.
func (a *answer) succeeded() bool { return a.status == 0 || a.status/100 == 2 }

// json returns the decoded text, and whether it is JSON.
func (a *answer) json() (root any, ok bool) {
	if !a.decoded {
		a.root, a.isJSON = decode(a.text)
		a.decoded = true
	}
	return a.root, a.isJSON
}

// String returns the beginning of the answer in one line, for people.
func (a *answer) String() string {
	text := oneLine(a.text)
	switch {
	case a.doubtful:
		text = "without a body and without Content-Length"
	case a.status/100 == 3 && a.header.Get("Location") != "":
		text = "to " + oneLine(a.header.Get("Location"))
	}
	if a.status == 0 {
		return cmp.Or(text, "an empty line")
	}
	return strings.TrimSpace(fmt.Sprintf("%d %s", a.status, text))
}

func oneLine(text string) string {
	const most = 300
	text = strings.NewReplacer("\r", `\r`, "\n", `\n`).Replace(strictyaml.Mask(text))
	if len(text) > most {
		text = text[:most] + "…"
	}
	return strings.ToValidUTF8(text, "?")
}
