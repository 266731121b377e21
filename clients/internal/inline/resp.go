package inline

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Command is a command of RESP, the protocol of Redis: a list of words. In YAML it may be one line.
type Command []string

var commandWord = lazy.Regexp(`(?s)(?:\{\{.*?\}\}|\S)+`)

// DecodeYAML reads a list, or splits a line at the spaces outside of its templates.
func (c *Command) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	before := d.Failures()
	if n.Kind == yaml.SequenceNode {
		d.Value(n, (*[]string)(c))
	} else {
		var line string
		d.Value(n, &line)
		*c = commandWord().FindAllString(line, -1)
		if slices.ContainsFunc(*c, func(word string) bool { return word[0] == '"' || word[0] == '\'' }) {
			d.Fail(n, `write a list of words: [EVAL, "return 1", 0]`, "quotes in a line do not join words")
		}
	}
	if len(*c) == 0 && d.Failures() == before {
		d.Fail(n, `write resp: [GET, "{{.Key}}"]`, "the command is empty")
	}
}

// The statuses of RESP are nil, and the first word of an error with its dash.
const respNil = "nil"

var errorWord = lazy.Regexp(`^-[A-Z][A-Z0-9_]*$`)

func respStatus(word string) func(*answer) bool {
	switch {
	case word == respNil || word == "null":
		return func(a *answer) bool { return a.status == respNil }
	case word == "error":
		return func(a *answer) bool { return a.failed }
	case errorWord().MatchString(word):
		return func(a *answer) bool { return a.status == word }
	}
	return nil
}

// command is a Command with its values. Each word is sent with its length, so no value can become
// two words.
type command []string

func compileRESP(c *compiler, r *Request) form { return c.command(&r.RESP) }

// document matches a word that is JSON, and not a key with a hash tag or the end of a range.
var document = lazy.Regexp(`(?s)^\s*(\{\s*"|\[.*\]\s*$)`)

func (c *compiler) command(source *Command) form {
	var texts []*text
	for _, word := range *source {
		place := inText
		if document().MatchString(word) && strings.Contains(word, "{{") {
			place = inJSON
		}
		texts = append(texts, c.text(source, word, place))
	}
	return func(d *data) (_ message, err error) {
		words := make(command, len(texts))
		for i := 0; i < len(texts) && err == nil; i++ {
			words[i], err = texts[i].render(d)
		}
		return words, err
	}
}

func (q command) String() string {
	shown := slices.Clone(q)
	for i, word := range q {
		if word == "" || strings.ContainsAny(word, " \t\r\n") {
			shown[i] = strconv.Quote(strictyaml.Mask(word))
		}
	}
	return oneLine(strings.Join(shown, " "))
}

func dialRESP(ctx context.Context, address string, l *Link) (connection, error) {
	conn, err := dialStream(ctx, address, l)
	if err != nil {
		return nil, err
	}
	for _, source := range l.hello() {
		var a *answer
		m, err := new(compiler).command(&source)(new(data))
		if err == nil {
			a, err = m.exchange(ctx, conn)
		}
		if err == nil && a.failed {
			err = fmt.Errorf("hello: %s: %v", source[0], a) // the other words may be a password
		}
		if err != nil {
			conn.close()
			return nil, err
		}
	}
	return conn, nil
}

func (q command) exchange(ctx context.Context, c connection) (*answer, error) {
	s, request := c.(*stream), fmt.Appendf(nil, "*%d\r\n", len(q))
	for _, word := range q {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	return s.roundTrip(ctx, request, func() (*answer, error) {
		v, err := readRESP(s.in, 0)
		return respAnswer(v), err
	})
}

// respError is an error that the server answers. Within an array it is {"error": TEXT}.
type respError string

func respAnswer(v any) *answer {
	switch v := v.(type) {
	case nil:
		return &answer{status: respNil, decoded: true, isJSON: true}
	case respError:
		a, words := newAnswer([]byte("-"+v)), strings.Fields("-"+string(v))
		a.status, a.failed = words[0], true
		if len(words) == 3 && (a.status == "-MOVED" || a.status == "-ASK") {
			a.refused = true
			if a.status == "-MOVED" { // the node that ASK names would only send the client back
				a.redirect = words[2]
			}
		}
		return a
	case string:
		return newAnswer([]byte(v))
	}
	return &answer{text: show(v), decoded: true, isJSON: true, root: v}
}

// deepestRESP limits arrays within arrays.
const deepestRESP = 100

// readRESP reads one value of RESP 2 or 3, as decoded JSON or a respError. It drops pushes and
// attributes, which are no answers. The libraries for Redis read RESP 3 only behind their own pools
// and retries.
func readRESP(in *bufio.Reader, depth int) (any, error) {
	for {
		first, err := in.Peek(1)
		if err != nil {
			return nil, err
		}
		if !strings.Contains("+-:,(#_$=!*~%>|", string(first)) || depth > deepestRESP {
			rest, _ := in.Peek(in.Buffered())
			return nil, notRESP(string(rest))
		}
		line, err := in.ReadString('\n')
		if err != nil {
			return nil, err
		}
		v, err := respValue(in, line, depth)
		if err != nil || line[0] != '>' && line[0] != '|' {
			return v, err
		}
	}
}

func notRESP(text string) error { return errors.New("the answer is not RESP: " + oneLine(text)) }

// respValue reads the rest of the value that begins with this line.
func respValue(in *bufio.Reader, line string, depth int) (any, error) {
	kind := line[0]
	text, whole := strings.CutSuffix(line[1:], "\r\n")
	size, err := strconv.Atoi(text)
	switch {
	case !whole:
	case kind == '+':
		return text, nil
	case kind == '-':
		return respError(text), nil
	case kind == '_', size == -1 && (kind == '$' || kind == '*'):
		return nil, nil
	case kind == '#':
		return text == "t", nil
	case kind == ':' || kind == ',' || kind == '(':
		if v, _ := decode(text); v == json.Number(text) {
			return v, nil
		}
		return text, nil // inf or nan
	case err != nil || size < 0:
	case size > mostBytes:
		return nil, errTooLong
	case kind == '$' || kind == '=' || kind == '!':
		return respString(in, kind, size)
	case kind == '%' || kind == '|':
		list, err := respList(in, 2*size, depth)
		return pairs(list), err
	default:
		return respList(in, size, depth)
	}
	return nil, notRESP(line)
}

func respString(in *bufio.Reader, kind byte, size int) (any, error) {
	all := make([]byte, size+2)
	if _, err := io.ReadFull(in, all); err != nil {
		return nil, err
	}
	switch text, whole := strings.CutSuffix(string(all), "\r\n"); {
	case !whole:
		return nil, notRESP(text)
	case kind == '!':
		return respError(text), nil
	case kind == '=':
		return text[min(len("txt:"), size):], nil
	default:
		return text, nil
	}
}

func respList(in *bufio.Reader, size, depth int) ([]any, error) {
	list := []any{}
	for range size {
		v, err := readRESP(in, depth+1)
		if err != nil {
			return nil, err
		}
		if text, ok := v.(respError); ok {
			v = map[string]any{"error": string(text)}
		}
		list = append(list, v)
	}
	return list, nil
}

// pairs returns a list in which keys and values take turns as an object.
func pairs(list []any) map[string]any {
	object := make(map[string]any)
	for i := 1; i < len(list); i += 2 {
		object[show(list[i-1])] = list[i]
	}
	return object
}
