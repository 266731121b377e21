package main

import (
	"bufio"
	"encoding/json"
	"os"
	"strconv"

	"schism/history"
)

// serveMistaken answers from a small database of its own, and makes one mistake.
func serveMistaken(mistake string) {
	values := make(map[string]history.Value)
	cas := func(key string, from, to history.Value) string {
		now, written := values[key]
		matches := string(now) == string(from) || !written && history.IsNil(from)
		switch {
		case mistake == "no row, no lock" && !written, mistake == "null equals nothing" && history.IsNil(from):
			matches = false
		case mistake == "cas from null always inserts" && history.IsNil(from):
			matches = true
		case mistake == "a mismatch that writes":
			values[key] = to
		}
		if !matches {
			return history.Mismatch
		}
		values[key] = to
		return ""
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var r struct {
			ID     int64
			F, Key string
			Value  history.Value
		}
		if err := json.Unmarshal(in.Bytes(), &r); err != nil {
			panic(err)
		}
		var value any
		failed := ""
		now, written := values[r.Key]
		switch r.F {
		case history.Read:
			switch {
			case written && mistake == "text for numbers":
				value = string(now)
			case written:
				value = now
			case mistake == "0 for null":
				value = 0
			case mistake == "an error for null":
				failed = "KeyError"
			}
		case history.Write:
			values[r.Key] = r.Value
		case history.CAS:
			from, to, _ := history.SplitPair(r.Value)
			failed = cas(r.Key, from, to)
		case history.Add:
			if written || mistake != "updates only what exists" {
				sum, _ := strconv.ParseInt(string(now), 10, 64) // null is 0
				values[r.Key] = history.Int(sum + 1)            // a checkup adds only ones
			}
		case history.Acquire:
			failed = cas(r.Key, history.Nil, r.Value)
		case history.Release:
			if mistake == "anyone releases" {
				r.Value = now
			}
			failed = cas(r.Key, r.Value, history.Nil)
		}
		if failed != "" {
			say(map[string]any{"id": r.ID, "type": "fail", "error": failed})
		} else {
			say(map[string]any{"id": r.ID, "type": "ok", "value": value})
		}
	}
}
