package inline

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/net/http2"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"schism/clients/internal/trial"
	"schism/history"
	"schism/workload"
)

// serveGRPC calls handle for each call, with the bytes of its request.
func serveGRPC(t testing.TB, handle func(s grpc.ServerStream, request string) error, o ...grpc.ServerOption) string {
	s := grpc.NewServer(append(o, grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		if name, _ := grpc.MethodFromServerStream(s); !strings.HasPrefix(name, "/test.") {
			return status.Error(codes.Unimplemented, "unknown service")
		}
		var request emptypb.Empty
		if err := s.RecvMsg(&request); err != nil {
			return err
		}
		return handle(s, string(request.ProtoReflect().GetUnknown()))
	}))...)
	l := listen(t)
	go s.Serve(l)
	t.Cleanup(s.Stop)
	return l.Addr().String()
}

// send sends a message with these bytes.
func send(s grpc.ServerStream, message string) error {
	var m emptypb.Empty
	m.ProtoReflect().SetUnknown([]byte(message))
	return s.SendMsg(&m)
}

// found is a message Found with one value of one byte.
func found(value string) string { return "\x0a\x03\x12\x01" + value }

const (
	store = "proto: testdata/api/store.proto\n"
	get   = store + `read: {grpc: Get, body: '{"key": {{.Key}}}', value: '.pairs[0].value | base64', absent: `
	put   = store + `write: {grpc: Store/Put, body: '{"key": {{.Key}}, "value": "{{base64 .Value}}"}', ok: OK, fail: `
	scan  = store + `read: {grpc: test.Store.List, body: '{"key": {{.Key}}}', absent: NOT_FOUND, `
)

func TestGRPC_Answers(t *testing.T) {
	const all = scan + `take: all, value: '.[].pairs[0].value | base64'}`
	refusal := status.Error(codes.Unavailable, "no leader")
	for _, c := range []struct {
		op       workload.Op
		text     string
		messages []string
		err      error
		want     string
	}{
		{read, get + `NotFound}`, []string{found("3")}, nil, "ok 3"},
		{read, get + `NotFound}`, nil, status.Error(codes.NotFound, "x"), "ok null"},
		{read, get + `".pairs == []"}`, []string{""}, nil, "ok null"},
		{read, get + `.pairs == null}`, nil, refusal, "fail " + undescribed + "Unavailable no leader"},
		{read, get + `NotFound}`, []string{"\x0a\x01\x12"}, nil,
			"fail the answer does not fit test.Store/Get: cannot parse invalid wire-format data"},
		{list, all, []string{found("1"), found("2")}, nil, "ok [1,2]"},
		{list, all, nil, nil, "ok null"},
		{list, all, []string{found("1")}, status.Error(codes.NotFound, "gone"), "fail gone"},
		{read, scan + `take: 1, value: '.pairs[0].value | base64'}`, []string{found("1"), found("2")}, refusal, "ok 1"},
		{list, scan + `take: 2, value: '.[].pairs[0].value | base64'}`, []string{found("1"), found("2"), found("3")}, nil,
			"ok [1,2]"},
		{write, put + `14}`, []string{""}, nil, "ok 7"},
		{write, put + `14}`, nil, refusal, "fail refused: Unavailable no leader"},
		{write, put + `Aborted}`, nil, refusal, "info " + undescribed + "Unavailable no leader"},
		{write, put + `error}`, nil, status.Error(codes.DeadlineExceeded, ""), "info " + undescribed + "DeadlineExceeded"},
		{write, put + `error}`, nil, status.Error(codes.Canceled, ""), "info " + undescribed + "Canceled"},
		{write, put + `error}`, nil, status.Error(codes.Internal, "grpc: too large"), "info grpc: too large"},
		{write, put + `error}`, []string{""}, status.Error(codes.Aborted, "late"), "info late"},
		{write, put + `error}`, nil, nil, "info the answer has 0 messages in place of one"},
		{write, put + `error}`, []string{"", ""}, nil, "info the answer has 2 messages in place of one"},
	} {
		client := dial(t, c.text, serveGRPC(t, func(s grpc.ServerStream, request string) error {
			want := map[string]string{history.Read: "\x0a\x01x", history.Write: "\x12\x017"}[c.op.F]
			if !strings.Contains(request, want) {
				t.Errorf("the request is %q", request)
			}
			for _, m := range c.messages {
				_ = send(s, m) // the client may have enough
			}
			return c.err
		}))
		for range 2 {
			if got := summary(client.Do(t.Context(), c.op)); got != c.want {
				t.Errorf("%s: got %q, want %q", c.text, got, c.want)
			}
		}
	}
}

// The library calls each of these Unavailable or Internal, and would send the first call again.
func TestGRPC_OneAttempt(t *testing.T) {
	for name, end := range map[string]func(f *http2.Framer, stream uint32) error{
		"refused": func(f *http2.Framer, stream uint32) error {
			return f.WriteRSTStream(stream, http2.ErrCodeRefusedStream)
		},
		"reset":   func(f *http2.Framer, stream uint32) error { return f.WriteRSTStream(stream, http2.ErrCodeInternal) },
		"go away": func(f *http2.Framer, _ uint32) error { return f.WriteGoAway(0, http2.ErrCodeNo, nil) },
		"closed":  func(*http2.Framer, uint32) error { return net.ErrClosed },
	} {
		var calls atomic.Int32
		address := serve(t, listen(t), func(conn net.Conn) {
			f := http2.NewFramer(conn, conn)
			_, err := io.ReadFull(conn, make([]byte, len(http2.ClientPreface)))
			for err = cmp.Or(err, f.WriteSettings()); err == nil; {
				var frame http2.Frame
				if frame, err = f.ReadFrame(); err == nil && frame.Header().Type == http2.FrameData && frame.Header().Length > 0 {
					calls.Add(1)
					err = end(f, frame.Header().StreamID)
				}
			}
		})
		if a := dial(t, put+"error}", address).Do(t.Context(), write); a.Kind != history.Info || calls.Load() != 1 {
			t.Errorf("%s: %s after %d calls", name, summary(a), calls.Load())
		}
	}
}

func TestGRPC_Late(t *testing.T) {
	ctx, timeOut := context.WithCancel(t.Context())
	var calls atomic.Int32
	c := dial(t, put+"[error, Canceled]}", serveGRPC(t, func(s grpc.ServerStream, _ string) error {
		if calls.Add(1) == 1 {
			timeOut()
			<-s.Context().Done()
		}
		return send(s, "")
	}))
	if a := c.Do(ctx, write); a.Kind != history.Info {
		t.Errorf("got %s without an answer", summary(a))
	}
	expect(t, c, write, "ok 7")
}

func TestGRPC_FollowAndMetadata(t *testing.T) {
	follower := serveGRPC(t, func(grpc.ServerStream, string) error {
		s, _ := status.New(codes.Aborted, "not the leader").WithDetails(
			&errdetails.ErrorInfo{Metadata: map[string]string{"leader": "10.0.0.2:7000"}})
		return s.Err()
	})
	leader := serveGRPC(t, func(s grpc.ServerStream, _ string) error {
		s.SetTrailer(metadata.Pairs("x-value", metadata.ValueFromIncomingContext(s.Context(), "x-token")[0]))
		return send(s, "")
	})
	const text = store + `read: {grpc: Get, body: '{"key": {{.Key}}}', value: header x-value, absent: NotFound}
headers: {X-Token: 5}
fail: Aborted and /not the leader$/
follow: .details[0].metadata.leader`
	expect(t, dial(t, text, follower, leader), read, "ok n2 5")
}

func TestGRPC_Reflection(t *testing.T) {
	s, l := grpc.NewServer(), listen(t)
	healthpb.RegisterHealthServer(s, health.NewServer())
	reflection.Register(s)
	go s.Serve(l)
	defer s.Stop()
	n := first(l.Addr().String())
	for request, want := range map[string]string{
		`grpc: Check`:                        "n1.",
		`grpc: Health/Watch, take: 1`:        "n1.",
		`grpc: Watch`:                        "add take: 1",
		`grpc: Chek`:                         "did you mean Check?",
		`grpc: Check, body: '{"name": "a"}'`: `unknown field "name"; it takes {service: string}`,
	} {
		got := outcome(questions(t, "leader: {leads: .status == SERVING, "+request+"}").Leader.Ask(t.Context(), n))
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
	if d := Detect(t.Context(), l.Addr().String()); d.Protocol != "grpc" || d.Proposal == nil {
		t.Errorf("detected %+v", d)
	}
	mute := serveGRPC(t, nil)
	if a := dial(t, strings.TrimPrefix(put, store)+"error}", mute).Do(t.Context(), write); !strings.HasPrefix(a.Error,
		history.NotSent+trial.Mistake+"the server has no reflection") {
		t.Errorf("got %s", summary(a))
	}
}

func TestGRPC_MistakesBeforeRun(t *testing.T) {
	for change, want := range map[[2]string]string{
		{"Store/Put", "Store/Set"}:          "there is no method Store/Set",
		{`"key"`, `"name"`}:                 "it takes {key: string, value: bytes}",
		{"base64 .Value", ".Value"}:         "bytes are base64 in JSON",
		{"ok: OK", "ok: OK, take: 1"}:       "remove take",
		{"store.proto", "none.proto"}:       "no such file",
		{"store.proto", "parts/pair.proto"}: "proto has no service",
	} {
		if _, err := describe(strings.Replace(put+"error}", change[0], change[1], 1)); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", change, err, want)
		}
	}
}

func TestDetect(t *testing.T) {
	for want, address := range map[string]string{
		"grpc": serveGRPC(t, nil),
		"http": serveHTTP(t, http.NotFound),
		"resp": serveRESP(t, func([]string) string { return "-NOAUTH|" }),
		"json": serveLines(t, func(line string, conn net.Conn) bool {
			if line[0] == '{' {
				fmt.Fprint(conn, `{"id":1,"result":[]}`)
			}
			return false
		}),
		"": serveLines(t, func(_ string, conn net.Conn) bool { fmt.Fprintln(conn, "WHAT"); return false }),
	} {
		if got := Detect(t.Context(), address); got.Protocol != want || got.Proposal != nil {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}

func TestTLS(t *testing.T) {
	web := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer web.Close()
	ca, config := filepath.Join(t.TempDir(), "ca.pem"), &tls.Config{Certificates: web.TLS.Certificates}
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
	if err := os.WriteFile(ca, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	var connections atomic.Int32
	for text, address := range map[string]string{
		`write: {http: "/{{.Key}}/{{.Value}}", ok: 200}`: web.Listener.Addr().String(),
		`write: {resp: "SET {{.Key}} {{.Value}}", ok: OK}`: serve(t, tls.NewListener(listen(t), config), func(conn net.Conn) {
			connections.Add(1)
			answerRESP(func([]string) string { return "+OK|" })(conn)
		}),
		put + "error}": serveGRPC(t, func(s grpc.ServerStream, _ string) error { return send(s, "") },
			grpc.Creds(credentials.NewTLS(config))),
	} {
		c := dial(t, text+"\ntls: {ca: "+ca+"}", address)
		expect(t, c, write, "ok 7")
		expect(t, c, write, "ok 7")
		a := dial(t, text+"\ntls: {}", address).Do(t.Context(), write)
		if !strings.HasPrefix(a.Error, history.NotSent) || !strings.Contains(a.Error, "unknown authority") {
			t.Errorf("%s without ca: %s", text, summary(a))
		}
	}
	if n := connections.Load(); n != 2 {
		t.Errorf("two clients made %d connections", n)
	}
}
