package inline

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
)

// jsonRequest is a value of JSON over TCP. Its answer is the next value that is no call of the
// server and no answer to another request, as JSON-RPC has them.
type jsonRequest struct {
	text []byte
	more conditions // other values that are not the answer
}

func compileJSON(c *compiler, r *Request) form {
	t, more := c.text(&r.JSON, r.JSON, inJSON), c.conditions(&r.More)
	return func(d *data) (message, error) {
		var line bytes.Buffer
		text, err := t.render(d)
		if err == nil {
			err = json.Compact(&line, []byte(text))
		}
		return jsonRequest{line.Bytes(), more}, err
	}
}

func (q jsonRequest) String() string { return oneLine(string(q.text)) }

func (q jsonRequest) exchange(ctx context.Context, c connection) (*answer, error) {
	s := c.(*stream)
	var own struct{ Method, ID json.RawMessage }
	_ = json.Unmarshal(q.text, &own) // any other value has neither
	id, _ := decode(string(own.ID))
	// Outside of JSON-RPC, an answer may repeat the method of its request.
	calls := own.Method == nil || id != nil
	return s.roundTrip(ctx, append(q.text, '\n'), func() (*answer, error) {
		for {
			text, err := readJSON(s.in)
			if err != nil {
				return nil, err
			}
			a := newAnswer(text)
			root, ok := a.json()
			object, _ := root.(map[string]any)
			switch {
			case !ok:
				return nil, notJSON(text)
			case calls && object["method"] != nil && object["result"] == nil && object["error"] == nil:
				if err := answerCall(s, object); err != nil {
					return nil, err
				}
			case own.Method != nil && id != nil && object["id"] != nil && show(object["id"]) != show(id):
			case !q.more.match(a):
				return a, nil
			}
		}
	})
}

// answerCall answers a request of the server. Servers close a connection on which their test of
// liveness gets no answer, although a request still waits there.
func answerCall(s *stream, call map[string]any) error {
	if call["id"] == nil { // a notification
		return nil
	}
	reply := map[string]any{"id": call["id"], "result": nil, "error": nil}
	if version := call["jsonrpc"]; version != nil { // from 2.0 on, an answer has only one of them
		reply = map[string]any{"id": call["id"], "jsonrpc": version}
	}
	if slices.Contains([]string{"echo", "ping"}, show(call["method"])) {
		reply["result"] = call["params"]
	} else {
		reply["error"] = map[string]any{"code": -32601, "message": "method not found"}
	}
	return json.NewEncoder(s.conn).Encode(reply)
}

func notJSON(text []byte) error {
	return errors.New("the answer is not JSON: " + oneLine(string(text)))
}

const space = " \t\r\n"

// readJSON returns the next value as soon as it is complete. json.Decoder waits for one more byte
// after a string, and takes half a number before the end of a connection for a whole one.
func readJSON(in *bufio.Reader) (text []byte, err error) {
	depth, quoted, escaped := 0, false, false
	for done := false; !done; {
		b, err := in.ReadByte()
		if err != nil {
			return nil, err
		}
		blank := strings.IndexByte(space, b) >= 0
		if blank && text == nil {
			continue
		}
		switch text = append(text, b); {
		case escaped:
			escaped = false
		case quoted:
			escaped, quoted = b == '\\', b != '"'
			done = !quoted && depth == 0
		case b == '"':
			quoted = true
		case b == '{' || b == '[':
			depth++
		case b == '}' || b == ']':
			depth--
			done = depth <= 0
		case depth > 0:
		case len(text) == 1 && !strings.ContainsRune("-0123456789tfn", rune(b)):
			rest, _ := in.Peek(in.Buffered())
			return nil, notJSON(append(text, rest...))
		default:
			done = blank || string(text) == "true" || string(text) == "false" || string(text) == "null"
		}
	}
	rest, _ := in.Peek(in.Buffered())
	_, err = in.Discard(len(rest) - len(bytes.TrimLeft(rest, space)))
	return text, err
}
