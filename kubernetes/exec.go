package kubernetes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/coder/websocket"

	"schism/cluster"
	"schism/internal/wait"
)

// The channels of a command's connection: the first byte of each message.
const (
	toStdin, fromStdout, fromStderr, ended, closed = 0, 1, 2, 3, 255

	// channels is the first version in which the input can end before the output.
	channels = "v5.channel.k8s.io"
)

// stream is a command that runs in a container. It implements mesh.Input.
type stream struct {
	conn *websocket.Conn
	life context.Context // ends with close
	end  context.CancelFunc
}

// exec starts a command in a container of a pod.
func (a *API) exec(ctx context.Context, namespace, pod, container string, command []string) (*stream, error) {
	client, header, err := a.client()
	if err != nil {
		return nil, err
	}
	query := url.Values{"container": {container}, "command": command, "stdin": {"true"}, "stdout": {"true"},
		"stderr": {"true"}}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	conn, answer, err := websocket.Dial(ctx, a.Server+podPath(namespace, pod)+"/exec?"+query.Encode(),
		&websocket.DialOptions{HTTPClient: client, HTTPHeader: header, Subprotocols: []string{channels}})
	if err != nil && answer != nil && answer.Body != nil {
		text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<12))
		return nil, refusal{answer.StatusCode, strings.TrimSpace(string(text))}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot run a command in pod %s: %w", pod, err)
	}
	if conn.Subprotocol() != channels {
		return nil, errors.Join(errors.New("the cluster is too old: it needs Kubernetes 1.30 or newer"), conn.CloseNow())
	}
	conn.SetReadLimit(-1)
	s := &stream{conn: conn}
	s.life, s.end = context.WithCancel(context.Background())
	go s.keepOpen()
	return s, nil
}

// keepOpen keeps something between us and the API server from closing a connection that seems idle.
func (s *stream) keepOpen() {
	for wait.For(s.life, 20*time.Second) {
		if s.conn.Ping(s.life) != nil {
			return
		}
	}
}

// largestMessage is less than what any part of the way refuses.
const largestMessage = 32 << 10

func (s *stream) Write(p []byte) (n int, err error) {
	message := make([]byte, 0, min(len(p), largestMessage)+1)
	for part := range slices.Chunk(p, largestMessage) {
		message = append(append(message[:0], toStdin), part...)
		if err := s.write(message); err != nil {
			return n, err
		}
		n += len(part)
	}
	return n, nil
}

// writeTime limits the time for one message: see mesh.Conn.
const writeTime = 30 * time.Second

func (s *stream) write(message []byte) error {
	ctx, cancel := context.WithTimeout(s.life, writeTime)
	defer cancel()
	return s.conn.Write(ctx, websocket.MessageBinary, message)
}

// SetWriteDeadline does nothing: each Write has its own limit.
func (s *stream) SetWriteDeadline(time.Time) error { return nil }

// endInput ends the input of the command.
func (s *stream) endInput() error { return s.write([]byte{closed, toStdin}) }

// Close gives up the command. It may go on, without input and output.
func (s *stream) Close() error {
	s.end()
	return s.conn.CloseNow()
}

// exitError is the status of a command that failed.
type exitError int

func (e exitError) Error() string { return "exit status " + strconv.Itoa(int(e)) }

// copy writes the output of the command until it exits. A status other than 0 is an exitError.
func (s *stream) copy(stdout, stderr io.Writer) error {
	for {
		_, message, err := s.conn.Read(s.life)
		if err != nil {
			return fmt.Errorf("the connection to a command broke: %w", err)
		}
		if len(message) == 0 {
			continue
		}
		switch message[0] {
		case fromStdout:
			_, err = stdout.Write(message[1:])
		case fromStderr:
			_, err = stderr.Write(message[1:])
		case ended:
			return statusOf(message[1:])
		}
		if err != nil {
			return err
		}
	}
}

func statusOf(text []byte) error {
	var status struct {
		Status, Reason, Message string
		Details                 struct {
			Causes []struct{ Reason, Message string }
		}
	}
	if err := json.Unmarshal(text, &status); err != nil {
		return fmt.Errorf("a command ended with %.200q: %w", text, err)
	}
	if status.Status == "Success" {
		return nil
	}
	for _, cause := range status.Details.Causes {
		if code, err := strconv.Atoi(cause.Message); err == nil && cause.Reason == "ExitCode" {
			return exitError(code)
		}
	}
	return errors.New(status.Message)
}

// run runs a command in a container, and copies its standard output to out.
func (a *API) run(
	ctx context.Context, namespace, pod, container string, in io.Reader, out io.Writer, command []string,
) error {
	s, err := a.exec(ctx, namespace, pod, container, command)
	if err != nil {
		return err
	}
	defer s.Close()
	defer context.AfterFunc(ctx, func() { s.Close() })()
	if in != nil {
		if _, err := io.Copy(s, in); err != nil {
			return err
		}
	}
	if err := s.endInput(); err != nil {
		return err
	}
	var stderr bytes.Buffer
	err = s.copy(out, &stderr)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if status := exitError(0); errors.As(err, &status) {
		stdout := ""
		if kept, ok := out.(fmt.Stringer); ok {
			stdout = kept.String()
		}
		err = cluster.CommandError(command, status.Error(), stdout, stderr.String())
	}
	return err
}
