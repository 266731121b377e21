package inline

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"schism/workload"
)

func TestJSON_Answers(t *testing.T) {
	const (
		rpc   = `read: {json: '{"id": 1, "method": "get", "params": [{{.Key}}]}', value: .result, absent: .result == null}`
		plain = `read: {json: '["get", {{.Key}}]', absent: null}`
		put   = `write: {json: '{"id": 1, "method": "put", "params": [{{.Key}}, {{.Value}}]}', ` +
			`ok: .error == null, fail: /no/}`
		closed = "the node closed the connection"
	)
	for _, c := range []struct {
		op                 workload.Op
		text, answer, want string
	}{
		{read, rpc, `{"id":1,"result":3}`, "ok 3"},
		{read, rpc, "\r\n{\n\"id\": \"1\", \"note\": \"}\\\"\", \"result\": 3\n}\r\n", "ok 3"},
		{read, rpc, `{"method":"update","params":[],"id":null}{"id":1,"result":3}`, "ok 3"},
		{read, rpc, `{"id":0,"result":2} {"id":1,"result":3}`, "ok 3"},
		{read, rpc, `{"id":null,"error":{"code":1}}`, "fail " + undescribed + `{"id":null,"error":{"code":1}}`},
		{read, `read: {json: '{"method": {{.Key}}}', value: .v, absent: .v == null}`, `{"method":"x","v":3}`, "ok 3"},
		{read, plain, `"12"`, "ok 12"},
		{read, plain, `null`, "ok null"},
		{read, plain, "12\n", "ok 12"},
		{read, plain, "12EOF", "fail " + closed},
		{read, `read: {json: '[{{.Key}}]', absent: null, more: .beat == true}`, `{"beat":true}"4"`, "ok 4"},
		{write, put, `{"id":1,"error":null}`, "ok 7"},
		{write, put, `{"id":1,"method":"noticed"}EOF`, "info " + closed},
		{write, put, `{"id":1,"error":"no"EOF`, "info " + closed},
		{write, put, `{"id":1,"error":no}`, `info the answer is not JSON: {"id":1,"error":no}`},
		{write, put, `Oh no`, "info the answer is not JSON: Oh no"},
	} {
		client := dial(t, c.text, serveLines(t, func(_ string, conn net.Conn) bool {
			text, ends := strings.CutSuffix(c.answer, "EOF")
			_, err := io.WriteString(conn, text)
			if err == nil && ends { // after Close, a reply of the client would get a reset
				_ = conn.(*net.TCPConn).CloseWrite()
				_, _ = io.Copy(io.Discard, conn)
			}
			return err == nil && !ends
		}))
		for range 2 {
			if got := summary(client.Do(t.Context(), c.op)); got != c.want {
				t.Errorf("%s: got %q, want %q", c.answer, got, c.want)
			}
		}
	}
}

// The server waits for the answers to its own requests.
func TestJSON_CallsOfServer(t *testing.T) {
	address := serveLines(t, func(line string, conn net.Conn) bool {
		next, known := map[string]string{
			`{"id":1,"method":"get","params":["x"]}`: "" +
				`{"id":"e","method":"echo","params":[5]}`,
			`{"error":null,"id":"e","result":[5]}`: "" +
				`{"jsonrpc":"2.0","id":1,"method":"other"}`,
			`{"error":{"code":-32601,"message":"method not found"},"id":1,"jsonrpc":"2.0"}`: `{"id":1,"result":3}`,
		}[line]
		fmt.Fprint(conn, next)
		return known
	})
	expect(t, dial(t, `read: {json: '{"id": 1, "method": "get", "params": [{{.Key}}]}', value: .result, absent: null}`,
		address), read, "ok 3")
}
