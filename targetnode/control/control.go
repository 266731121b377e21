package control

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"schism/targetnode/failpoint"
)

// Node is the node behind the interface.
type Node interface {
	Points() *failpoint.Set
	// Log returns the entries about a key that are on this node's disk.
	Log(ctx context.Context, key string) (Log, error)
	// Clock returns the readings and the rate of the node's clock.
	Clock() Clock
	SetClock(ctx context.Context, rate float64, offset time.Duration) error
	// Transfer starts a leadership transfer to the named node.
	Transfer(ctx context.Context, to string) error
	// HoldElections stops the node's election timer, or starts it again.
	HoldElections(ctx context.Context, hold bool) error
	// ElectionsHeld reports whether the election timer is stopped.
	ElectionsHeld(ctx context.Context) (bool, error)
	// Campaign starts an election.
	Campaign(ctx context.Context) error
	// Membership returns the members of the cluster, as the node knows them.
	Membership() Membership
	// ChangeMembership changes the membership, and waits until the change is committed.
	ChangeMembership(ctx context.Context, c Change) (Membership, error)
}

// ErrNow means that the node cannot do this in its present state.
var ErrNow = errors.New("not now")

// ErrUnknown means that the node does not know whether the request will take effect.
var ErrUnknown = errors.New("unknown")

// Log contains the entries about one key that are on a node's disk.
type Log struct {
	Node    string  `json:"node"`
	Term    uint64  `json:"term"`
	Commit  uint64  `json:"commit"`
	First   uint64  `json:"first"` // index of the log's first entry; earlier entries are only in the snapshot
	Entries []Entry `json:"entries"`
}

// Entry is a command on the key.
type Entry struct {
	Index uint64          `json:"index"`
	Term  uint64          `json:"term"`
	Value json.RawMessage `json:"value"` // null if the command writes none
}

// Clock contains the readings and the rate of a node's clock.
type Clock struct {
	Rate   float64        `json:"rate"`    // of the monotonic clock
	Offset failpoint.Span `json:"offset"`  // of the wall clock
	NowNS  int64          `json:"now_ns"`  // reading of the monotonic clock, whose origin is arbitrary
	WallNS int64          `json:"wall_ns"` // reading of the wall clock, since 1970
}

const (
	maxBody = 64 << 10
	maxRate = 1000
)

type handler struct{ node Node }

// Handler serves the interface.
func Handler(node Node) http.Handler {
	h := &handler{node}
	mux := http.NewServeMux()
	mux.Handle("GET /v1/failpoints", endpoint(h.failpoints))
	mux.Handle("PUT /v1/failpoints/{name}", endpoint(h.arm))
	mux.Handle("DELETE /v1/failpoints/{name}", endpoint(h.disarm))
	mux.Handle("DELETE /v1/failpoints", endpoint(h.disarmAll))
	mux.HandleFunc("GET /v1/announcements", h.announcements)
	mux.Handle("GET /v1/log", endpoint(h.log))
	mux.Handle("GET /v1/clock", endpoint(h.clock))
	mux.Handle("PUT /v1/clock", endpoint(h.setClock))
	mux.Handle("POST /v1/transfer", endpoint(h.transfer))
	mux.Handle("PUT /v1/election", endpoint(h.election))
	mux.Handle("GET /v1/election", endpoint(h.electionHeld))
	mux.Handle("POST /v1/campaign", endpoint(h.campaign))
	mux.Handle("GET /v1/membership", endpoint(h.membership))
	mux.Handle("POST /v1/membership", endpoint(h.changeMembership))
	return http.MaxBytesHandler(mux, maxBody)
}

// endpoint returns the body of the answer to a request, or why it refuses the request.
type endpoint func(*http.Request) (body any, err error)

// done is the body of an answer that only reports success.
var done struct{}

// unavailable is the error of a question that the node cannot answer now.
type unavailable struct{ error }

func (e endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := e(r)
	switch {
	case errors.As(err, new(unavailable)):
		refuse(w, http.StatusServiceUnavailable, err)
	case errors.Is(err, ErrNow):
		refuse(w, http.StatusConflict, err)
	case errors.Is(err, ErrUnknown):
		refuse(w, http.StatusGatewayTimeout, err)
	case err != nil:
		refuse(w, http.StatusBadRequest, err)
	default:
		answer(w, http.StatusOK, body)
	}
}

func (h *handler) failpoints(*http.Request) (any, error) { return h.node.Points().States(), nil }

func (h *handler) arm(r *http.Request) (any, error) {
	var arm failpoint.Arm
	if err := read(r, &arm); err != nil {
		return nil, err
	}
	return done, h.node.Points().Arm(failpoint.Name(r.PathValue("name")), arm)
}

func (h *handler) disarm(r *http.Request) (any, error) {
	return done, h.node.Points().Disarm(failpoint.Name(r.PathValue("name")))
}

func (h *handler) disarmAll(*http.Request) (any, error) {
	h.node.Points().DisarmAll()
	return done, nil
}

// announcements streams the announcements of failpoints, one JSON object per line, until the client
// or the node ends. It sends the status line only when the client can no longer miss an
// announcement.
func (h *handler) announcements(w http.ResponseWriter, r *http.Request) {
	stream := h.node.Points().Listen()
	defer h.node.Points().Unlisten(stream)
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)
	out := http.NewResponseController(w)
	if out.Flush() != nil {
		return
	}
	lines := json.NewEncoder(w)
	for {
		select {
		case <-r.Context().Done():
			return
		case a, open := <-stream.C:
			if !open {
				return
			}
			err := errors.Join(lines.Encode(a.Announcement), out.Flush())
			a.Told()
			if err != nil {
				return
			}
		}
	}
}

func (h *handler) log(r *http.Request) (any, error) {
	key := r.URL.Query().Get("key")
	if key == "" {
		return nil, errors.New("key is missing: use /v1/log?key=x")
	}
	log, err := h.node.Log(r.Context(), key)
	if err != nil {
		return nil, unavailable{err}
	}
	return log, nil
}

func (h *handler) clock(*http.Request) (any, error) { return h.node.Clock(), nil }

func (h *handler) setClock(r *http.Request) (any, error) {
	now := h.node.Clock() // missing fields keep their present values
	c := struct {
		Rate   float64        `json:"rate"`
		Offset failpoint.Span `json:"offset"`
	}{now.Rate, now.Offset}
	if err := read(r, &c); err != nil {
		return nil, err
	}
	if c.Rate < 0 || c.Rate > maxRate {
		return nil, fmt.Errorf("the rate is %v: it must be between 0 (the clock stands still) and %d", c.Rate, maxRate)
	}
	return done, h.node.SetClock(r.Context(), c.Rate, time.Duration(c.Offset))
}

func (h *handler) transfer(r *http.Request) (any, error) {
	var to struct {
		To string `json:"to"`
	}
	if err := read(r, &to); err != nil {
		return nil, err
	}
	return done, h.node.Transfer(r.Context(), to.To)
}

func (h *handler) electionHeld(r *http.Request) (any, error) {
	held, err := h.node.ElectionsHeld(r.Context())
	if err != nil {
		return nil, unavailable{err}
	}
	return map[string]bool{"hold": held}, nil
}

func (h *handler) election(r *http.Request) (any, error) {
	var timer struct {
		Hold *bool `json:"hold"`
	}
	if err := read(r, &timer); err != nil {
		return nil, err
	}
	if timer.Hold == nil {
		return nil, errors.New(`hold is missing: true or false`)
	}
	return done, h.node.HoldElections(r.Context(), *timer.Hold)
}

func (h *handler) campaign(r *http.Request) (any, error) {
	return done, h.node.Campaign(r.Context())
}

// read decodes a body strictly. An unknown field is an error, because the sender expects an effect
// that it does not have.
func read(r *http.Request, v any) error {
	d := json.NewDecoder(r.Body)
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("read the body: %w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("there is more text after the JSON object")
	}
	return nil
}

func refuse(w http.ResponseWriter, status int, err error) {
	answer(w, status, map[string]string{"error": err.Error()})
}

// answer encodes the body before it sends the status, so that a body that cannot be encoded becomes
// an internal error.
func answer(w http.ResponseWriter, status int, body any) {
	text, err := json.Marshal(body)
	if err != nil {
		refuse(w, http.StatusInternalServerError, fmt.Errorf("encode the answer: %w", err))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // if it fails, the client notices
}
