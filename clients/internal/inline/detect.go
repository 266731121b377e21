package inline

import (
	"context"
	"errors"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"schism/clients/internal/protos"
)

// Detected is what a port has shown of itself.
type Detected struct {
	Protocol string // the field of its requests, such as resp; empty: unknown
	// Proposal is nil unless the server has the reflection of gRPC.
	Proposal *protos.Proposal
}

// detectTime limits each question of Detect. A server may wait for more of a foreign request.
const detectTime = time.Second

// Detect finds the protocol at an address, with requests that change nothing.
func Detect(ctx context.Context, address string) (d Detected) {
	// try calls use with a new connection, unless the protocol is known.
	try := func(dial func(context.Context, string, *Link) (connection, error), use func(context.Context, connection)) {
		if d.Protocol != "" {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, detectTime)
		defer cancel()
		if conn, err := dial(ctx, address, new(Link)); err == nil {
			defer conn.close()
			use(ctx, conn)
		}
	}
	try(dialGRPC, func(ctx context.Context, conn connection) {
		set, err := protos.Reflect(ctx, conn.(*channel))
		if err == nil {
			d = Detected{"grpc", set.Propose()}
		} else if errors.Is(err, protos.ErrNoReflection) || status.Code(err) == codes.Unauthenticated {
			d.Protocol = "grpc"
		}
	})
	try(dialStream, func(ctx context.Context, conn connection) {
		_, err := command{"PING"}.exchange(ctx, conn)
		if err == nil {
			d.Protocol = "resp"
		} else if strings.Contains(err.Error(), "HTTP/1.") {
			d.Protocol = "http"
		}
	})
	try(dialStream, func(ctx context.Context, conn connection) {
		a, err := jsonRequest{text: []byte(`{"jsonrpc":"2.0","id":1,"method":"echo","params":[]}`)}.exchange(ctx, conn)
		if err == nil && strings.HasPrefix(a.text, "{") {
			d.Protocol = "json"
		}
	})
	return d
}
