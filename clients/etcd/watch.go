package etcd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"schism/clients"
	"schism/clients/jsonhttp"
	"schism/history"
	"schism/workload"
)

// A watch waits this long for its first events, and then for more. etcd serves a watch that begins
// in the past every 100 ms, and from then on with each change.
const firstEvents, moreEvents = 300 * time.Millisecond, 40 * time.Millisecond

// watchResponse is one message of the stream of a watch.
type watchResponse struct {
	Result struct {
		Created, Canceled bool
		CompactRevision   int64  `json:"compact_revision,string"`
		CancelReason      string `json:"cancel_reason"`
		Events            []struct {
			Type string
			KV   struct {
				Value    []byte
				Revision int64 `json:"mod_revision,string"`
			}
		}
	}
	Error json.RawMessage
}

// watch opens a watch at a revision, takes the events of a short time, and closes it.
func (c *client) watch(ctx context.Context, op workload.Op) workload.Answer {
	stream, stop := context.WithCancel(ctx)
	defer stop()
	body := history.Encode(map[string]any{"create_request": map[string]any{
		"key": []byte(c.driver.prefix + op.Key), "start_revision": history.Text(op.Value)}})
	request, err := http.NewRequestWithContext(stream, http.MethodPost, c.url+"/v3/watch", bytes.NewReader(body))
	if err != nil {
		return clients.NotSent(err.Error())
	}
	response, err := c.http.Do(request)
	if err != nil {
		return workload.Unknown(op, clients.Reason(ctx, err))
	}
	defer response.Body.Close()
	var records []history.Record
	var timer *time.Timer // nil until the member has created the watch
	for messages := json.NewDecoder(response.Body); err == nil; {
		var m watchResponse
		switch err = messages.Decode(&m); {
		case err != nil:
		case m.Result.CompactRevision > 0 && len(records) == 0:
			return workload.Answer{Kind: history.Fail, Error: history.Compacted, Found: history.Int(m.Result.CompactRevision)}
		case m.Result.Canceled || m.Error != nil || !m.Result.Created && timer == nil:
			c.login.token = "" // it may be the cause
			err = errors.New(cmp.Or(m.Result.CancelReason, fmt.Sprintf("%s %.200s", response.Status, string(m.Error))))
		case timer == nil:
			timer = time.AfterFunc(firstEvents, stop)
			defer timer.Stop()
		case len(records) == 0 && len(m.Result.Events) > 0:
			timer.Reset(moreEvents)
		}
		for _, e := range m.Result.Events {
			if e.Type != "DELETE" && !json.Valid(e.KV.Value) {
				return workload.Malformed(op, fmt.Sprintf("an event has %.100q, which no client wrote", e.KV.Value))
			}
			records = append(records, history.Record{Offset: e.KV.Revision, Value: e.KV.Value})
		}
	}
	if len(records) == 0 && (timer == nil || stream.Err() == nil) {
		return workload.Unknown(op, clients.Reason(ctx, err))
	}
	return workload.Answer{Kind: history.OK, Value: history.JoinRecords(records)}
}

// compact drops the history before a revision. It changes no value, so its outcome does not matter.
func (c *client) compact(ctx context.Context, revision json.Number) {
	_, _, _ = jsonhttp.Post(ctx, c.http, c.url+"/v3/kv/compaction",
		history.Encode(map[string]any{"revision": revision.String()}), new(struct{}))
}
