// A client program for Oxia's gRPC API, with one shard. With READS=confirmed, a write to another
// key at the same node follows each read, so that a deposed leader cannot answer.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
)

type answer struct {
	ID    int64           `json:"id"`
	Type  string          `json:"type"`
	Value json.RawMessage `json:"value"`
	Error string          `json:"error,omitempty"`
	Node  string          `json:"node,omitempty"`
}

// do asks the client's own node, and follows one hint at the leader.
func do(f, key string, value json.RawMessage) answer {
	var a answer
	var refused refusal
	var err error
	a.Value, err = attempt(os.Getenv("SCHISM_ADDR"), f, key, value)
	if errors.As(err, &refused) && refused.leader != "" &&
		strings.Contains(os.Getenv("SCHISM_NODES"), "="+refused.leader) {
		a.Node = refused.leader
		a.Value, err = attempt(a.Node, f, key, value)
	}
	switch {
	case err == nil:
		a.Type = "ok"
	case errors.As(err, &refused):
		a.Type, a.Error = "fail", err.Error()
	default:
		a.Type, a.Error = "info", err.Error()
	}
	return a
}

func attempt(address, f, key string, value json.RawMessage) (json.RawMessage, error) {
	switch f {
	case "write":
		return nil, put(address, key, value, nil)
	case "delete":
		_, err := call(address, "Write", message(nil).bytes(3, message(nil).bytes(1, []byte(key))))
		return nil, err
	}
	old, version, err := get(address, key)
	if err == nil && os.Getenv("READS") == "confirmed" {
		err = put(address, "confirm", nil, nil)
	}
	if err != nil { // nothing of this operation is written
		refused := refusal{error: err}
		errors.As(err, &refused)
		return nil, refused
	}
	switch f {
	case "read":
		return old, nil
	case "cas":
		var pair [2]json.RawMessage
		if err := json.Unmarshal(value, &pair); err != nil {
			return nil, err
		} else if string(old) != string(pair[0]) {
			return nil, refusal{error: errors.New("mismatch")}
		}
		value = pair[1]
	case "append":
		var list []json.RawMessage
		if err := json.Unmarshal(old, &list); err != nil {
			return nil, err
		}
		value, _ = json.Marshal(append(list, value))
	}
	return nil, put(address, key, value, &version)
}

// get returns null and the version -1 for a key that does not exist.
func get(address, key string) (value []byte, version int64, err error) {
	response, err := call(address, "Read", message(nil).bytes(2, message(nil).bytes(1, []byte(key)).number(2, 1)))
	if err != nil {
		return nil, 0, err
	}
	switch got := response.field(1); got.numberAt(1) {
	case 0:
		return got.field(3), got.field(2).numberAt(1), nil
	case 1:
		return []byte("null"), -1, nil
	default:
		return nil, 0, fmt.Errorf("status %d", got.numberAt(1))
	}
}

// put writes a key. With a version, it does so only if the key has that version.
func put(address, key string, value []byte, version *int64) error {
	request := message(nil).bytes(1, []byte(key)).bytes(2, value)
	if version != nil {
		request = request.number(3, *version)
	}
	response, err := call(address, "Write", message(nil).bytes(2, request))
	if status := response.field(1).numberAt(1); err == nil && status != 0 {
		return refusal{error: fmt.Errorf("status %d", status)}
	}
	return err
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var request struct {
			ID     int64
			F, Key string
			Value  json.RawMessage
		}
		if in.Decode(&request) != nil {
			return // schism has closed the input
		}
		a := answer{Type: "ok"}
		if request.F == "setup" {
			if a = do("write", "setup", json.RawMessage("1")); a.Type != "ok" {
				a.Type = "fail" // schism repeats it
			}
		} else if request.F != "open" {
			a = do(request.F, request.Key, request.Value)
		}
		if a.ID = request.ID; out.Encode(a) != nil {
			return
		}
	}
}
