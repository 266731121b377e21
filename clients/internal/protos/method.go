package protos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"schism/internal/lazy"
)

// Method is a method of a server.
type Method struct {
	protoreflect.MethodDescriptor
	Name    string // such as etcdserverpb.KV/Put
	Streams bool   // it answers with a stream

	types *dynamicpb.Types
}

// ErrValue is in the error of a body that has the right fields, but a value of a wrong type.
var ErrValue = errors.New("a value does not fit")

var position = lazy.Regexp(`^(syntax error )?\(line \d+:\d+\): `)

// Encode converts the JSON of a request.
func (m *Method) Encode(body string) ([]byte, error) {
	request := dynamicpb.NewMessage(m.Input())
	err := protojson.UnmarshalOptions{Resolver: m.types}.Unmarshal([]byte(body), request)
	if err == nil {
		return proto.Marshal(request)
	}
	why := position().ReplaceAllString(plain(err), "")
	switch {
	case strings.Contains(why, "for bytes field"):
		return nil, fmt.Errorf("%w %s: %s; bytes are base64 in JSON: {{base64 .Key}}", ErrValue, m.Name, why)
	case strings.HasPrefix(why, "invalid value"):
		return nil, fmt.Errorf("%w %s: %s", ErrValue, m.Name, why)
	}
	return nil, fmt.Errorf("the body does not fit %s: %s; it takes %s", m.Name, why, Outline(m.Input()))
}

// Decode converts an answer to JSON. Fields with the value 0 or false are in it.
func (m *Method) Decode(message []byte) (string, error) {
	answer := dynamicpb.NewMessage(m.Output())
	err := proto.Unmarshal(message, answer)
	var text []byte
	if err == nil {
		text, err = protojson.MarshalOptions{EmitDefaultValues: true, Resolver: m.types}.Marshal(answer)
	}
	if err != nil {
		return "", errors.New(plain(err))
	}
	return compact(text), nil
}

// Details returns the details of a status as a list in JSON. One of an unknown type has the texts
// in its bytes, among which may be the address of a leader.
func (m *Method) Details(s *status.Status) string {
	var all []string
	for _, detail := range s.Proto().Details {
		text, err := protojson.MarshalOptions{EmitDefaultValues: true, Resolver: m.types}.Marshal(detail)
		if err != nil {
			text, err = protojson.Marshal(detail)
		}
		if err != nil {
			texts := strings.FieldsFunc(string(detail.Value), func(r rune) bool { return r < ' ' || r > '~' })
			text, _ = json.Marshal(map[string]any{"@type": detail.TypeUrl, "texts": texts}) // strings cannot fail
		}
		all = append(all, compact(text))
	}
	return "[" + strings.Join(all, ",") + "]"
}

// Open begins a call whose messages are of the type *[]byte. It takes any number of answers, so
// that the library makes no status of its own about them.
func (m *Method) Open(ctx context.Context, conn grpc.ClientConnInterface) (grpc.ClientStream, error) {
	both := &grpc.StreamDesc{ClientStreams: m.IsStreamingClient(), ServerStreams: true}
	return conn.NewStream(ctx, both, "/"+m.Name, grpc.ForceCodec(raw{}))
}

// raw leaves messages as they are.
type raw struct{}

func (raw) Name() string                  { return "" } // the content type stays application/grpc
func (raw) Marshal(v any) ([]byte, error) { return *v.(*[]byte), nil }

func (raw) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = data
	return nil
}

// Outline returns the fields of a message and of those in it, with their types.
func Outline(m protoreflect.MessageDescriptor) string { return outline(m, 2) }

func outline(m protoreflect.MessageDescriptor, depth int) string {
	if depth == 0 {
		return "{…}"
	}
	var all []string
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		kind := f.Kind().String()
		if f.IsMap() {
			kind = "map"
		} else if f.Message() != nil {
			kind = outline(f.Message(), depth-1)
		}
		if f.IsList() {
			kind = "[" + kind + "]"
		}
		all = append(all, f.JSONName()+": "+kind)
	}
	return "{" + strings.Join(all, ", ") + "}"
}
