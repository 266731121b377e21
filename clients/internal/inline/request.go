package inline

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clients/internal/protos"
	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Request is the template of a request, with the answer that means success. It has one of the
// first five fields.
type Request struct {
	HTTP string  `yaml:"http,omitempty"` // "GET /kv/{{.Key}}"
	Send string  `yaml:"send,omitempty"` // a line
	RESP Command `yaml:"resp,omitempty,flow"`
	GRPC string  `yaml:"grpc,omitempty"` // a method
	JSON string  `yaml:"json,omitempty"` // a value

	Body    string            `yaml:"body,omitempty"`
	Headers map[string]string `yaml:"headers,omitempty,flow"`
	// More describes the lines or values after which the answer is not over.
	More Conditions `yaml:"more,omitempty,flow"`
	// Take is how many messages of a stream make the answer, or "all".
	Take  string     `yaml:"take,omitempty"`
	OK    Conditions `yaml:"ok,omitempty,flow"`
	Value string     `yaml:"value,omitempty"` // a selector; empty: the whole answer
}

// fields returns the names of the fields that are set, without those that every protocol has.
func (r *Request) fields() []string {
	all := map[string]bool{
		"http": r.HTTP != "", "send": r.Send != "", "resp": r.RESP != nil, "grpc": r.GRPC != "", "json": r.JSON != "",
		"body": r.Body != "", "headers": r.Headers != nil, "more": r.More != nil, "take": r.Take != "",
	}
	maps.DeleteFunc(all, func(_ string, set bool) bool { return !set })
	return slices.Sorted(maps.Keys(all))
}

// HasProtocol reports whether a mapping has a field such as http or grpc.
func HasProtocol(fields *yaml.Node) bool {
	for pair := range slices.Chunk(fields.Content, 2) {
		if slices.ContainsFunc(protocols, func(p *protocol) bool { return p.name == pair[0].Value }) {
			return true
		}
	}
	return false
}

// protocol returns nil unless the request has exactly one.
func (r *Request) protocol() *protocol {
	fields := r.fields()
	isOther := func(p *protocol) bool { return !slices.Contains(fields, p.name) }
	named := slices.DeleteFunc(slices.Clone(protocols), isOther)
	if len(named) != 1 {
		return nil
	}
	return named[0]
}

// sends reports whether a template of the request uses the field.
func (r *Request) sends(field string) bool {
	all := slices.Concat(slices.Collect(maps.Values(r.Headers)), r.RESP, []string{r.HTTP, r.Send, r.JSON, r.Body})
	return strings.Contains(strings.Join(all, " "), field)
}

// request is a Request that is ready for use.
type request struct {
	*protocol
	render form
	ok     conditions
	value  selector
}

// compiler turns settings into what executes them, and reports their mistakes.
type compiler struct {
	doc     *strictyaml.Document // nil: the settings are known to be right
	parents []any                // where to report a field that is not in the file
	link    *Link
	shared  *map[string]string // the headers of all requests; may be nil
	sample  data               // for trying the templates
	protos  protos.Cache

	protocol *protocol // of the last request, whose conditions may follow
}

func (c *compiler) errorf(field any, hint, format string, args ...any) {
	if c.doc == nil {
		panic("inline: Check has missed a mistake: " + fmt.Sprintf(format, args...))
	}
	c.doc.Errorf(hint, append([]any{field}, c.parents...), format, args...)
}

const requestHint = `write http: "GET /path", resp: [GET, x], grpc: Service/Method, json: '{"get": "x"}', ` +
	`or send: "a line"`

func (c *compiler) request(r *Request) (q request) {
	if c.protocol = r.protocol(); c.protocol == nil {
		c.protocol = &protocol{status: noStatus}
		c.errorf(r, requestHint, "a request needs one of http, resp, grpc, json and send")
		return request{protocol: c.protocol}
	}
	for _, field := range r.fields() {
		if field != c.protocol.name && !slices.Contains(strings.Fields(c.protocol.fields), field) {
			c.errorf(r, "remove it", "a request with %s cannot have %s", c.protocol.name, field)
		}
	}
	return request{c.protocol, c.protocol.compile(c, r), c.conditions(&r.OK), c.selector(&r.Value, false)}
}

// headers are the templates of HTTP's headers, or of gRPC's metadata.
type headers map[string]*text

var headerName = lazy.Regexp(`^[\w.-]+$`)

// headers also returns the content type that they give.
func (c *compiler) headers(r *Request) (all headers, contentType string) {
	all = make(headers)
	for _, given := range []*map[string]string{c.shared, &r.Headers} {
		if given == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(*given)) {
			at, canonical := strictyaml.Entry(given, name), http.CanonicalHeaderKey(name)
			if !headerName().MatchString(name) {
				c.errorf(at, "", "%q is not the name of a header", name)
			}
			if all[canonical] = c.text(at, (*given)[name], inHeader); canonical == "Content-Type" {
				contentType = (*given)[name]
			}
		}
	}
	return all, contentType
}

func (h headers) render(d *data, into http.Header) error {
	for name, t := range h {
		value, err := t.render(d)
		if err != nil {
			return err
		}
		into[name] = []string{value}
	}
	return nil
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
		c.errorf(field, "known: .Key, .Value of a write, .From of a cas, .Kept.NAME after a request with keep, .Node, "+
			".Now, .Member of add, remove and transfer, .Answer of a lookup, base64 and plus", "%v", err)
	}
	return t
}

func (c *compiler) conditions(sources *Conditions) (all conditions) {
	for _, source := range *sources {
		one, err := newCondition(source, c.protocol)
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
