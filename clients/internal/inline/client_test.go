package inline

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/reasons"
	"schism/workload"
)

// nodes is a cluster that schism reaches at these addresses. Its nodes see each other at
// 10.0.0.N:7000.
type nodes struct {
	cluster.Cluster
	addresses []string
}

func (c nodes) Nodes() []string { return cluster.Names(len(c.addresses)) }

func (c nodes) Address(node, _ string) string { return c.addresses[node[1]-'1'] }

func (nodes) State(context.Context, string) (cluster.State, error) { return cluster.Running, nil }

func (c nodes) View(node string) (cluster.View, error) {
	v := cluster.View{Node: node, Nodes: c.Nodes(), Dial: make(map[string]map[string]string)}
	for _, name := range v.Nodes {
		v.Dial[name] = map[string]string{cluster.ClientPort: "10.0.0." + name[1:] + ":7000"}
	}
	v.Listen = v.Dial[node]
	return v, nil
}

func first(addresses ...string) cluster.Node {
	return cluster.Node{Name: "n1", Cluster: nodes{addresses: addresses}}
}

func describe(text string) (*Driver, error) {
	d := new(Driver)
	doc := strictyaml.Decode("client.yaml", []byte(text), d)
	if doc.Err() == nil {
		d.CheckFor(nil, 3, doc)
	}
	return d, doc.Err()
}

func dial(t testing.TB, text string, addresses ...string) workload.Client {
	t.Helper()
	d, err := describe(text)
	if err != nil {
		t.Fatal(err)
	}
	c := d.Dial(first(addresses...))
	t.Cleanup(c.Close)
	return c
}

func serveHTTP(t testing.TB, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// serveLines calls handle for each line. The connection ends if it returns false.
func serveLines(t *testing.T, handle func(line string, conn net.Conn) bool) string {
	return serve(t, listen(t), func(conn net.Conn) {
		for lines := bufio.NewScanner(conn); lines.Scan() && handle(lines.Text(), conn); {
		}
	})
}

var (
	read  = workload.Op{F: history.Read, Key: "x"}
	list  = workload.Op{F: history.Read, Key: "x", Model: history.ModelAppend}
	write = workload.Op{F: history.Write, Key: "x", Value: history.Int(7)}
	cas   = workload.Op{F: history.CAS, Key: "x", Value: history.Pair(history.Int(7), history.Int(8))}
)

func summary(a workload.Answer) string {
	return strings.Join(strings.Fields(fmt.Sprintf("%s %s %s %s", a.Kind, a.Node, string(a.Value), a.Error)), " ")
}

func expect(t *testing.T, c workload.Client, op workload.Op, want string) {
	t.Helper()
	if got := summary(c.Do(t.Context(), op)); got != want {
		t.Errorf("%s: got %q, want %q", op.F, got, want)
	}
}

const undescribed = "unexpected answer: "

func TestClient_Answers(t *testing.T) {
	const etcd = `value: ".kvs[0].value | base64", absent: .kvs == null`
	for _, c := range []struct {
		op     workload.Op
		fields string
		status int
		body   string
		want   string
	}{
		{read, `absent: 404`, 200, "12\r\n", "ok 12"},
		{read, `absent: 404`, 200, `"12"`, "ok 12"},
		{read, `absent: 404`, 200, `"12___"`, "ok 12"},
		{read, `absent: 404`, 200, `12.0`, "ok 12"},
		{read, `absent: 404`, 404, `{"error":"no key"}`, "ok null"},
		{read, `absent: 404`, 200, "", "fail " + undescribed + "200"},
		{read, `absent: 404`, 200, "busy", "fail " + undescribed + "200 busy"},
		{read, `absent: 404`, 500, "12", "fail " + undescribed + "500 12"},
		{read, `absent: ""`, 200, "", "ok null"},
		{read, `absent: ""`, 503, "", "fail " + undescribed + "503"},
		{read, `absent: null`, 200, "null", "ok null"},
		{read, `absent: 5xx and /no key/`, 500, "there is no key x", "ok null"},
		{read, `absent: 5xx and /no key/`, 500, "no leader", "fail " + undescribed + "500 no leader"},
		{read, `absent: '.error == "not found"'`, 200, `{"error":"not found"}`, "ok null"},
		{read, etcd, 200, `{"kvs":[{"value":"MTI="}]}`, "ok 12"},
		{read, etcd, 200, `{"header":{}}`, "ok null"},
		{read, etcd, 200, `{"error":"timeout"}`, "fail " + undescribed + `200 {"error":"timeout"}`},
		{read, etcd, 200, `{"kvs":`, "fail " + undescribed + `200 {"kvs":`},
		{read, etcd, 503, `{}`, "fail " + undescribed + "503 {}"},
		{read, `absent: 404, value: '."a b"[-1] | .v'`, 200, `{"a b":["", "{\"v\":9007199254740993}"]}`,
			"ok 9007199254740993"},
		{read, `absent: 404, value: '/=(\d+)/'`, 200, "x=3 y=4", "ok 3"},
		{read, `absent: 404, value: '/\d+/'`, 200, "Error 42", "fail " + undescribed + "200 Error 42"},
		{read, `absent: 404, value: header x-value`, 200, "", "ok 5"},
		{list, `absent: 404`, 200, `[1, "2"]`, "ok [1,2]"},
		{list, `absent: 404`, 200, `[]`, "ok null"},
		{list, `absent: 404`, 200, `1,2,`, "ok [1,2]"},
		{list, `absent: 404`, 200, `1`, "ok [1]"},
		{list, `absent: 404`, 200, ``, "fail " + undescribed + "200"},
		{list, `absent: 404`, 200, `1,a`, "fail " + undescribed + "200 1,a"},
		{list, `absent: 404, value: ".[].v | base64"`, 200, `[{"v":"MQ=="},{"v":"Mg=="}]`, "ok [1,2]"},
		{list, `absent: 404, value: '/v=(\d)/'`, 200, "v=1\nv=2", "ok [1,2]"},
		{list, `absent: 404, value: '/ALL (.*)/'`, 200, "ALL 1 2", "ok [1,2]"},
		{write, `ok: [201, 204]`, 204, "", "ok 7"},
		{write, `ok: 204`, 200, "", "info " + undescribed + "200"},
		{write, `ok: OK`, 200, "NOT OK", "info " + undescribed + "200 NOT OK"},
		{write, `ok: 200`, 200, "Error: timeout", "info " + undescribed + "200 Error: timeout"},
		{write, `ok: 200`, 200, `{"error":""}`, "ok 7"},
		{write, `ok: 200, fail: /not the leader/`, 200, "n1 is not the leader", "fail refused: 200 n1 is not the leader"},
		{write, `ok: 200, fail: 5xx`, 503, "no leader", "fail refused: 503 no leader"},
		{write, `ok: 200, fail: 5xx`, 503, "Timed out", "info " + undescribed + "503 Timed out"},
		{write, `ok: 200, fail: 5xx`, 504, "", "info " + undescribed + "504"},
		{write, `ok: 200, fail: /enqueue timeout/`, 503, "enqueue timeout", "fail refused: 503 enqueue timeout"},
		{write, `ok: 200`, 307, "", "info " + undescribed + "307"},
		{cas, `ok: .done == true, mismatch: .done == null`, 200, `{"done":true}`, "ok [7,8]"},
		{cas, `ok: .done == true, mismatch: .done == null`, 200, `{}`, "fail mismatch"},
		{cas, `ok: .done == true, mismatch: .done == null`, 503, `{}`, "info " + undescribed + "503 {}"},
		{cas, `ok: .done == true, mismatch: .done != true`, 200, `{}`, "info " + undescribed + "200 {}"},
	} {
		t.Run(c.fields, func(t *testing.T) {
			address := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("X-Value", "5")
				w.WriteHeader(c.status)
				fmt.Fprint(w, c.body)
			})
			path := map[string]string{history.Write: "/{{.Value}}", history.CAS: "/{{.From}}/{{.Value}}"}[c.op.F]
			expect(t, dial(t, fmt.Sprintf(`%s: {http: "/{{.Key}}%s", %s}`, c.op.F, path, c.fields), address), c.op, c.want)
		})
	}
}

// The transcript says why a condition with the very text of an error does not hold.
func TestClient_NearMiss(t *testing.T) {
	address := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no such key", 400) })
	for absent, want := range map[string]string{
		"/no such/":         "  /no such/ holds for an error only with its status: 400 and /no such/\n",
		"400 and /no such/": "",
		"/missing/":         "",
	} {
		var transcript strings.Builder
		c := dial(t, `read: {http: "/{{.Key}}", absent: `+absent+"}", address)
		c.(*client).Transcribe(&transcript)
		c.Do(t.Context(), read)
		if _, got, _ := strings.Cut(transcript.String(), "400 no such key\n"); got != want {
			t.Errorf("absent: %s: the transcript is\n%s", absent, &transcript)
		}
	}
}

func TestClient_Escapes(t *testing.T) {
	t.Setenv("TOKEN", "{{secret")
	op := workload.Op{F: history.Write, Key: `a/b c"&`, Value: history.Int(7)}
	for fields, want := range map[string]string{
		`http: "put /{{.Key}}?k={{.Key}}&v={{.Value}}"`:           `PUT /a%2Fb%20c%22&?k=a%2Fb+c%22%26&v=7`,
		`http: /, body: "k={{.Key}}&v={{.Value}}"`:                `POST / x-www-form-urlencoded k=a%2Fb+c%22%26&v=7`,
		`http: /, body: "{{.Value}} {{.Key}} ${TOKEN}"`:           `POST / text/plain 7 a/b c"& {{secret`,
		`http: /, body: '[{{.Key}}, "\"{{.Key}}", {{.Value}}]'`:   `POST / json ["a/b c\"\u0026", "\"a/b c\"\u0026", 7]`,
		`http: "/{{base64 .Key}}", body: '"{{base64 .Value}}"'`:   `POST /YS9iIGMiJg== json "Nw=="`,
		`http: "/{{.Value}}", headers: {x-key: "is {{.Key}}"}`:    `GET /7 is a/b c"&`,
		`http: "/{{.Value}}{{if .Key}}/{{.Key}}{{else}}-{{end}}"`: `GET /7/a%2Fb%20c%22&`,
	} {
		seen := make(chan string, 1)
		address := serveHTTP(t, func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			kind := strings.TrimPrefix(r.Header.Get("Content-Type"), "application/")
			seen <- strings.TrimSpace(fmt.Sprintf("%s %s %s %s", r.Method, r.RequestURI, kind+r.Header.Get("X-Key"), body))
		})
		if a := dial(t, "write: {ok: 200, "+fields+"}", address).Do(t.Context(), op); a.Kind != history.OK {
			t.Errorf("%s: %s", fields, summary(a))
		} else if got := <-seen; got != want {
			t.Errorf("%s: sent %s, want %s", fields, got, want)
		}
	}
	c := dial(t, `write: {send: "PUT {{.Key}} {{.Value}}", ok: OK}`, "127.0.0.1:1")
	expect(t, c, op, `fail not sent: "a/b c\"&" needs double quotes around it in a line`)
	padded := write
	padded.Size = 5
	c = dial(t, `write: {send: "PUT {{.Key}} {{.Value}}", ok: OK}`, serveLines(t, func(line string, conn net.Conn) bool {
		_, err := io.WriteString(conn, "OK\n")
		if line != "PUT x 7__" {
			t.Errorf("a padded value is sent as %q", line)
		}
		return err == nil
	}))
	expect(t, c, padded, "ok 7")
}

func TestClient_CASWithoutValue(t *testing.T) {
	address := serveLines(t, func(line string, conn net.Conn) bool { fmt.Fprintln(conn, line); return true })
	op := workload.Op{F: history.CAS, Key: "x", Value: history.Pair(nil, history.Int(8))}
	const line = `cas: {send: "CAS {{.Key}} {{.From}} {{.Value}}", ok: /CAS/, mismatch: NO}`
	expect(t, dial(t, line, address), op, "fail not sent: "+reasons.NoCreate)
	expect(t, dial(t, line+"\n"+`create: {send: "NEW {{.Key}} {{.Value}}", ok: NO, mismatch: NEW x 8}`, address),
		op, "fail mismatch")
	expect(t, dial(t, `cas: {send: "[{{.Key}},{{.From}},{{.Value}}]", ok: '["x",null,8]', mismatch: NO}`, address),
		op, "ok [null,8]")
}

// http.Transport would send the second request twice, because it is a GET over a connection that
// was used before.
func TestClient_OneAttempt(t *testing.T) {
	var requests atomic.Int32
	address := serveHTTP(t, func(http.ResponseWriter, *http.Request) {
		if requests.Add(1) == 2 {
			panic(http.ErrAbortHandler)
		}
	})
	c := dial(t, `write: {http: "GET /set/{{.Key}}/{{.Value}}", ok: 200}`, address)
	expect(t, c, write, "ok 7")
	expect(t, c, write, "info the node closed the connection")
	expect(t, c, write, "ok 7")
	if n := requests.Load(); n != 3 {
		t.Errorf("%d requests for 3 operations", n)
	}
}

func TestClient_CutAnswers(t *testing.T) {
	const cut = "200 without a body and without Content-Length"
	for reply, want := range map[string]string{
		"HTTP/1.0 200 OK\r\n\r\n12":                      "ok 12",
		"HTTP/1.0 200 OK\r\n\r\n":                        "fail " + undescribed + cut,
		"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n12": "fail the node closed the connection",
	} {
		address := serveLines(t, func(line string, conn net.Conn) bool {
			if line == "" {
				fmt.Fprint(conn, reply)
			}
			return line != ""
		})
		expect(t, dial(t, `read: {http: "/{{.Key}}", absent: ""}`, address), read, want)
	}
	address := serveLines(t, func(_ string, conn net.Conn) bool { fmt.Fprint(conn, "12"); return false })
	expect(t, dial(t, `read: {send: "{{.Key}}", absent: ""}`, address), read, "fail the answer has no end: 12")
}

// An answer without a length looks whole although the end of its node has cut it.
func TestClient_CutByKill(t *testing.T) {
	cut := "fail " + errCut.Error()
	for _, c := range []struct{ body, then, want string }{
		{"1\n2\n", "lives", "ok [1,2]"},
		{"1\n2\n", "refuses", cut},
		{"1\n2\n", "resets", cut}, // as a relay does
		{"12", "refuses", cut},
		{"[1]\n", "refuses", cut},
		{"[1,2]", "refuses", "ok [1,2]"},
	} {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		go func() {
			for conn, err := l.AcceptTCP(); err == nil; conn, err = l.AcceptTCP() {
				if _, err := http.ReadRequest(bufio.NewReader(conn)); err == nil {
					fmt.Fprint(conn, "HTTP/1.0 200 OK\r\n\r\n", c.body)
				} else if c.then == "resets" {
					conn.SetLinger(0)
				}
				if c.then == "refuses" {
					l.Close()
				}
				conn.Close()
			}
		}()
		expect(t, dial(t, `read: {http: "/{{.Key}}", absent: 404}`, l.Addr().String()), list, c.want)
	}
}

func TestClient_LateLine(t *testing.T) {
	ctx, timeOut := context.WithCancel(t.Context())
	var requests atomic.Int32
	address := serveLines(t, func(_ string, conn net.Conn) bool {
		if n := requests.Add(1); n == 1 {
			timeOut()
			_, _ = conn.Read(make([]byte, 1)) // it returns with the next request, or the end
			fmt.Fprintln(conn, 1)
		} else {
			fmt.Fprintf(conn, "$1\r\n%d\r\n99\r\n", n) // one line too many
		}
		return true
	})
	c := dial(t, `read: {send: "GET {{.Key}}", more: /^\$\d/, value: /^\d+$/, absent: $-1}`, address)
	if a := c.Do(ctx, read); a.Kind != history.Fail {
		t.Errorf("got %s without an answer", summary(a))
	}
	expect(t, c, read, "ok 2")
	expect(t, c, read, "ok 3")
}

func TestClient_IdleConnectionClosed(t *testing.T) {
	address := serveLines(t, func(_ string, conn net.Conn) bool { fmt.Fprintln(conn, "OK"); return false })
	const text = `write: {send: "{{.Key}} {{.Value}}", ok: OK}`
	c := dial(t, text, address)
	expect(t, c, write, "ok 7")
	kept := c.(*client).connections[route{"n1", protocols[1]}]
	for end := time.Now().Add(time.Minute); kept.isQuiet(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the client does not notice the end of its connection")
		}
	}
	expect(t, c, write, "ok 7")
	for c, i := dial(t, text+"\nreconnect: true", address), 0; i < 20; i++ {
		expect(t, c, write, "ok 7")
	}
}

func TestClient_Follow(t *testing.T) {
	leader := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method != http.MethodPut || r.URL.Path != "/x" || string(body) != "7" {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	stranger := serveHTTP(t, func(http.ResponseWriter, *http.Request) { t.Error("a request left the cluster") })
	const noNode = " (not followed: it names no node of the cluster)"
	for _, c := range []struct {
		follow   string
		status   int
		to, want string
	}{
		{"true", 307, "http://10.0.0.2:7000/x", "ok n2 7"},
		{"true", 302, "http://" + leader, "ok n2 7"},
		{"true", 301, "10.0.0.2:7000", "ok n2 7"},
		{"true", 308, "http://n2.store.svc:7000/x", "ok n2 7"},
		{"true", 307, "http://10.0.0.2:7000/y", "info n2 " + undescribed + "400"},
		{"true", 307, "http://" + stranger, "fail refused: 307 to http://" + stranger + noNode},
		{"true", 307, "/x", "fail refused: 307 to /x"},
		{"true", 303, "http://n2/x", "info " + undescribed + "303 to http://n2/x"},
		{"false", 307, "http://n2/x", "info " + undescribed + "307 to http://n2/x"},
		{".leader", 421, "n2", "ok n2 7"},
		{".leader", 421, "node-n2", "ok n2 7"},
		{".leader", 421, "", `fail refused: 421 {"leader":""}`},
		{".leader", 504, "n2", "info " + undescribed + `504 {"leader":"n2"}`},
	} {
		follower := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", c.to)
			w.WriteHeader(c.status)
			fmt.Fprintf(w, `{"leader":%q}`, c.to)
		})
		const text = `{write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: 200}, fail: 421, id: "node-{{.Node}}", follow: `
		expect(t, dial(t, text+c.follow+"}", follower, leader), write, c.want)
	}
}

func TestDriver_Mistakes(t *testing.T) {
	for text, want := range map[string]string{
		`read: {absent: 404}`: "needs one of http, resp, grpc, json and send",
		`read: {http: "GET http://db/{{.Key}}", absent: 404}`: "is not a method and a path",
		`read: {http: "/{{.Key}}"}`: "" +
			"read does not say which answer means that there is no",
		`read: {http: "/{{.key}}", absent: 404}`:                                "there is no .key",
		`read: {http: "/x", absent: 404}`:                                       "does not send .Key",
		`read: {http: "/{{.Key}}/{{.Value}}", absent: 404}`:                     "no way to say that there is no value",
		`read: {http: "/{{.Key}}", absent: ^NONE}`:                              `"^NONE" is not a condition`,
		`read: {http: "/{{.Key}}", absent: /(/}`:                                "missing closing )",
		`read: {http: "/{{.Key}}", absent: 404, value: val}`:                    `"val" does not select`,
		`write: {http: "/{{.Key}}/{{.Value}}"}`:                                 "which answer means success",
		`write: {http: "/{{.Key}}", ok: 200}`:                                   "does not send .Value",
		`write: {http: "/{{.Key}}", body: '{"v": {{.Value}}', ok: 200}`:         `this is not JSON: {"v": 2`,
		`cas: {http: "/{{.Key}}/{{.From}}/{{.Value}}", ok: 200}`:                "which answer means another value",
		`{read: {send: "{{.Key}}", absent: NONE}, follow: /LEADER (.)/}`:        "follow only applies to refusals",
		`read: {resp: "GET {{.Key}}", http: /}`:                                 "needs one of",
		`read: {resp: "GET {{.Key}}", body: x}`:                                 "a request with resp cannot have body",
		`read: {resp: 'EVAL "return 1" {{.Key}}'}`:                              "quotes in a line do not join words",
		`read: {json: '{"get": {{.Key}}', absent: null}`:                        "this is not JSON",
		`read: {grpc: Get, body: '{"k": {{.Key}}}', absent: NotFound, take: 0}`: "cannot take 0 messages",
		`{read: {send: "{{.Key}}", absent: NONE}, hello: [PING]}`:               "hello is for requests with resp",
		`{read: {resp: "GET {{.Key}}"}, tls: {ca: /none/ca.pem}}`:               "no such file",
		`read: []`: "1 to 20 requests",
		`read: {resp: "GET {{.Key}}", keep: {v: .}}`: "this is the last",
		`read: [{resp: "GET {{.Key}}", keep: {v: .}}, {resp: "GET {{.Kept.w}}"}]`: "" +
			"no earlier request keeps w",
		`cas: [{resp: "GET {{.Key}}", keep: {v: .}}, {resp: "SET {{.Value}}", ok: OK, mismatch: nil}]`: "does not send .From",
		`add: [{resp: "GET {{.Key}}", value: .}, {resp: SET, ok: OK}]`: "" +
			"does not use the value",
	} {
		if _, err := describe(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestClient_Reusable(t *testing.T) {
	var requests atomic.Int32
	web := dial(t, `{read: {http: "GET /{{.Key}}", absent: 404}, write: {http: "PUT /{{.Key}}/{{.Value}}", ok: 200}}`,
		serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) > 1 {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(http.StatusServiceUnavailable)
		}))
	lines := dial(t, `{read: {send: "GET {{.Key}}", absent: NONE}, write: {send: "SET {{.Key}} {{.Value}}", ok: OK}}`,
		serveLines(t, func(_ string, conn net.Conn) bool {
			_, err := io.WriteString(conn, "BUSY\n")
			return err == nil
		}))
	for i, c := range []workload.Client{web, web, lines} { // a whole answer, none, and one on a connection with a state
		if a := c.Do(t.Context(), write); a.Kind != history.Info || c.(*client).Reusable() != (i == 0) {
			t.Errorf("answer %d is %s; reusable: %v", i, summary(a), c.(*client).Reusable())
		}
	}
}
