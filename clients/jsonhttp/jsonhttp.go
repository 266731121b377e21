// Package jsonhttp sends a request with JSON exactly once. Go's HTTP client repeats some requests
// by itself and follows redirects; an operation of a test must be one attempt at one node.
package jsonhttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync/atomic"

	"schism/history"
	"schism/internal/shortcut"
)

// NewClient returns a client that uses no proxy, follows no redirect, and keeps one connection.
func NewClient() *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext:         shortcut.Dial,
			MaxIdleConnsPerHost: 1,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// Get decodes the answer to a GET. A status other than 200 is an error.
func Get(ctx context.Context, client *http.Client, url string, answer any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		body, err := io.ReadAll(resp.Body)
		return errors.Join(fmt.Errorf("%s: %s: %.200s", url, resp.Status, body), err)
	}
	return decode(resp, answer)
}

// Post sends a body and decodes the answer, whatever its status is. sent is false only if no byte
// of the request can have left, because there was no connection.
func Post(
	ctx context.Context, client *http.Client, url string, body []byte, answer any,
) (status int, sent bool, err error) {
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return 0, false, err
	}
	// Without GetBody the transport cannot send the request a second time by itself.
	req.GetBody = nil
	req.Header.Set("Content-Type", "application/json")
	resp, err := client.Do(req)
	if err != nil {
		return 0, connected.Load(), err
	}
	defer resp.Body.Close()
	return resp.StatusCode, true, decode(resp, answer)
}

// decode reads the JSON in an answer. Its error begins with history.Malformed only if the status is
// 200 and the answer came in full: other answers may be those of a proxy.
func decode(resp *http.Response, v any) error {
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	err = json.Unmarshal(body, v)
	if err == nil {
		return nil
	}
	// A body of unknown length ends with its connection, and so does one that a kill cut off.
	complete := resp.ContentLength >= 0 || slices.Contains(resp.TransferEncoding, "chunked")
	if resp.StatusCode == http.StatusOK && complete {
		return fmt.Errorf(history.Malformed+"%s, %w: %#q", resp.Status, err, history.Excerpt(body, err))
	}
	return fmt.Errorf("%s, %w: %#q", resp.Status, err, history.Excerpt(body, err))
}
