//go:build linux

package nats

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/workload"
)

// server is a real NATS server, which keeps its address and its data when it starts again.
type server struct {
	binary, address string
	jetStream       []string // flags; none: the server has no streams
	process         *exec.Cmd
}

func newServer(t *testing.T) *server {
	t.Helper()
	return launch(t, "--jetstream", "--store_dir", t.TempDir())
}

func launch(t *testing.T, jetStream ...string) *server {
	t.Helper()
	clustertest.Alone(t)
	testenv.Need(t, "databases", nil)
	m := cluster.Module{Command: "nats-server", Package: "github.com/nats-io/nats-server/v2", Version: "2.12.1"}
	binary, err := m.Compile(t.Context(), runtime.GOARCH, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &server{binary: binary, jetStream: jetStream, address: listener.Addr().String()}
	listener.Close()
	s.start(t)
	t.Cleanup(s.kill)
	return s
}

// start returns when the server accepts clients, and can have streams.
func (s *server) start(t *testing.T) {
	t.Helper()
	host, port, _ := net.SplitHostPort(s.address)
	s.process = exec.Command(s.binary, append([]string{"--addr", host, "--port", port}, s.jetStream...)...)
	s.process.Stderr = t.Output()
	if err := s.process.Start(); err != nil {
		t.Fatal(err)
	}
	s.await(t, func(ctx context.Context, c *client) error {
		if s.jetStream == nil {
			return nil
		}
		_, err := c.stream.AccountInfo(ctx)
		return err
	})
}

func (s *server) await(t *testing.T, ready func(context.Context, *client) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		c := s.dial()
		err := c.connect(ctx)
		if err == nil {
			err = ready(ctx, c)
		}
		c.Close()
		if err == nil {
			return
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			t.Fatalf("the server is not ready: %v", err)
		}
	}
}

func (s *server) dial() *client { return New().Dial(clustertest.Server(s.address)).(*client) }

// setup creates the stream as a run does.
func (s *server) setup(t *testing.T) {
	t.Helper()
	d := &Driver{Replicas: 1}
	if err := (session{d}).Setup(t.Context(), []cluster.Node{clustertest.Server(s.address)}); err != nil {
		t.Fatal(err)
	}
}

// pause returns when the server has stopped.
func (s *server) pause(t *testing.T) {
	t.Helper()
	s.signal(syscall.SIGSTOP)
	if _, err := syscall.Wait4(s.process.Process.Pid, nil, syscall.WUNTRACED, nil); err != nil {
		t.Fatal(err)
	}
}

func (s *server) signal(signal os.Signal) { _ = s.process.Process.Signal(signal) }

func (s *server) kill() {
	s.signal(syscall.SIGKILL)
	_ = s.process.Wait()
}

func do(t *testing.T, c *client, op workload.Op, within time.Duration) workload.Answer {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	return c.Do(ctx, op)
}

const enough = 30 * time.Second

var (
	add     = workload.Op{F: history.Append, Key: "x", Model: history.ModelSet, Value: history.Value("1")}
	readAll = workload.Op{F: history.Read, Key: "x", Model: history.ModelSet}
)

// behind describes the stream as a server does that has missed all later messages.
type behind struct {
	jetstream.JetStream
	old jetstream.Stream
}

func (b behind) Stream(context.Context, string) (jetstream.Stream, error) { return b.old, nil }

// A read does not trust the description of the stream, which need not come from its leader.
func TestClient_OldDescription(t *testing.T) {
	s := newServer(t)
	s.setup(t)
	c := s.dial()
	defer c.Close()
	if a := do(t, c, readAll, enough); a.Kind != history.OK {
		t.Fatalf("the first read: %+v", a)
	}
	old, err := c.find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.stream = behind{c.stream, old}
	do(t, c, add, enough)
	if a := do(t, c, readAll, enough); a.Kind != history.OK || string(a.Value) != "[1]" {
		t.Errorf("the read after an add: %+v", a)
	}
}

// A read gets all messages of its key in order, and those of other keys add little cost.
func TestClient_LongStream(t *testing.T) {
	const messages, keys = 1003, 10
	s := newServer(t)
	s.setup(t)
	c := s.dial()
	defer c.Close()
	want := make(map[string][]int64)
	for i := range int64(messages) {
		key := fmt.Sprint("k", i/3%keys)
		op := workload.Op{F: history.Append, Key: key, Model: history.ModelSet, Value: history.Int(i)}
		if a := do(t, c, op, enough); a.Kind != history.OK {
			t.Fatalf("append %d: %+v", i, a)
		}
		want[op.Key] = append(want[op.Key], i)
	}
	for key, values := range want {
		before := c.conn.Stats().OutMsgs
		a := do(t, c, workload.Op{F: history.Read, Key: key, Model: history.ModelSet}, enough)
		if string(a.Value) != string(history.Encode(values)) {
			t.Errorf("the read of %s: %s %s %s", key, a.Kind, a.Error, a.Value)
		}
		if sent := int(c.conn.Stats().OutMsgs - before); sent > 3*len(values) {
			t.Errorf("%d requests for the %d messages of %s", sent, len(values), key)
		}
	}
}

func TestClient_Operations(t *testing.T) {
	s := newServer(t)
	s.setup(t)
	c := s.dial()
	defer c.Close()
	read := workload.Op{F: history.Read, Key: "r", Model: history.ModelCASRegister}
	ops := func(f, key, value string) workload.Op {
		return workload.Op{F: f, Key: key, Model: history.ModelCASRegister, Value: history.Value(value)}
	}
	other := add
	other.Key, other.Value = "y", history.Value("3")
	for i, step := range []struct {
		op   workload.Op
		want workload.Answer
	}{
		{readAll, workload.Answer{Kind: history.OK, Value: history.Nil}},
		{add, workload.Answer{Kind: history.OK, Value: add.Value}},
		{other, workload.Answer{Kind: history.OK, Value: other.Value}},
		{add, workload.Answer{Kind: history.OK, Value: add.Value}},
		{readAll, workload.Answer{Kind: history.OK, Value: history.Value("[1,1]")}},
		{read, workload.Answer{Kind: history.OK, Value: history.Nil}},
		{ops(history.CAS, "r", "[null,5]"), workload.Answer{Kind: history.OK, Value: history.Value("[null,5]")}},
		{ops(history.CAS, "r", "[4,6]"), workload.Answer{Kind: history.Fail, Error: history.Mismatch,
			Found: history.Value("5")}},
		{ops(history.Write, "r", "7"), workload.Answer{Kind: history.OK, Value: history.Value("7")}},
		{ops(history.CAS, "r", "[7,8]"), workload.Answer{Kind: history.OK, Value: history.Value("[7,8]")}},
		{read, workload.Answer{Kind: history.OK, Value: history.Value("8")}},
	} {
		got := do(t, c, step.op, enough)
		if got.Kind != step.want.Kind || got.Error != step.want.Error || string(got.Value) != string(step.want.Value) ||
			string(got.Found) != string(step.want.Found) {
			t.Errorf("step %d, %s %s %s: got %s %s %s found %s", i, step.op.F, step.op.Key, step.op.Value, got.Kind,
				got.Error, got.Value, got.Found)
		}
	}
	big := workload.Op{F: history.Append, Key: "big", Value: history.Value("1"), Size: 1000}
	if a := do(t, c, big, enough); a.Kind != history.OK {
		t.Fatalf("%+v", a)
	}
	stream, err := c.stream.Stream(t.Context(), streamName)
	if err != nil {
		t.Fatal(err)
	}
	if m, err := stream.GetLastMsgForSubject(t.Context(), subject("big")); err != nil || len(m.Data) != 1000 {
		t.Errorf("the stream holds %+v, %v; want 1000 bytes", m, err)
	}
	big.F, big.Model = history.Read, history.ModelSet
	if a := do(t, c, big, enough); string(a.Value) != "[1]" {
		t.Errorf("a value of 1000 bytes is read as %+v", a)
	}
	if err := c.publish(t.Context(), "x", history.Value("no JSON")); err != nil {
		t.Fatal(err)
	}
	if a := do(t, c, readAll, enough); !a.IsMalformed() {
		t.Errorf("a message that no client sent: %+v", a)
	}
}

// TestClient_Outcomes lets a real server fail in each way. An operation that may have happened must
// never be called a failure.
func TestClient_Outcomes(t *testing.T) {
	s := newServer(t)
	c := s.dial()
	defer func() { c.Close() }()
	check := func(when string, got workload.Answer, kind history.Kind, reason string) {
		t.Helper()
		if got.Kind != kind || !strings.Contains(got.Error, reason) {
			t.Errorf("%s: got %s %q, want %s %q", when, got.Kind, got.Error, kind, reason)
		}
	}
	check("append, no stream", do(t, c, add, enough), history.Fail, "no response from stream")
	s.setup(t)
	check("append", do(t, c, add, enough), history.OK, "")

	late := c.publish(t.Context(), "x", history.Value("9"), jetstream.WithExpectLastSequencePerSubject(7))
	if late == nil || !notStored(late) {
		t.Errorf("a swap after which the key has changed: %v", late)
	}

	s.pause(t)
	check("append, paused", do(t, c, add, 200*time.Millisecond), history.Info, "no answer in time")
	check("read, paused", do(t, c, readAll, 200*time.Millisecond), history.Fail, "no answer in time")
	check("connect, paused", do(t, s.dial(), add, 200*time.Millisecond), history.Fail, "not sent")
	s.signal(syscall.SIGCONT)
	for began := time.Now(); string(do(t, c, readAll, enough).Value) != "[1,1]"; {
		if time.Since(began) > enough {
			t.Fatal("the server did not store the message that came while it was paused")
		}
	}

	s.pause(t)
	before := c.conn.Stats().OutMsgs
	answer := make(chan workload.Answer)
	go func() { answer <- do(t, c, add, enough) }()
	for c.conn.Stats().OutMsgs == before && t.Context().Err() == nil {
		time.Sleep(time.Millisecond)
	}
	s.kill()
	check("append, killed", <-answer, history.Info, "connection closed")
	check("append, down", do(t, c, add, enough), history.Fail, "not sent")

	s.start(t)
	if a := do(t, c, readAll, enough); a.Kind != history.OK || !strings.HasPrefix(string(a.Value), "[1,1") {
		t.Errorf("after the restart: %+v", a)
	}
	if err := c.stream.DeleteStream(t.Context(), streamName); err != nil {
		t.Fatal(err)
	}
	if a := do(t, c, readAll, enough); a.Kind != history.OK || !history.IsNil(a.Value) {
		t.Errorf("a stream that is gone: %+v", a)
	}
}

// A message that was not acknowledged comes again, and the others do not.
func TestClient_Queue(t *testing.T) {
	s := newServer(t)
	s.setup(t)
	c := s.dial()
	defer c.Close()
	queue := func(f, key, value string) workload.Op {
		return workload.Op{F: f, Key: key, Model: history.ModelBroker, Value: history.Value(value)}
	}
	// The server acknowledges a message before its consumer knows of it. So a queue may look empty
	// for a moment, which the model of a broker allows.
	answer := func(c *client, op workload.Op, want string) workload.Answer {
		for began := time.Now(); ; time.Sleep(10 * time.Millisecond) {
			a := do(t, c, op, enough)
			if string(a.Value) != "null" || want == "null" || time.Since(began) > enough {
				return a
			}
		}
	}
	for i, step := range []struct {
		op   workload.Op
		want string
	}{
		{queue(history.Dequeue, "x", ""), "null"},
		{queue(history.Enqueue, "x", "1"), "1"},
		{queue(history.Enqueue, "y", "2"), "2"},
		{queue(history.Enqueue, "x", "3"), "3"},
		{queue(history.Dequeue, "x", ""), "1"},
		{queue(history.Dequeue, "x", ""), "3"},
		{queue(history.Dequeue, "x", ""), "null"},
	} {
		if a := answer(c, step.op, step.want); a.Kind != history.OK || string(a.Value) != step.want {
			t.Errorf("step %d: %+v, want %s", i, a, step.want)
		}
	}
	if m, err := c.next(t.Context(), "y"); err != nil || string(m.Data) != "2" {
		t.Fatalf("%+v, %v", m, err)
	}
	other := s.dial()
	defer other.Close()
	if a := answer(other, queue(history.Dequeue, "y", ""), "2"); string(a.Value) != "2" {
		t.Fatalf("the message does not come again: %+v", a)
	}

	s.pause(t)
	if a := do(t, c, queue(history.Dequeue, "x", ""), 200*time.Millisecond); a.Kind != history.Fail {
		t.Errorf("paused: %+v", a)
	}
	s.signal(syscall.SIGCONT)
}

// pretend answers requests for streams in the place of a leader. A request whose answer is empty
// gets none.
func (s *server) pretend(t *testing.T, answer func(request, body string) string) {
	t.Helper()
	conn, err := nats.Connect("nats://" + s.address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	const api = "$JS.API.STREAM."
	_, err = conn.Subscribe(api+">", func(m *nats.Msg) {
		if text := answer(strings.TrimPrefix(m.Subject, api), string(m.Data)); text != "" {
			_ = m.Respond([]byte(text))
		}
	})
	if err == nil {
		err = conn.Flush()
	}
	if err != nil {
		t.Fatal(err)
	}
}

const notFound = `{"error": {"code": 404, "err_code": 10059, "description": "stream not found"}}`

// TestClient_StreamNotFound checks that a stream that a new leader does not know yet is not taken
// for an empty one.
func TestClient_StreamNotFound(t *testing.T) {
	s := launch(t)
	var unknown atomic.Value // the requests that get the answer "stream not found"
	s.pretend(t, func(request, body string) string {
		switch {
		case strings.HasPrefix(request, unknown.Load().(string)):
			return notFound
		case request == "INFO.schism":
			return `{"config": {"name": "schism"}, "state": {"messages": 2, "first_seq": 1, "last_seq": 2}}`
		case request == "MSG.GET.schism" && strings.Contains(body, `"seq":2`):
			return `{"message": {"subject": "schism.x", "seq": 2, "data": "MQ==", "time": "2026-01-01T00:00:00Z"}}`
		case request == "MSG.GET.schism":
			return `{"message": {"subject": "schism.x", "seq": 1, "data": "MQ==", "time": "2026-01-01T00:00:00Z"}}`
		}
		return "" // no other stream can be created
	})
	c := s.dial()
	defer c.Close()
	read := workload.Op{F: history.Read, Key: "x"}
	unknown.Store("none")
	if a := do(t, c, readAll, enough); string(a.Value) != "[1,1]" {
		t.Fatalf("the stream has two messages, but a read is %+v", a)
	}
	for _, requests := range []string{"INFO", "MSG"} {
		unknown.Store(requests)
		for _, op := range []workload.Op{readAll, read} {
			if a := do(t, c, op, time.Second); a.Kind != history.Fail {
				t.Errorf("%s: a read of the model %q is %+v", requests, op.Model, a)
			}
		}
	}
}

// TestSetup_NoLeader checks that the set-up asks again if a request gets no answer, and says what
// was missing.
func TestSetup_NoLeader(t *testing.T) {
	t.Parallel()
	s := launch(t)
	var requests atomic.Int64
	s.pretend(t, func(string, string) string {
		if requests.Add(1) == 1 {
			return ""
		}
		return `{"config": {"name": "schism"}}`
	})
	s.setup(t)
	if n := requests.Load(); n != 2 {
		t.Errorf("%d requests, want 2", n)
	}
	requests.Store(0)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	err := (session{New()}).Setup(ctx, []cluster.Node{clustertest.Server(s.address)})
	if err == nil || !strings.Contains(err.Error(), "no leader of JetStream") {
		t.Errorf("the error %v does not say what was missing", err)
	}
}

// TestSetup_NoJetStream checks that the error of a server without streams says what to do.
func TestSetup_NoJetStream(t *testing.T) {
	t.Parallel()
	s := launch(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	err := (session{New()}).Setup(ctx, []cluster.Node{clustertest.Server(s.address)})
	if err == nil || !strings.Contains(err.Error(), "start it with --jetstream") {
		t.Errorf("got %v", err)
	}
}
