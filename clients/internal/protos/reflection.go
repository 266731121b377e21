package protos

import (
	"context"
	"errors"
	"io"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// ErrNoReflection is the error of a server that does not describe itself.
var ErrNoReflection = errors.New("the server has no reflection: name its .proto files under client, as proto: FILE")

// Reflect asks a server for its methods. An error that may pass is a status of gRPC.
func Reflect(ctx context.Context, server grpc.ClientConnInterface) (*Set, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, version := range []string{"v1", "v1alpha"} { // they have the same messages
		stream, err := server.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true},
			"/grpc.reflection."+version+".ServerReflection/ServerReflectionInfo")
		m := mirror{stream, make(sources)}
		if err == nil {
			err = m.readAll()
		}
		if err == nil {
			return m.files.link(), nil
		} else if status.Code(err) != codes.Unimplemented {
			return nil, status.Convert(err).Err()
		}
	}
	return nil, ErrNoReflection
}

// mirror is one conversation with the reflection of a server.
type mirror struct {
	stream grpc.ClientStream
	files  sources
}

func (m mirror) readAll() error {
	list, err := m.ask(&reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_ListServices{ListServices: "*"},
	})
	for _, service := range list.GetListServicesResponse().GetService() {
		if err == nil && !strings.HasPrefix(service.Name, "grpc.reflection.") {
			_, err = m.ask(&reflection.ServerReflectionRequest{
				MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: service.Name},
			})
		}
	}
	return err
}

// ask keeps the files of the answer, and asks for their imports. A server may lack any of them.
func (m mirror) ask(request *reflection.ServerReflectionRequest) (*reflection.ServerReflectionResponse, error) {
	answer := new(reflection.ServerReflectionResponse)
	if err := m.stream.SendMsg(request); err != nil && err != io.EOF { // RecvMsg has the cause of an EOF
		return nil, err
	}
	if err := m.stream.RecvMsg(answer); err != nil {
		return nil, err
	}
	var imports []string
	for _, encoded := range answer.GetFileDescriptorResponse().GetFileDescriptorProto() {
		file := new(descriptorpb.FileDescriptorProto)
		if proto.Unmarshal(encoded, file) == nil && m.files[file.GetName()] == nil {
			m.files[file.GetName()], imports = file, append(imports, file.Dependency...)
		}
	}
	for _, name := range imports {
		if m.files[name] != nil {
			continue
		}
		_, err := m.ask(&reflection.ServerReflectionRequest{
			MessageRequest: &reflection.ServerReflectionRequest_FileByFilename{FileByFilename: name},
		})
		if err != nil {
			return nil, err
		}
	}
	return answer, nil
}
