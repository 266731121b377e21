package jsonhttp

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func TestPlainClient(t *testing.T) {
	var connections atomic.Int32
	arrived, release := make(chan struct{}), make(chan struct{})
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		if string(text) == "3" {
			close(arrived)
			<-release
		}
		_, _ = w.Write(text)
	}))
	server.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			connections.Add(1)
		}
	}
	server.Start()
	defer server.Close()
	client := NewPlainClient()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	echo := func(digit byte, wantConnections int32) {
		t.Helper()
		var got byte
		_, _, err := Post(ctx, client, server.URL, []byte{'0' + digit}, &got)
		if err != nil || got != digit || connections.Load() != wantConnections {
			t.Fatalf("sent %d, got %d over connection %d: %v", digit, got, connections.Load(), err)
		}
	}
	echo(1, 1)
	echo(2, 1)

	impatient, giveUp := context.WithCancel(ctx)
	go func() { <-arrived; giveUp() }()
	_, sent, err := Post(impatient, client, server.URL, []byte("3"), new(int))
	if close(release); err == nil || !sent {
		t.Fatalf("a request without an answer: sent %v, %v", sent, err)
	}
	echo(4, 2)

	server.CloseClientConnections()
	echo(5, 3)

	server.Close()
	if _, sent, err := Post(ctx, client, server.URL, []byte("6"), new(int)); err == nil || sent {
		t.Errorf("a request without a server: sent %v, %v", sent, err)
	}
}
