package raftkv

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/systems"
)

// Controlled reports whether the nodes open their control port.
func (r *Store) Controlled() bool { return r.Control }

// Failpoints returns the failpoints of the bundled store.
func (r *Store) Failpoints() []string {
	return []string{
		"request.before-read", "append.before-fsync", "append.after-fsync", "ae.before-send", "follower.after-fsync",
		"ack.hold",
		"commit.advanced", "apply.before", "apply.after", "reply.before-write", "reply.after-write",
		"snapshot.before-rename", "lease.before-renew",
	}
}

// Within returns a control that uses the control ports of the nodes.
func (r *Store) Within(c cluster.Cluster) nemesis.Control {
	return &control{target: r, cluster: c, http: jsonhttp.NewClient()}
}

// Release disarms every failpoint, resets both clocks, and lets the election timer run.
func (r *Store) Release(ctx context.Context, n cluster.Node) (left []string, err error) {
	c := &control{target: r, cluster: n.Cluster, http: jsonhttp.NewClient()}
	defer c.http.CloseIdleConnections()
	for _, release := range []func(context.Context, string) ([]string, error){c.disarmAll, c.resetClocks,
		c.resumeElections} {
		found, err := release(ctx, n.Name)
		left = append(left, found...)
		if err != nil {
			return left, err
		}
	}
	return left, nil
}

// Announcements reads the stream GET /v1/announcements.
func (r *Store) Announcements(
	ctx context.Context, n cluster.Node, open func(), heard func(history.Announcement),
) error {
	client := jsonhttp.NewClient()
	defer client.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.Address(systems.ControlPort)+
		"/v1/announcements", nil)
	if err != nil {
		return err
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("announcements of %s: %s", n.Name, resp.Status)
	}
	open()
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		var a history.Announcement
		if err := json.Unmarshal(lines.Bytes(), &a); err != nil {
			return fmt.Errorf("announcements of %s: %w", n.Name, err)
		}
		heard(a)
	}
	return lines.Err()
}

type control struct {
	target  *Store
	cluster cluster.Cluster
	http    *http.Client
}

// do sends a request to the control port of a node. Body and answer are JSON; nil means none.
func (c *control) do(ctx context.Context, node, method, path string, body, answer any) error {
	var sent io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return err
		}
		sent = bytes.NewReader(data)
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://"+c.cluster.Address(node, systems.ControlPort)+path, sent)
	if err != nil {
		return err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode >= 300:
		return fmt.Errorf("%s %s: %s: %.300s", method, path, resp.Status, bytes.TrimSpace(data))
	case answer == nil:
		return nil
	}
	return json.Unmarshal(data, answer)
}

func failpointPath(name string) string { return "/v1/failpoints/" + url.PathEscape(name) }

func (c *control) Arm(ctx context.Context, node string, t nemesis.Trap) error {
	arm := struct {
		Action string `json:"action"`
		For    string `json:"for,omitempty"`
		Hit    int    `json:"hit,omitempty"`
		Every  bool   `json:"every,omitempty"`
		Peer   string `json:"peer,omitempty"`
		Key    string `json:"key,omitempty"`
		Index  uint64 `json:"index,omitempty"`
	}{Action: t.Action, Hit: t.Hit, Every: t.Every, Peer: t.Peer, Key: t.Key}
	if t.For > 0 {
		arm.For = t.For.String()
	}
	if t.Index != nil {
		arm.Index = *t.Index
	}
	return c.do(ctx, node, http.MethodPut, failpointPath(t.Name), arm, nil)
}

func (c *control) Disarm(ctx context.Context, node, name string) error {
	return c.do(ctx, node, http.MethodDelete, failpointPath(name), nil, nil)
}

func (c *control) Armed(ctx context.Context, node, name string) (bool, error) {
	armed, err := c.points(ctx, node)
	if err != nil {
		return false, err
	}
	is, known := armed[name]
	if !known {
		return false, fmt.Errorf("%s has no failpoint %s", node, name)
	}
	return is, nil
}

// points returns all failpoints of a node, and whether they are armed.
func (c *control) points(ctx context.Context, node string) (map[string]bool, error) {
	var states []struct {
		Name  string
		Armed json.RawMessage
	}
	if err := c.do(ctx, node, http.MethodGet, "/v1/failpoints", nil, &states); err != nil {
		return nil, err
	}
	armed := make(map[string]bool, len(states))
	for _, s := range states {
		armed[s.Name] = len(s.Armed) > 0 && string(s.Armed) != "null"
	}
	return armed, nil
}

func (c *control) Durable(ctx context.Context, node, key string) ([]nemesis.LogEntry, error) {
	var log struct{ Entries []nemesis.LogEntry }
	err := c.do(ctx, node, http.MethodGet, "/v1/log?key="+url.QueryEscape(key), nil, &log)
	return log.Entries, err
}

func (c *control) Transfer(ctx context.Context, node, to string) error {
	return c.do(ctx, node, http.MethodPost, "/v1/transfer", map[string]string{"to": to}, nil)
}

func (c *control) HoldElection(ctx context.Context, node string, hold bool) error {
	return c.do(ctx, node, http.MethodPut, "/v1/election", map[string]bool{"hold": hold}, nil)
}

func (c *control) ElectionHeld(ctx context.Context, node string) (bool, error) {
	var election struct{ Hold bool }
	err := c.do(ctx, node, http.MethodGet, "/v1/election", nil, &election)
	return election.Hold, err
}

func (c *control) Campaign(ctx context.Context, node string) error {
	return c.do(ctx, node, http.MethodPost, "/v1/campaign", nil, nil)
}

func (c *control) Role(ctx context.Context, node string) (history.Role, error) {
	status, err := c.target.Status(ctx, cluster.Node{Name: node, Cluster: c.cluster})
	return status.Role, err
}

func (c *control) SetRate(ctx context.Context, node string, rate float64) error {
	return c.do(ctx, node, http.MethodPut, "/v1/clock", map[string]any{"rate": rate}, nil)
}

// SetWallClock implements cluster.WallClocks. It is for machines on which schism cannot change the
// clock of a program.
func (c *control) SetWallClock(ctx context.Context, node string, s cluster.ClockShift) error {
	if s.Gain != 0 {
		return errors.New("the wall clock of raft-kv can be set, but always runs at the right speed")
	}
	return c.do(ctx, node, http.MethodPut, "/v1/clock", map[string]any{"offset": s.Offset.String()}, nil)
}

// ReadWallClock implements cluster.WallClocks.
func (c *control) ReadWallClock(ctx context.Context, node string) ([]cluster.ClockReading, error) {
	var clock struct {
		Wall int64 `json:"wall_ns"`
	}
	began := time.Now()
	err := c.do(ctx, node, http.MethodGet, "/v1/clock", nil, &clock)
	right := began.Add(time.Since(began) / 2)
	return []cluster.ClockReading{{Shown: time.Unix(0, clock.Wall), Right: right}}, err
}

func (c *control) Clock(ctx context.Context, node string) (time.Duration, error) {
	var clock struct {
		Now int64 `json:"now_ns"`
	}
	err := c.do(ctx, node, http.MethodGet, "/v1/clock", nil, &clock)
	return time.Duration(clock.Now), err
}

// disarmAll, resetClocks and resumeElections are the steps of Release.

func (c *control) disarmAll(ctx context.Context, node string) (left []string, err error) {
	armed, err := c.points(ctx, node)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(armed)) {
		if armed[name] {
			left = append(left, "the failpoint "+name+" was still armed; it is disarmed")
		}
	}
	return left, c.do(ctx, node, http.MethodDelete, "/v1/failpoints", nil, nil)
}

func (c *control) resetClocks(ctx context.Context, node string) (left []string, err error) {
	var clock struct {
		Rate   float64
		Offset string
	}
	if err := c.do(ctx, node, http.MethodGet, "/v1/clock", nil, &clock); err != nil {
		return nil, err
	}
	offset, err := time.ParseDuration(clock.Offset)
	if err != nil {
		return nil, fmt.Errorf("the offset of a wall clock: %w", err)
	}
	if clock.Rate != 1 {
		left = append(left, fmt.Sprintf("the clock still ran at rate %g; it is reset to 1", clock.Rate))
	}
	if offset != 0 {
		left = append(left, fmt.Sprintf("the wall clock was still off by %v; it is reset", offset))
	}
	return left, c.do(ctx, node, http.MethodPut, "/v1/clock", map[string]any{"rate": 1, "offset": "0s"}, nil)
}

func (c *control) resumeElections(ctx context.Context, node string) (left []string, err error) {
	held, err := c.ElectionHeld(ctx, node)
	if err != nil || !held {
		return nil, err
	}
	return []string{"the election timer was still held; it runs again"}, c.HoldElection(ctx, node, false)
}
