package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"schism/targetnode/failpoint"
	"schism/targetnode/kv"
	"schism/targetnode/raft"
)

const (
	// maxBody leaves space for a cas with two values of the greatest size.
	maxBody = 2*kv.MaxValueBytes + 64<<10
	// maxRequests limits the concurrent operations. More of them would only wait in memory.
	maxRequests = 8192
)

// handler serves the clients.
type handler struct {
	node    Node
	timeout time.Duration
	slots   chan struct{} // contains a token for each pending operation
}

// Handler serves POST /v1/op, GET /v1/state, GET /status and GET /metrics. If the node has not
// finished an operation within timeout, the answer is NotServed or Unknown.
func Handler(node Node, timeout time.Duration) http.Handler {
	h := &handler{node: node, timeout: timeout, slots: make(chan struct{}, maxRequests)}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/op", h.op)
	mux.HandleFunc("GET /v1/state", h.state)
	mux.HandleFunc("GET /status", h.status)
	mux.Handle("GET /metrics", node.Metrics())
	return mux
}

func (h *handler) op(w http.ResponseWriter, r *http.Request) {
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	default:
		h.fail(w, &Error{Outcome: Busy, Why: "too many operations are pending at this node"})
		return
	}
	if h.node.Armed() {
		// The body contains the key too, but it must not be read yet.
		h.pass(failpoint.RequestBeforeRead, r.URL.Query().Get("key"), 0)
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if err != nil {
		if errors.As(err, new(*http.MaxBytesError)) {
			refuse(w, http.StatusRequestEntityTooLarge, "the body is larger than "+strconv.Itoa(maxBody)+" bytes")
			return
		}
		refuse(w, http.StatusBadRequest, "read the body: "+err.Error())
		return
	}
	c, err := decodeCommand(body)
	if err != nil {
		refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	began := time.Now()
	result, err := h.do(r.Context(), &c)
	h.node.Observe(c.Op, outcome(result, err), time.Since(began))
	if err != nil {
		h.fail(w, err)
		return
	}
	h.pass(failpoint.ReplyBeforeWrite, c.Key, result.Applied)
	if h.node.Armed() {
		// The failpoint may hold the connection after this answer, so the client must not use it again.
		w.Header().Set("Connection", "close")
	}
	write(w, http.StatusOK, appendResult(make([]byte, 0, 64+len(result.Value)), result))
	if h.node.Armed() {
		_ = http.NewResponseController(w).Flush() // send it now, because the process may be about to end
		h.pass(failpoint.ReplyAfterWrite, c.Key, result.Applied)
	}
}

func (h *handler) do(ctx context.Context, c *kv.Command) (kv.Result, error) {
	if result, ok := h.node.Alone(c); ok { // a local read needs no time limit
		return result, nil
	}
	ctx, cancel := context.WithTimeout(ctx, h.timeout)
	defer cancel()
	return h.node.Do(ctx, c)
}

// pass passes a failpoint. If the failpoint fails, the connection fails too.
func (h *handler) pass(point failpoint.Name, key string, index raft.Index) {
	if h.node.Armed() && h.node.Pass(point, key, index) != nil {
		panic(http.ErrAbortHandler)
	}
}

// appendResult encodes the answer without encoding/json, which would escape <, > and & inside the
// value. The client must get the value back byte by byte, as the store compares it.
func appendResult(buf []byte, r kv.Result) []byte {
	if r.Refused != "" {
		buf = append(buf, `{"ok":false,"error":`...)
		buf = strconv.AppendQuote(buf, r.Refused)
		buf = appendField(buf, "found", r.Value)
	} else {
		buf = append(buf, `{"ok":true`...)
		buf = appendField(buf, "value", r.Value)
	}
	buf = append(buf, `,"applied":`...)
	buf = strconv.AppendUint(buf, uint64(r.Applied), 10)
	return append(buf, "}\n"...)
}

func appendField(buf []byte, name string, value json.RawMessage) []byte {
	if value == nil {
		return buf
	}
	buf = append(buf, `,"`...)
	buf = append(buf, name...)
	buf = append(buf, `":`...)
	return append(buf, value...)
}

// state returns the values after exactly the entry that it names. It promises nothing else: the
// node may be behind.
func (h *handler) state(w http.ResponseWriter, _ *http.Request) {
	s := h.node.Snapshot()
	answer(w, http.StatusOK, struct {
		Applied uint64                     `json:"applied"`
		Term    uint64                     `json:"term"` // of that entry
		State   map[string]json.RawMessage `json:"state"`
	}{uint64(s.Applied), uint64(s.Term), s.Values})
}

func (h *handler) status(w http.ResponseWriter, _ *http.Request) {
	answer(w, http.StatusOK, h.node.Status())
}

// outcome describes the result of an operation in a word.
func outcome(r kv.Result, err error) string {
	e, known := errors.AsType[*Error](err)
	switch {
	case known:
		return e.Outcome.String()
	case err != nil:
		return Unknown.String()
	case r.Refused != "":
		return "refused"
	}
	return "ok"
}

func (h *handler) fail(w http.ResponseWriter, err error) {
	e, known := errors.AsType[*Error](err)
	if !known {
		e = &Error{Outcome: Unknown, Why: err.Error()}
	}
	answer(w, e.Outcome.status(), e)
}

// refuse answers an invalid request, which never reaches the node.
func refuse(w http.ResponseWriter, status int, why string) {
	answer(w, status, map[string]string{"error": why})
}

// answer encodes the body before it sends the status, so that a body that cannot be encoded becomes
// an internal error.
func answer(w http.ResponseWriter, status int, body any) {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	if err := e.Encode(body); err != nil {
		answer(w, http.StatusInternalServerError, map[string]string{"error": "encode the answer: " + err.Error()})
		return
	}
	write(w, status, text.Bytes())
}

func write(w http.ResponseWriter, status int, body []byte) {
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body) // if it fails, the client notices
}
