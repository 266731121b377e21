//go:build ignore

// A client program for schism, see docs/clients.md. Change its first part for your database.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os"
)

// CHANGE from here. This example speaks to the store that comes with schism.

var ops = map[string]string{"read": "get", "write": "put", "cas": "cas", "append": "append", "add": "add",
	"enqueue": "append", "dequeue": "pop"}

// DB is a connection to one node.
type DB struct {
	client *http.Client
	url    string
}

// connect returns an error if the node cannot be reached.
func connect(address string) (*DB, error) {
	client := &http.Client{Transport: new(http.Transport)}
	response, err := client.Get("http://" + address + "/status")
	if err != nil {
		return nil, err
	}
	return &DB{client, "http://" + address + "/v1/op"}, response.Body.Close()
}

// Close is called after an unknown outcome. Without this method, schism starts another program.
func (db *DB) Close() error {
	db.client.CloseIdleConnections()
	return nil
}

// setup creates tables, queues or topics. This store needs none.
func (db *DB) setup() error { return nil }

// do answers ok if it took effect, fail if the database refused it. It returns all other errors.
func (db *DB) do(f, key string, value json.RawMessage) (Answer, error) {
	body := map[string]any{"op": ops[f], "key": key}
	if f == "cas" {
		var pair [2]json.RawMessage
		if err := json.Unmarshal(value, &pair); err != nil {
			return Answer{}, err
		}
		body["from"], body["to"] = pair[0], pair[1]
	} else if string(value) != "null" {
		body["value"] = value
	}
	text, err := json.Marshal(body)
	if err != nil {
		return Answer{}, err
	}
	response, err := db.client.Post(db.url, "application/json", bytes.NewReader(text))
	if err != nil {
		return Answer{}, err
	}
	defer response.Body.Close()
	var answer struct {
		OK    bool
		Value json.RawMessage
		Error string
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return Answer{}, err
	}
	switch {
	case answer.OK:
		return Answer{Type: "ok", Value: answer.Value}, nil
	case response.StatusCode < 500: // the store says that it did nothing
		return Answer{Type: "fail", Error: answer.Error}, nil
	}
	return Answer{Type: "info", Error: answer.Error}, nil
}

// KEEP the rest. It reads the requests of schism, and writes the answers.

// Answer is a line for schism.
type Answer struct {
	ID     int64           `json:"id"`
	Type   string          `json:"type"`
	Value  json.RawMessage `json:"value"`
	Error  string          `json:"error,omitempty"`
	Reopen bool            `json:"reopen,omitempty"`
}

func main() {
	var db *DB
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	for {
		var request struct {
			ID     int64
			F, Key string
			Value  json.RawMessage
		}
		if in.Decode(&request) != nil {
			return // schism has closed the input
		}
		answer, err := Answer{Type: "ok"}, error(nil)
		switch request.F {
		case "open":
			db, err = connect(os.Getenv("SCHISM_ADDR"))
		case "setup":
			err = db.setup()
		default:
			answer, err = db.do(request.F, request.Key, request.Value)
		}
		if err != nil && (request.F == "open" || request.F == "setup") {
			answer = Answer{Type: "fail", Error: err.Error()} // schism repeats these
		} else if err != nil {
			answer = Answer{Type: "info", Error: err.Error()} // it may have happened
		}
		if connection, ok := any(db).(io.Closer); ok && answer.Type == "info" {
			answer.Reopen = connection.Close() == nil
		}
		answer.ID = request.ID
		if out.Encode(answer) != nil {
			return
		}
	}
}
