package inline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"

	"schism/clients/internal/protos"
	"schism/internal/shortcut"
)

// grpcStatus takes the name of a code in any spelling, its number, or error for all but OK.
func grpcStatus(word string) func(*answer) bool {
	if word == "error" {
		return func(a *answer) bool { return a.failed }
	}
	name := strings.NewReplacer("_", "", "cancelled", "canceled").Replace(strings.ToLower(word))
	for code := codes.OK; code <= codes.Unauthenticated; code++ {
		if name == strings.ToLower(code.String()) || word == strconv.Itoa(int(code)) {
			return func(a *answer) bool { return a.status == code.String() }
		}
	}
	return nil
}

// call is a request of gRPC.
type call struct {
	method, body string
	header       http.Header
	take         int // the messages of a stream that make the answer; 0: the method has no stream
}

// wholeStream is the take of a call that waits for the end of its stream.
const wholeStream = -1

func compileGRPC(c *compiler, r *Request) form {
	take, err := strconv.Atoi(r.Take)
	if strings.EqualFold(r.Take, "all") {
		take = wholeStream
	} else if r.Take != "" && (err != nil || take < 1) {
		c.errorf(&r.Take, "write a number from 1, or all", "cannot take %s messages of a stream", r.Take)
	}
	body := c.text(&r.Body, cmp.Or(r.Body, "{}"), inJSON)
	headers, _ := c.headers(r)
	f := func(d *data) (_ message, err error) {
		q := call{method: strings.TrimSpace(r.GRPC), header: make(http.Header), take: take}
		if q.body, err = body.render(d); err == nil {
			err = headers.render(d, q.header)
		}
		return q, err
	}
	if owner := c.link.protoOwner(); c.doc != nil && c.doc.Failures() == 0 && owner.Proto != nil {
		c.tryCall(r, f, owner)
	}
	return f
}

// tryCall reports a method or a body that does not fit the files.
func (c *compiler) tryCall(r *Request, f form, owner *Link) {
	m, err := f(&c.sample)
	if err != nil {
		return // a sample lacks a value; the templates themselves have been tried
	}
	set, err := c.protos.Files(owner.Proto)
	if err != nil {
		c.errorf(&owner.Proto, "", "%v", err)
		return
	}
	method, err := set.Method(m.(call).method)
	if err == nil {
		_, err = m.(call).encode(method)
	}
	// The value of a kept part is only known in a run.
	if err != nil && !(errors.Is(err, protos.ErrValue) && (r.sends(".Kept") || r.sends(".Answer"))) {
		c.errorf(&r.GRPC, "", "%v", err)
	}
}

func (q call) String() string {
	return oneLine(q.method + " " + strings.Join(strings.Fields(q.body), " "))
}

func (q call) encode(m *protos.Method) ([]byte, error) {
	switch {
	case m.Streams && q.take == 0: // no default is safe: a part of a set would look like lost writes
		return nil, fmt.Errorf("%s answers with a stream: add take: 1 for its first message, or take: all", m.Name)
	case !m.Streams && q.take != 0:
		return nil, fmt.Errorf("%s answers with one message: remove take", m.Name)
	}
	return m.Encode(q.body)
}

// channel is one connection of gRPC.
type channel struct {
	*grpc.ClientConn
	link *Link
	tcp  net.Conn
}

func dialGRPC(ctx context.Context, address string, l *Link) (connection, error) {
	config, err := l.tls().Config()
	if err != nil {
		return nil, mistake(err)
	}
	security := insecure.NewCredentials()
	if config != nil {
		security = credentials.NewTLS(config)
	}
	tcp, err := shortcut.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	var taken atomic.Bool
	conn, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) {
			if taken.Swap(true) {
				return nil, io.EOF
			}
			return tcp, nil
		}),
		grpc.WithTransportCredentials(security), grpc.WithStatsHandler(trailerWatch{}), grpc.WithUserAgent("schism"),
		grpc.WithNoProxy(), grpc.WithIdleTimeout(0), grpc.WithDisableServiceConfig(), grpc.WithDisableRetry(),
		// Only a call that has no buffer is safe from the "transparent" retries too.
		grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(0), grpc.MaxCallRecvMsgSize(mostBytes)))
	if err != nil {
		tcp.Close()
		return nil, err
	}
	return &channel{conn, l, tcp}, nil
}

func (c *channel) isOpen() bool  { return c.GetState() == connectivity.Ready }
func (c *channel) isQuiet() bool { return c.isOpen() }

func (c *channel) close() {
	c.tcp.Close() // first, or Close would wait for a node that does not read
	c.Close()
}

func (q call) exchange(ctx context.Context, conn connection) (*answer, error) {
	// The server learns of no deadline: its answer to one would race with ours.
	calling, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	for name, values := range q.header {
		calling = metadata.AppendToOutgoingContext(calling, name, values[0])
	}
	a, err := q.call(calling, conn.(*channel))
	if err == nil {
		return a, nil
	}
	conn.close()
	if u, ok := err.(unsent); ok {
		return nil, unsent{inWords(ctx, u.error)}
	}
	return nil, inWords(ctx, err)
}

func (q call) call(ctx context.Context, c *channel) (*answer, error) {
	owner := c.link.protoOwner()
	m, err := owner.methods.Method(ctx, owner.Proto, c, q.method)
	var request []byte
	if err == nil {
		request, err = q.encode(m)
	}
	if _, mayPass := status.FromError(err); !mayPass {
		return nil, mistake(err)
	} else if err != nil {
		return nil, unsent{err}
	}
	var ended atomic.Bool
	stream, err := m.Open(context.WithValue(ctx, trailerWatch{}, &ended), c)
	if err != nil {
		return nil, unsent{err}
	}
	var a *answer
	switch messages, err := q.talk(stream, request); {
	case err == nil:
		if a, err = q.result(m, messages); err != nil {
			return nil, err
		}
	case len(messages) > 0 || !ended.Load() || isOfLibrary(status.Convert(err)):
		return nil, err
	default:
		a = failure(m, status.Convert(err))
	}
	header, _ := stream.Header() // an answer has come
	if q.take <= 0 || a.failed { // else the stream goes on
		header = metadata.Join(header, stream.Trailer())
	}
	a.header = make(http.Header)
	for name, values := range header {
		a.header[http.CanonicalHeaderKey(name)] = values
	}
	return a, nil
}

// failure returns a status as an answer. Its text is the message, and a line with the details.
func failure(m *protos.Method, s *status.Status) *answer {
	a := newAnswer([]byte(s.Message()))
	details, _ := decode(m.Details(s))
	if len(s.Proto().Details) > 0 {
		a.text += "\n" + show(details)
	}
	a.status, a.failed = s.Code().String(), true
	a.decoded, a.isJSON, a.root = true, true, map[string]any{"message": s.Message(), "details": details}
	return a
}

// talk sends the request, and returns the messages that came before the end or an error.
func (q call) talk(stream grpc.ClientStream, request []byte) (messages [][]byte, err error) {
	if err := stream.SendMsg(&request); err != nil && err != io.EOF { // RecvMsg has the cause of an EOF
		return nil, err
	}
	if q.take <= 0 { // else a server might end its stream together with that of the client
		_ = stream.CloseSend() // it has no error
	}
	for size := 0; q.take <= 0 || len(messages) < q.take; {
		var message []byte
		if err := stream.RecvMsg(&message); err == io.EOF {
			break
		} else if err != nil {
			return messages, err
		}
		if messages, size = append(messages, message), size+len(message)+64; size > mostBytes {
			return messages, errTooLong
		}
	}
	return messages, nil
}

// result returns a message as JSON, or those of a stream as a list.
func (q call) result(m *protos.Method, messages [][]byte) (*answer, error) {
	texts := make([]string, len(messages))
	for i, message := range messages {
		var err error
		if texts[i], err = m.Decode(message); err != nil {
			return nil, fmt.Errorf("the answer does not fit %s: %v", m.Name, err)
		}
	}
	text := "[" + strings.Join(texts, ",") + "]"
	switch {
	case q.take == 0 && len(texts) != 1:
		return nil, fmt.Errorf("the answer has %d messages in place of one", len(texts))
	case q.take == 0 || q.take == 1:
		text = cmp.Or(strings.Join(texts, ""), "null")
	}
	return &answer{status: codes.OK.String(), text: text}, nil
}

// isOfLibrary reports whether gRPC itself has made a status, at either end. The method may have run
// then: its answer was too large, for example.
func isOfLibrary(s *status.Status) bool {
	return strings.HasPrefix(s.Message(), "grpc: ") || s.Message() == io.ErrUnexpectedEOF.Error() ||
		s.Message() == "" && (s.Code() == codes.Unknown || s.Code() == codes.Internal)
}

// inWords returns an error that is no answer, without the addresses that differ from run to run.
func inWords(ctx context.Context, err error) error {
	s := status.Convert(err)
	_, handshake, isTLS := strings.Cut(s.Message(), "handshake failed: ")
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case isTLS:
		return errors.New(strings.Trim(handshake, `"`))
	case strings.Contains(s.Message(), "server preface") && !strings.Contains(s.Message(), "reset"):
		return errors.New("the node closed the connection, or this port does not speak gRPC")
	case s.Code() == codes.Unavailable && !strings.Contains(s.Message(), "HTTP status"):
		return io.EOF
	}
	return errors.New(s.Message())
}

// trailerWatch notes that a server has ended a call. Any other status is made by the library, and
// says nothing about the outcome, although it looks the same.
type trailerWatch struct{}

func (trailerWatch) HandleRPC(ctx context.Context, s stats.RPCStats) {
	if _, is := s.(*stats.InTrailer); is {
		if answered, ok := ctx.Value(trailerWatch{}).(*atomic.Bool); ok {
			answered.Store(true)
		}
	}
}

func (trailerWatch) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (trailerWatch) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (trailerWatch) HandleConn(context.Context, stats.ConnStats)                       {}
