package inline

import (
	"cmp"
	"net/http"
	"strings"

	"schism/configs/strictyaml"
)

// answer is what a node has sent in reply to a request.
type answer struct {
	status string // "404", "NotFound", "-ERR", "nil"; empty: it has none
	failed bool   // the status is one of an error
	header http.Header
	text   string // without white space around it, and with \n at the ends of lines

	redirect string // the URL or the address at which to ask again
	refused  bool   // the protocol itself says that the request had no effect
	// doubtful is true for an empty body that ended with its connection. A kill after the header
	// looks the same, so only the status counts.
	doubtful bool

	decoded, isJSON bool
	root            any
}

func newAnswer(text []byte) *answer {
	return &answer{text: strings.ReplaceAll(strings.TrimSpace(string(text)), "\r\n", "\n")}
}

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
	case strings.HasPrefix(a.status, "3") && a.header.Get("Location") != "":
		text = "to " + oneLine(a.header.Get("Location"))
	}
	if a.status == "" || a.status[0] == '-' { // an error of RESP begins with its status
		return cmp.Or(text, "an empty line")
	}
	return strings.TrimSpace(a.status + " " + text)
}

func oneLine(text string) string { return shorten(text, 300) }

func shorten(text string, most int) string {
	text = strings.NewReplacer("\r", `\r`, "\n", `\n`).Replace(strictyaml.Mask(text))
	if len(text) > most {
		text = text[:most] + "…"
	}
	return strings.ToValidUTF8(text, "?")
}
