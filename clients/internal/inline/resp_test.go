package inline

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"schism/history"
	"schism/workload"
)

// serve calls handle for each connection.
func serve(t testing.TB, l net.Listener, handle func(net.Conn)) string {
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
	return l.Addr().String()
}

func listen(t testing.TB) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// answerRESP returns a handler that answers each command, and ends after an answer with "EOF".
func answerRESP(answer func(words []string) string) func(net.Conn) {
	return func(conn net.Conn) {
		for in := bufio.NewReader(conn); ; {
			v, err := readRESP(in, 0)
			list, _ := v.([]any)
			if err != nil {
				return
			}
			var words []string
			for _, word := range list {
				words = append(words, word.(string))
			}
			text, ends := strings.CutSuffix(answer(words), "EOF")
			if _, err := io.WriteString(conn, strings.ReplaceAll(text, "|", "\r\n")); err != nil || ends {
				return
			}
		}
	}
}

func serveRESP(t testing.TB, answer func(words []string) string) string {
	return serve(t, listen(t), answerRESP(answer))
}

func TestRESP_Answers(t *testing.T) {
	const closed = "the node closed the connection"
	for _, c := range []struct {
		op                   workload.Op
		fields, answer, want string
	}{
		{read, ``, "$2|12|", "ok 12"},
		{read, ``, ":12|", "ok 12"},
		{read, ``, ",12|", "ok 12"},
		{read, ``, "=6|txt:12|", "ok 12"},
		{read, ``, "$-1|", "ok null"},
		{read, ``, "_|", "ok null"},
		{read, ``, ">2|+invalidate|+x|:5|", "ok 5"},
		{read, ``, "$3|nil|", "fail " + undescribed + "nil"},
		{read, `absent: null`, "$4|null|", "fail " + undescribed + "null"},
		{read, ``, "-ERR 12|", "fail " + undescribed + "-ERR 12"},
		{read, `value: '/\d+/'`, "-LOADING 12|", "fail " + undescribed + "-LOADING 12"},
		{read, `absent: error and /no key/`, "!10|ERR no key|", "ok null"},
		{read, `value: .v`, "%2|+v|:3|+w|#t|", "ok 3"},
		{read, `value: ".[1]", absent: ".[1] == null"`, "*2|:1|$-1|", "ok null"},
		{list, ``, "*2|$1|1|:2|", "ok [1,2]"},
		{list, ``, "~1|:2|", "ok [2]"},
		{list, ``, "*0|", "ok null"},
		{list, ``, "*3|:1|:2|EOF", "fail " + closed},
		{list, ``, "*2|:1|-ERR|", "fail " + undescribed + `[1,{"error":"ERR"}]`},
		{write, `ok: OK`, "+OK|", "ok 7"},
		{write, `ok: OK`, "+OKEOF", "info " + closed},
		{write, `ok: OK`, "$2|OKEOF", "info " + closed},
		{write, `ok: OK`, "$2|OKAY|", "info the answer is not RESP: OKAY"},
		{write, `ok: OK`, "$99999999999|", "info " + errTooLong.Error()},
		{write, `ok: OK`, "HTTP/1.1 400", "info the answer is not RESP: HTTP/1.1 400"},
		{write, `ok: OK`, strings.Repeat("*1|", 102), "info the answer is not RESP: *1\\r\\n"},
		{write, `ok: /OK/`, "-BROKEN|", "info " + undescribed + "-BROKEN"},
		{write, `ok: OK, fail: -READONLY`, "-READONLY replica|", "fail refused: -READONLY replica"},
		{write, `ok: OK, fail: -READONLY`, "$9|-READONLY|", "info " + undescribed + "-READONLY"},
		{write, `ok: OK, fail: -READONLY`, "-READONLY EOF", "info " + closed},
		{write, `ok: OK, fail: error`, "-TIMEOUT not committed|", "info " + undescribed + "-TIMEOUT not committed"},
		{write, `ok: OK`, "-MOVED 1 10.0.0.2:7000|", "fail refused: -MOVED 1 10.0.0.2:7000"},
		{cas, `ok: 1, mismatch: [0, nil]`, ":1|", "ok [7,8]"},
		{cas, `ok: 1, mismatch: [0, nil]`, "*-1|", "fail mismatch"},
	} {
		address := serveRESP(t, func([]string) string { return c.answer })
		words := map[string]string{history.Write: "{{.Value}}", history.CAS: "{{.From}} {{.Value}}"}[c.op.F]
		client := dial(t, fmt.Sprintf(`%s: {resp: "DO {{.Key}} %s", %s}`, c.op.F, words, c.fields), address)
		if got := summary(client.Do(t.Context(), c.op)); got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.answer, c.fields, got, c.want)
		}
	}
}

func TestRESP_Words(t *testing.T) {
	seen := make(chan []string, 1)
	address := serveRESP(t, func(words []string) string { seen <- words; return "+OK|" })
	op := workload.Op{F: history.Write, Key: "a b\r\nDEL \"c", Value: history.Int(7)}
	for command, want := range map[string]string{
		`"SET {a}{{ .Key }} {{.Value}}"`:                 `["SET" "{a}a b\r\nDEL \"c" "7"]`,
		`[SET, 1, '{"k": "{{.Key}}", "v": {{.Value}}}']`: `["SET" "1" "{\"k\": \"a b\\r\\nDEL \\\"c\", \"v\": 7}"]`,
	} {
		expect(t, dial(t, "write: {ok: OK, resp: "+command+"}", address), op, "ok 7")
		if got := fmt.Sprintf("%q", <-seen); got != want {
			t.Errorf("sent %s, want %s", got, want)
		}
	}
}

func TestRESP_HelloAndMoved(t *testing.T) {
	t.Setenv("PASSWORD", "sesame")
	var hellos atomic.Int32
	greeted := func(answer string) string {
		return serveRESP(t, func(words []string) string {
			if words[0] != "AUTH" {
				return answer
			} else if hellos.Add(1); words[1] != "sesame" {
				return "-WRONGPASS|"
			}
			return "+OK|"
		})
	}
	follower, leader := greeted("-MOVED 3 10.0.0.2:7000|"), greeted("+OK|")
	const text = `{write: {resp: "SET {{.Key}} {{.Value}}", ok: OK}, follow: true, hello: `
	c := dial(t, text+`["AUTH ${PASSWORD}"]}`, follower, leader)
	expect(t, c, write, "ok n2 7")
	expect(t, c, write, "ok n2 7")
	if n := hellos.Load(); n != 2 {
		t.Errorf("%d greetings for two connections", n)
	}
	expect(t, dial(t, text+`[[AUTH, other]]}`, follower, leader), write, "fail not sent: hello: AUTH: -WRONGPASS")
}

func TestRESP_State(t *testing.T) {
	for _, answer := range []string{"*4|+x|+1|+y|+2|", "%2|+x|+1|+y|:2|"} {
		n := first(serveRESP(t, func([]string) string { return answer }))
		state, err := questions(t, "state: {resp: HGETALL all}").State.Ask(t.Context(), n)
		if got := outcome(history.Encode(state), err); got != `{"x":1,"y":2}.` {
			t.Errorf("%s: got %s", answer, got)
		}
	}
}

// No answer may make the reader panic, and no part of one may count as a whole one.
func FuzzRESP(f *testing.F) {
	f.Add("*2\r\n$1\r\na\r\n%1\r\n+k\r\n=5\r\ntxt:v\r\n")
	f.Add("|1\r\n+a\r\n_\r\n-\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		source := strings.NewReader(text)
		in := bufio.NewReader(source)
		v, err := readRESP(in, 0)
		if respAnswer(v); err != nil {
			return
		}
		cut := text[:len(text)-source.Len()-in.Buffered()-1]
		if _, err := readRESP(bufio.NewReader(strings.NewReader(cut)), 0); err == nil {
			t.Errorf("%q is read without its last byte", text)
		}
	})
}
