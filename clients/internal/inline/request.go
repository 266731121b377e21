package inline

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Request is the template of an HTTP request or of a line, with the answer that means success.
type Request struct {
	HTTP    string            `yaml:"http,omitempty"` // "GET /kv/{{.Key}}"
	Body    string            `yaml:"body,omitempty"`
	Headers map[string]string `yaml:"headers,omitempty,flow"`
	Send    string            `yaml:"send,omitempty"` // a line
	// More describes the lines of an answer after which another line follows.
	More  Conditions `yaml:"more,omitempty,flow"`
	OK    Conditions `yaml:"ok,omitempty,flow"`
	Value string     `yaml:"value,omitempty"` // a selector; empty: the whole answer
}

// request is a Request that is ready for use.
type request struct {
	method   string // empty for a line
	target   *text  // the path and the query, or the line
	body     *text
	headers  map[string]*text
	more, ok conditions
	value    selector
}

// compiler turns settings into what executes them, and reports their mistakes.
type compiler struct {
	doc     *strictyaml.Document // nil: the settings are known to be right
	parents []any                // where to report a field that is not in the file
	http    bool
	sample  data // for trying the templates
}

func (c *compiler) errorf(field any, hint, format string, args ...any) {
	if c.doc == nil {
		panic("inline: Check has missed a mistake: " + fmt.Sprintf(format, args...))
	}
	c.doc.Errorf(hint, append([]any{field}, c.parents...), format, args...)
}

var (
	methodAndPath = lazy.Regexp(`^(?:([A-Za-z]+) +)?(/.*)$`)
	headerName    = lazy.Regexp(`^[\w-]+$`)
)

// request compiles r. headers are those of all requests.
func (c *compiler) request(r *Request, headers *map[string]string) (q request) {
	c.http = r.Send == ""
	q.more, q.ok, q.value = c.conditions(&r.More), c.conditions(&r.OK), c.selector(&r.Value, false)
	m := methodAndPath().FindStringSubmatch(strings.TrimSpace(r.HTTP))
	switch {
	case (r.HTTP == "") == (r.Send == ""):
		c.errorf(r, `write http: "GET /path", or send: "a line"`, "a request needs either http or send")
	case !c.http && (r.Body != "" || r.Headers != nil):
		c.errorf(&r.Send, "remove them, or write http", "a line has no body and no headers")
	case !c.http && jsonStart().MatchString(r.Send):
		q.target = c.text(&r.Send, r.Send, inJSON)
	case !c.http:
		q.target = c.text(&r.Send, r.Send, inLine)
	case r.More != nil:
		c.errorf(&r.More, "remove it", "more is for lines, not for HTTP")
	case m == nil:
		c.errorf(&r.HTTP, `write "GET /path"; schism adds the address of the node`, "%q is not a method and a path", r.HTTP)
	default:
		q.method = cmp.Or(strings.ToUpper(m[1]), http.MethodGet)
		if m[1] == "" && r.Body != "" {
			q.method = http.MethodPost
		}
		q.target = c.text(&r.HTTP, m[2], inURL)
		c.content(&q, r, headers)
	}
	return q
}

// content compiles the headers and the body.
func (c *compiler) content(q *request, r *Request, shared *map[string]string) {
	q.headers = make(map[string]*text)
	contentType := ""
	for _, headers := range []*map[string]string{shared, &r.Headers} {
		for _, name := range slices.Sorted(maps.Keys(*headers)) {
			at, canonical := strictyaml.Entry(headers, name), http.CanonicalHeaderKey(name)
			if !headerName().MatchString(name) {
				c.errorf(at, "", "%q is not the name of a header", name)
			}
			if q.headers[canonical] = c.text(at, (*headers)[name], inHeader); canonical == "Content-Type" {
				contentType = (*headers)[name]
			}
		}
	}
	if r.Body != "" {
		place, contentType := placeOfBody(r.Body, contentType)
		q.body, q.headers["Content-Type"] = c.text(&r.Body, r.Body, place), c.text(&r.Body, contentType, inHeader)
	}
}

func (c *compiler) text(field any, source string, p place) *text {
	t, err := newText(source, p)
	if err == nil && c.doc != nil {
		var tried string
		if tried, err = t.render(&c.sample); err == nil && p == inJSON {
			if _, ok := decode(tried); !ok {
				c.errorf(field, "check its quotes and braces", "this is not JSON: %s", oneLine(tried))
			}
		}
	}
	if err != nil {
		c.errorf(field, "known: .Key, .Value of a write, .From of a cas, .Node, .Now, .Member of add, remove and "+
			"transfer, .Answer of a lookup, and base64", "%v", err)
	}
	return t
}

func (c *compiler) conditions(sources *Conditions) (all conditions) {
	for _, source := range *sources {
		one, err := newCondition(source, c.http)
		if err != nil {
			c.errorf(sources, conditionHint, "%v", err)
		}
		all = append(all, one)
	}
	return all
}

func (c *compiler) selector(source *string, all bool) selector {
	s, err := newSelector(*source, all)
	if err != nil {
		c.errorf(source, selectorHint, "%v", err)
	}
	return s
}

// accepts reports whether the answer means success.
func (q *request) accepts(a *answer) bool {
	if q.ok == nil {
		return conditions{{}}.prove(a) && !a.doubtful
	}
	return q.ok.prove(a)
}

// message is a request with its values.
type message struct {
	*request
	path, content string // the content is the body or the line
	header        http.Header
}

func (q *request) render(d *data) (m message, err error) {
	m.request = q
	if q.method == "" {
		m.content, err = q.target.render(d)
		return m, err
	}
	if m.path, err = q.target.render(d); err != nil {
		return m, err
	}
	m.header = http.Header{"User-Agent": {"schism"}}
	for name, t := range q.headers {
		value, err := t.render(d)
		if err != nil {
			return m, err
		}
		m.header[name] = []string{value}
	}
	if q.body != nil {
		m.content, err = q.body.render(d)
	}
	return m, err
}

// encode returns the bytes for the node at this address.
func (m message) encode(address string) ([]byte, error) {
	if m.method == "" {
		return []byte(strings.TrimSuffix(m.content, "\n") + "\n"), nil
	}
	url := "http://" + address + strings.ReplaceAll(m.path, " ", "%20")
	req, err := http.NewRequest(m.method, url, strings.NewReader(m.content))
	if err != nil {
		return nil, err
	}
	req.Header, req.Host = m.header, cmp.Or(m.header.Get("Host"), address)
	var b bytes.Buffer
	err = req.Write(&b)
	return b.Bytes(), err
}

// String returns the beginning of the request in one line, for people.
func (m message) String() string {
	return oneLine(strings.TrimSpace(m.method + " " + m.path + " " + m.content))
}
