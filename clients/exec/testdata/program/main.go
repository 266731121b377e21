// Program is a client program for tests: `program misbehave HOW` or `program mistake NAME`.
//
// The tests start it hundreds of times. Their own binary would take much longer to start, above all
// with the race detector.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"schism/clients/raftkv"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

// The tests have the same constants, and explain them.
const (
	noStore     = "none"
	misbehaveAt = 5
	patience    = time.Second
)

func main() {
	map[string]func(string){"misbehave": serve, "mistake": serveMistaken}[os.Args[1]](os.Args[2])
}

// serve answers with the bundled store, and misbehaves once in a while. It also does so at the read
// that can remove the file $FIRST_READ.
func serve(how string) {
	var client workload.Client
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<20)
	for operations := 0; in.Scan(); {
		var r struct {
			ID     int64
			F, Key string
			Value  history.Value
		}
		if err := json.Unmarshal(in.Bytes(), &r); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		answer := map[string]any{"id": r.ID, "type": "ok", "value": 7}
		if r.F == "open" || r.F == "setup" {
			if client == nil && os.Getenv("SCHISM_ADDR") != noStore {
				client = raftkv.New().Dial(clustertest.Server(os.Getenv("SCHISM_ADDR")))
			}
			say(answer)
			continue
		}
		if client != nil {
			op := workload.Op{F: r.F, Key: r.Key, Value: r.Value, Model: os.Getenv("MODEL")}
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			a := client.Do(ctx, op)
			cancel()
			answer = map[string]any{"id": r.ID, "type": a.Kind, "value": a.Value, "error": a.Error}
			if a.Found != nil {
				answer["found"] = a.Found
			}
		}
		firstRead := r.F == history.Read && os.Remove(os.Getenv("FIRST_READ")) == nil
		if operations++; operations%misbehaveAt == 0 || firstRead {
			misbehaviours[how](answer)
		} else {
			say(answer)
		}
	}
}

func line(answer map[string]any) string { return string(history.Encode(answer)) + "\n" }

func say(answer map[string]any) { fmt.Print(line(answer)) }

func with(answer map[string]any, field string, value any) map[string]any {
	answer[field] = value
	return answer
}

// misbehaviours are what a program does in the place of a right answer.
var misbehaviours = map[string]func(answer map[string]any){
	"none":                func(a map[string]any) { say(a) },
	"garbage":             func(map[string]any) { fmt.Println("connected to the database!") },
	"half a line":         func(a map[string]any) { fmt.Print(line(a)[:9]); time.Sleep(time.Hour) },
	"half a line, exit":   func(a map[string]any) { fmt.Print(line(a)[:9]); os.Exit(0) },
	"two answers":         func(a map[string]any) { fmt.Print(line(a) + line(a)) },
	"two unlike answers":  func(a map[string]any) { fmt.Print(line(a) + line(with(a, "type", "fail"))) },
	"another id":          func(a map[string]any) { say(with(a, "id", 1)) },
	"no id":               func(a map[string]any) { delete(a, "id"); say(a) },
	"silence":             func(map[string]any) { time.Sleep(time.Hour) },
	"exit":                func(map[string]any) { fmt.Fprintln(os.Stderr, "out of luck"); os.Exit(3) },
	"exit after answer":   func(a map[string]any) { say(a); os.Exit(0) },
	"closed output":       func(map[string]any) { os.Stdout.Close(); time.Sleep(time.Hour) },
	"late answer":         func(a map[string]any) { time.Sleep(2 * patience); say(a) },
	"huge line":           func(a map[string]any) { fmt.Println(strings.Repeat("x", 9<<20)) },
	"wrong type of value": func(a map[string]any) { say(with(with(a, "type", "ok"), "value", map[string]int{"x": 3})) },
	"wrong type of id":    func(a map[string]any) { say(with(a, "id", fmt.Sprint(a["id"]))) },
	"impossible kind":     func(a map[string]any) { say(with(a, "type", "maybe")) },
	"ok without value":    func(a map[string]any) { delete(a, "value"); say(with(a, "type", "ok")) },
	"flood on stderr": func(a map[string]any) {
		fmt.Fprint(os.Stderr, strings.Repeat("a warning of no use\n", 100_000))
		say(a)
	},
	"flood without line ends": func(a map[string]any) {
		fmt.Fprint(os.Stderr, strings.Repeat("warning ", 300_000))
		say(a)
	},
	"quotes its password": func(a map[string]any) {
		say(with(with(a, "type", "info"), "error", "login failed: "+os.Args[3]))
	},
	"finding of schism": func(a map[string]any) { say(with(with(a, "type", "info"), "error", history.Malformed+"no")) },
}
