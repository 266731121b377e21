package etcd

import (
	"context"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

// The operations that the tests ask for.
var (
	read     = workload.Op{F: history.Read, Key: "x"}
	readList = workload.Op{F: history.Read, Key: "x", Model: history.ModelAppend}
	write    = workload.Op{F: history.Write, Key: "x", Value: history.Int(5)}
	push     = workload.Op{F: history.Append, Key: "x", Value: history.Int(5)}
	cas      = workload.Op{F: history.CAS, Key: "x", Value: history.Pair(history.Int(1), history.Int(2))}
	casNil   = workload.Op{F: history.CAS, Key: "x", Value: history.Pair(nil, history.Int(2))}
	acquire  = workload.Op{F: history.Acquire, Key: "x", Value: history.Int(7)}
	release  = workload.Op{F: history.Release, Key: "x", Value: history.Int(7)}
	txn      = workload.Op{F: history.Txn, Value: history.Value(`[["r","x",null],["w","y",6]]`)}
	look     = workload.Op{F: history.Txn, Value: history.Value(`[["r","x",null]]`)}
)

// encoded replaces each <text> by its base64, as etcd has keys and values in JSON.
func encoded(s string) string {
	return regexp.MustCompile(`<[^>]*>`).ReplaceAllStringFunc(s, func(word string) string {
		return base64.StdEncoding.EncodeToString([]byte(word[1 : len(word)-1]))
	})
}

func reply(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, encoded(body))
	}
}

// ask sends one operation to a member that answers like this, and wants it asked once.
func ask(t *testing.T, op workload.Op, member http.HandlerFunc) workload.Answer {
	t.Helper()
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		member(w, r)
	}))
	defer server.Close()
	client := New().Dial(clustertest.Server(strings.TrimPrefix(server.URL, "http://")))
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	a := client.Do(ctx, op)
	if n := asked.Load(); n != 1 {
		t.Errorf("the member was asked %d times", n)
	}
	return a
}

// TestClient_Answers has answers of etcd 3.4 with their headers shortened.
func TestClient_Answers(t *testing.T) {
	const (
		header = `{"header":{"revision":"3"}`
		done   = header + `,"succeeded":true,"responses":`
		wrote  = done + `[{"response_put":{"header":{"revision":"3"}}}]}`
		none   = `{"response_range":{"header":{"revision":"3"}}}`
		nine   = `{"response_range":{"kvs":[{"key":"<x>","create_revision":"2","value":"<9>"}],"count":"1"}}`
		lists  = `{"response_range":{"kvs":[{"key":"<x/8>","value":"<8>"},{"key":"<x/3>","value":"<3>"}],"count":"2"}}`
	)
	for name, c := range map[string]struct {
		op     workload.Op
		answer string
		kind   history.Kind
		value  string // or what a comparison found
	}{
		"read":                {read, done + `[` + nine + `]}`, history.OK, "9"},
		"read of nothing":     {read, done + `[` + none + `]}`, history.OK, "null"},
		"read of a list":      {readList, done + `[` + lists + `]}`, history.OK, "[8,3]"},
		"read of no list":     {readList, done + `[` + none + `]}`, history.OK, "null"},
		"write":               {write, wrote, history.OK, "5"},
		"append":              {push, wrote, history.OK, "5"},
		"cas":                 {cas, wrote, history.OK, "[1,2]"},
		"cas, other value":    {cas, header + `,"responses":[` + nine + `]}`, history.Fail, "9"},
		"cas of nothing":      {cas, header + `,"responses":[` + none + `]}`, history.Fail, "null"},
		"acquire, held":       {acquire, header + `,"responses":[` + nine + `]}`, history.Fail, "9"},
		"release":             {release, done + `[{"response_delete_range":{"deleted":"1"}}]}`, history.OK, "7"},
		"release, not held":   {release, header + `,"responses":[` + none + `]}`, history.Fail, "null"},
		"transaction":         {txn, done + `[` + nine + `,{"response_put":{}}]}`, history.OK, `[["r","x",9],["w","y",6]]`},
		"transaction, no key": {look, done + `[` + none + `]}`, history.OK, `[["r","x",null]]`},
	} {
		t.Run(name, func(t *testing.T) {
			a := ask(t, c.op, reply(http.StatusOK, c.answer))
			shown := a.Value
			if a.Kind == history.Fail {
				shown = a.Found
				if a.Error != history.Mismatch {
					t.Errorf("error %q, want %q", a.Error, history.Mismatch)
				}
			}
			if a.Kind != c.kind || string(shown) != c.value {
				t.Errorf("%s %s %s, want %s %s", a.Kind, shown, a.Error, c.kind, c.value)
			}
		})
	}
}

// TestClient_Errors has every class of errors. A write that may have happened and counts as failed
// makes a wrong invalid, or hides a dirty read.
func TestClient_Errors(t *testing.T) {
	refusal := func(status int, code, message string) http.HandlerFunc {
		return reply(status, `{"error":"`+message+`","message":"`+message+`","code":`+code+`}`)
	}
	hang := func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the server notices that the client is gone only after the body
		<-r.Context().Done()
	}
	closed := func(reset bool) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body) // or the close would reset the connection
			conn, _, err := w.(http.Hijacker).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			if reset {
				_ = conn.(*net.TCPConn).SetLinger(0)
			}
			_ = conn.Close()
		}
	}
	for name, c := range map[string]struct {
		member    http.HandlerFunc
		write     history.Kind // a read fails in any case
		malformed bool
	}{
		"duplicate key":     {refusal(400, "3", "etcdserver: duplicate key given in txn request"), history.Fail, false},
		"too large":         {refusal(400, "3", "etcdserver: request is too large"), history.Fail, false},
		"too many requests": {refusal(429, "8", "etcdserver: too many requests"), history.Fail, false},
		"no leader to ask":  {refusal(500, "2", "raft proposal dropped"), history.Fail, false},

		"no space":  {refusal(429, "8", "etcdserver: mvcc: database space exceeded"), history.Info, false},
		"timed out": {refusal(503, "14", "etcdserver: request timed out"), history.Info, false},
		"leader failed": {refusal(503, "14", "etcdserver: request timed out, possibly due to previous leader "+
			"failure"), history.Info, false},
		"connection lost": {refusal(503, "14", "etcdserver: request timed out, possibly due to connection lost"),
			history.Info, false},
		"deadline of etcd":     {refusal(500, "2", "context deadline exceeded"), history.Info, false},
		"leader changed":       {refusal(503, "14", "etcdserver: leader changed"), history.Info, false},
		"no leader":            {refusal(503, "14", "etcdserver: no leader"), history.Info, false},
		"stopped":              {refusal(503, "14", "etcdserver: server stopped"), history.Info, false},
		"gateway lost its RPC": {refusal(503, "14", "transport is closing"), history.Info, false},
		"unknown error":        {refusal(500, "13", "who knows"), history.Info, false},
		"no JSON":              {reply(502, "<html>"), history.Info, false},
		"a redirect":           {reply(307, "{}"), history.Info, false},
		"no answer":            {hang, history.Info, false},
		"connection closed":    {closed(false), history.Info, false},
		"connection reset":     {closed(true), history.Info, false},

		"200 without JSON":      {reply(200, `{"header":`), history.Info, true},
		"200 without a header":  {reply(200, `{"succeeded":true,"responses":[{}]}`), history.Info, true},
		"200 without an answer": {reply(200, `{"header":{},"succeeded":true}`), history.Info, true},
		"200, nothing compared": {reply(200, `{"header":{},"responses":[{}]}`), history.Info, true},
	} {
		t.Run(name, func(t *testing.T) {
			for _, op := range []workload.Op{write, read} {
				want := c.write
				if op.F == history.Read {
					want = history.Fail
				}
				a := ask(t, op, c.member)
				if a.Kind != want || a.IsMalformed() != c.malformed || a.Error == "" {
					t.Errorf("%s: %s %q, want %s, malformed: %v", op.F, a.Kind, a.Error, want, c.malformed)
				}
			}
		})
	}
}

func TestClient_MalformedReads(t *testing.T) {
	for name, answer := range map[string]string{
		"the answer to a write": `{"response_put":{}}`,
		"two values":            `{"response_range":{"kvs":[{"key":"<x>","value":"<1>"},{"key":"<x>","value":"<2>"}]}}`,
		"a foreign value":       `{"response_range":{"kvs":[{"key":"<x>","value":"<hello>"}]}}`,
		"no value":              `{"response_range":{"kvs":[{"key":"<x>"}]}}`,
	} {
		a := ask(t, read, reply(http.StatusOK, `{"header":{},"succeeded":true,"responses":[`+answer+`]}`))
		if a.Kind != history.Fail || !a.IsMalformed() {
			t.Errorf("%s: %+v", name, a)
		}
	}
}

func TestClient_RefusedConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	client := New().Dial(clustertest.Server(address))
	defer client.Close()
	if a := client.Do(t.Context(), write); a.Kind != history.Fail || !strings.Contains(a.Error, "not sent") {
		t.Errorf("%s: %s", a.Kind, a.Error)
	}
}

func large(op workload.Op) workload.Op {
	op.Size = 3
	return op
}

func TestClient_Requests(t *testing.T) {
	const (
		get      = `{"request_range":{"key":"<x>"}}`
		getLocal = `{"request_range":{"key":"<x>","serializable":true}}`
	)
	for _, c := range []struct {
		reads string
		op    workload.Op
		want  string
	}{
		{linearizable, read, `{"success":[` + get + `]}`},
		{serializable, read, `{"success":[` + getLocal + `]}`},
		{linearizable, readList,
			`{"success":[{"request_range":{"key":"<x/>","range_end":"<x0>","sort_order":"ASCEND","sort_target":"CREATE"}}]}`},
		{serializable, write, `{"success":[{"request_put":{"key":"<x>","value":"<5>"}}]}`},
		{linearizable, push, `{"success":[{"request_put":{"key":"<x/5>","value":"<5>"}}]}`},
		{linearizable, cas, `{"compare":[{"key":"<x>","target":"VALUE","value":"<1>"}],` +
			`"success":[{"request_put":{"key":"<x>","value":"<2>"}}],"failure":[` + get + `]}`},
		{linearizable, casNil, `{"compare":[{"key":"<x>","target":"CREATE"}],` +
			`"success":[{"request_put":{"key":"<x>","value":"<2>"}}],"failure":[` + get + `]}`},
		{linearizable, acquire, `{"compare":[{"key":"<x>","target":"CREATE"}],` +
			`"success":[{"request_put":{"key":"<x>","value":"<7>"}}],"failure":[` + get + `]}`},
		{linearizable, release, `{"compare":[{"key":"<x>","target":"VALUE","value":"<7>"}],` +
			`"success":[{"request_delete_range":{"key":"<x>"}}],"failure":[` + get + `]}`},
		{linearizable, large(cas), `{"compare":[{"key":"<x>","target":"VALUE","value":"<1  >"}],` +
			`"success":[{"request_put":{"key":"<x>","value":"<2  >"}}],"failure":[` + get + `]}`},
		{linearizable, txn, `{"success":[` + get + `,{"request_put":{"key":"<y>","value":"<6>"}}]}`},
	} {
		member := &client{driver: New(), serializable: c.reads == serializable}
		got, err := member.encode(c.op)
		if text := string(history.Encode(got)); err != nil || text != encoded(c.want) {
			t.Errorf("%s: got %s, want %s (%v)", c.op.F, text, encoded(c.want), err)
		}
	}
	if _, err := (&client{driver: New()}).encode(workload.Op{F: history.Dequeue, Key: "x"}); err == nil {
		t.Error("a dequeue was encoded")
	}
}
