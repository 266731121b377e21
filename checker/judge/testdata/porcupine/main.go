// Command porcupine checks one of Jepsen's etcd logs with Porcupine alone. It is the peer of
// `schism check` in TestCompare, and has the same exit status: 0 for valid, 1 for invalid.
//
// The model is that of Porcupine's own tests, with a Hash. The reader is faster than theirs, which
// uses regular expressions.
package main

import (
	"log"
	"math"
	"os"
	"strings"

	"github.com/anishathalye/porcupine"
)

// op is a read of from, a write of to, or a cas. The values in these logs have one digit.
type op struct {
	f        string
	from, to byte
	unknown  bool
}

const empty = 'n' // the first letter of nil

var model = porcupine.Model{
	Init: func() any { return byte(empty) },
	Step: func(state, input, _ any) (bool, any) {
		switch o := input.(*op); {
		case o.f == ":read":
			return state == o.from, state
		case o.f == ":write":
			return true, o.to
		case state == o.from:
			return true, o.to
		default:
			return o.unknown, state
		}
	},
	Hash: func(state any) uint64 { return uint64(state.(byte)) },
}

func main() {
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Panic(err)
	}
	if !porcupine.CheckOperations(model, operations(string(text))) {
		os.Exit(1)
	}
}

// operations reads lines such as "INFO jepsen.util - 2 :ok :cas [3 0]". Like schism, it leaves out
// failed operations, and reads without an answer.
func operations(text string) (all []porcupine.Operation) {
	calls := make(map[string]porcupine.Operation) // by process
	var now int64
	for line := range strings.Lines(text) {
		now++
		words := strings.Fields(line)
		process, kind, f, value := words[3], words[4], words[5], words[6:]
		if kind == ":invoke" {
			o := &op{f: f, to: value[len(value)-1][0]}
			if f == ":cas" {
				o.from = value[0][1]
			}
			calls[process] = porcupine.Operation{Input: o, Call: now, Return: math.MaxInt64}
			continue
		}
		call := calls[process]
		o := call.Input.(*op)
		if o.unknown = kind == ":info"; !o.unknown {
			call.Return = now
		}
		if f == ":read" {
			o.from = value[0][0]
		}
		if kind == ":ok" || o.unknown && f != ":read" {
			all = append(all, call)
		}
	}
	return all
}
