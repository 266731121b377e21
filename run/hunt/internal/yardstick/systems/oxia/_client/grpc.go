package main

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// refusal is the error of a request that had no effect.
type refusal struct {
	error
	leader string // the address of the node to ask instead, if the server has named one
}

var client = func() *http.Client {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	return &http.Client{Transport: &http.Transport{Protocols: &protocols}}
}()

// call sends a request for shard 0, and returns the one message of the response.
func call(address, method string, request message) (message, error) {
	request = request.number(1, 0)
	frame := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
	// net/http cannot read this kind of body twice, so it never repeats the request.
	response, err := client.Post("http://"+address+"/io.oxia.proto.v1.OxiaClient/"+method, "application/grpc",
		io.MultiReader(bytes.NewReader(frame)))
	if failure := new(net.OpError); errors.As(err, &failure) && failure.Op == "dial" {
		return nil, refusal{error: err}
	} else if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	frame, err = io.ReadAll(response.Body)
	header := func(name string) string { return cmp.Or(response.Trailer.Get(name), response.Header.Get(name)) }
	if err != nil {
		return nil, err
	} else if header("grpc-status") == "0" && len(frame) > 5 {
		return frame[5:], nil
	}
	err = fmt.Errorf("code %s: %s", header("grpc-status"), header("grpc-message"))
	// The details are a Status with an ErrorInfo. Only refusals name a leader there.
	status, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(header("grpc-status-details-bin"), "="))
	for _, entry := range message(status).field(3).field(2).fields(3) {
		if string(entry.field(1)) == "leader" {
			return nil, refusal{err, string(entry.field(2))}
		}
	}
	return nil, err
}

// message is a message of Protocol Buffers in its wire format.
type message []byte

func (m message) bytes(n protowire.Number, value []byte) message {
	return protowire.AppendBytes(protowire.AppendTag(m, n, protowire.BytesType), value)
}

func (m message) number(n protowire.Number, value int64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, n, protowire.VarintType), uint64(value))
}

// fields returns the values of all fields with a number.
func (m message) fields(n protowire.Number) (all []message) {
	for {
		number, kind, length := protowire.ConsumeField(m)
		if length < 0 {
			return all
		}
		if number == n {
			value := m[protowire.SizeTag(n):length]
			if kind == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			all = append(all, value)
		}
		m = m[length:]
	}
}

func (m message) field(n protowire.Number) message { return append(m.fields(n), nil)[0] }

func (m message) numberAt(n protowire.Number) int64 {
	value, _ := protowire.ConsumeVarint(m.field(n))
	return int64(value)
}
