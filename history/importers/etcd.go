package importers

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/history"
	"schism/internal/lazy"
)

// This file reads the reports of etcd's robustness tests, from release 3.6 on. Each request becomes
// reads, writes and deletes of single keys, which all last as long as the request. That is weaker
// than what etcd promises, so what contradicts it is a bug.

// etcdClients matches the operations of all clients in the folder of a report.
const etcdClients = "client-*/operations.json"

// IsEtcdReport reports whether a folder is a report of etcd's robustness tests.
func IsEtcdReport(folder string) bool { return len(etcdFiles(folder)) > 0 }

func etcdFiles(folder string) []string {
	files, _ := fs.Glob(os.DirFS(folder), etcdClients) // the pattern is valid
	return files
}

// Open opens a history for Read: a file, or the folder of a report of etcd.
func Open(path string) (io.ReadCloser, error) {
	if report := filepath.Join(path, "..", ".."); filepath.Base(path) == "operations.json" && len(etcdFiles(report)) > 1 {
		return nil, fmt.Errorf("this file lacks the writes of the other clients: check the folder %s", report)
	}
	files := etcdFiles(path)
	if len(files) == 0 {
		return os.Open(path)
	}
	var all []byte
	for _, name := range files {
		file, err := os.Open(filepath.Join(path, name))
		if err != nil {
			return nil, err
		}
		text, err := readAll(file)
		if file.Close(); err != nil {
			return nil, err
		}
		if all = append(append(all, text...), '\n'); len(all) > maxText {
			return nil, tooLarge(maxText)
		}
	}
	return io.NopCloser(bytes.NewReader(all)), nil
}

var etcdInput = lazy.Regexp(
	`^[\s\[]*\{\s*"Client[Ii][dD]":\s*\d+,\s*"Input":\s*\{\s*"Type":\s*"\w+",\s*"(Range|Txn|Lease\w+)":`)

func isEtcd(head []byte) bool { return etcdInput().Match(head) }

type etcdOperation struct {
	ClientID     history.Process
	Call, Return int64
	Input        struct {
		Type        string
		Range       *etcdRange
		Txn         *struct{ OperationsOnSuccess, OperationsOnFailure []etcdStep }
		LeaseRevoke *struct{ LeaseID int64 }
	}
	Output struct {
		Txn *struct {
			Failure bool
			Results []etcdResult
		}
		Range                      *etcdResult
		Revision                   int64
		Error, ClientError         string
		Persisted, PartialResponse bool
	}
}

type etcdRange struct {
	Start, End      string
	Limit, Revision int64
	KeysOnly        bool
}

type etcdStep struct {
	Type  string
	Range etcdRange
	Put   struct {
		Key     string
		Value   etcdValue
		LeaseID int64
	}
	Delete struct{ Key string }
}

type etcdResult struct {
	KVs []struct {
		Key         string
		Value       etcdValue
		ModRevision int64
	}
	Deleted int64
}

// etcdValue is a short value, or the hash of a long one.
type etcdValue struct {
	Value string
	Hash  uint32
}

func (v etcdValue) form() *form {
	if v.Hash != 0 {
		return &form{text: history.Int(int64(v.Hash))}
	}
	return &form{kind: str, text: quote(v.Value)}
}

// etcdReader turns requests into operations.
type etcdReader struct {
	porcupineReader
	numbers []int // of the request of each operation
	number  int
	keys    map[string]bool           // that any request writes
	leased  map[int64]map[string]bool // the keys that were ever put with a lease
	left    map[string]int            // counts what is not judged
	puts    map[etcdChange]etcdValue  // the acknowledged ones
}

type etcdChange struct {
	key      string
	revision int64
}

func readEtcd(in io.Reader, m Model) (*Import, error) {
	if m.Name == "" {
		m, _ = modelNamed(history.ModelDeleteRegister)
	}
	text, err := readAll(in)
	if err != nil {
		return nil, err
	}
	r := &etcdReader{nanoseconds: true, keys: make(map[string]bool),
		leased: make(map[int64]map[string]bool), left: make(map[string]int), puts: make(map[etcdChange]etcdValue)}
	all, err := r.decode(text)
	if err != nil {
		return nil, fmt.Errorf("operation %d: %w", len(all), err)
	}
	for r.number = range all {
		r.request(&all[r.number])
	}
	a := newAssembler(text, m)
	events, numbers, shared := r.events(a)
	imported, err := a.assemble(events)
	if err != nil {
		return nil, err
	}
	for i, n := range numbers {
		numbers[i] = r.numbers[n]
	}
	imported.lines, imported.operations, imported.Shared = numbers, true, shared
	imported.NotJudged = []string{"watches", "revisions", "the conditions of transactions",
		"whether a request on several keys is atomic"}
	for _, what := range slices.Sorted(maps.Keys(r.left)) {
		imported.NotJudged = append(imported.NotJudged, fmt.Sprintf("%s (%d)", what, r.left[what]))
	}
	return imported, nil
}

// decode reads the requests, and notes their keys. After an error it returns those before it.
func (r *etcdReader) decode(text []byte) (all []etcdOperation, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) {
		_, _ = d.Token() // the bracket
	}
	for d.More() {
		o, err := decodeEtcd(d)
		if err != nil {
			return all, err
		}
		if o.ClientID < 0 || o.Call < 0 || o.Return < o.Call {
			return all, fmt.Errorf("client %d calls it at %d, and it returns at %d", o.ClientID, o.Call, o.Return)
		}
		if !slices.Contains([]string{"txn", "range", "leaseGrant", "leaseRevoke", "defragment", "compact"}, o.Input.Type) {
			return all, fmt.Errorf("unknown request %q: it may have changed any key", o.Input.Type)
		}
		for _, step := range o.steps() {
			switch put := step.Put; {
			case step.Type == "put-operation" && put.Key != "":
				if r.keys[put.Key] = true; r.leased[put.LeaseID] == nil {
					r.leased[put.LeaseID] = make(map[string]bool)
				}
				r.leased[put.LeaseID][put.Key] = true
				if o.answered() && o.Output.Revision > 0 {
					r.puts[etcdChange{put.Key, o.Output.Revision}] = put.Value
				}
			case step.Type != "range-operation" && (step.Type != "delete-operation" || step.Delete.Key == ""):
				return all, fmt.Errorf("a transaction has an unknown step %q: want a report of etcd 3.6 or later", step.Type)
			}
		}
		all = append(all, o)
	}
	return all, nil
}

// decodeEtcd reads one operation. An unknown field of a request may change its meaning, so it is an
// error unless it is empty.
func decodeEtcd(d *json.Decoder) (o etcdOperation, err error) {
	var text json.RawMessage
	var fields struct{ Input any }
	if err := d.Decode(&text); err != nil {
		return o, err
	}
	if err := cmp.Or(json.Unmarshal(text, &o), json.Unmarshal(text, &fields)); err != nil {
		return o, err
	}
	if name := unknownField(fields.Input, ""); name != "" {
		return o, fmt.Errorf("its request has the unknown field %s: this report needs a newer schism", name)
	}
	return o, nil
}

// etcdFields are those of requests. No verdict depends on what is inside etcdIgnored.
var (
	etcdFields = strings.Fields("Type Range Txn LeaseRevoke Start End Limit Revision KeysOnly OperationsOnSuccess " +
		"OperationsOnFailure Put Delete Key Value Hash LeaseID")
	etcdIgnored = []string{"Conditions", "LeaseGrant", "Defragment", "Compact"}
)

// unknownField returns the name of an unknown field in v that is not empty, or "". inside is the
// unknown field that v belongs to, if any.
func unknownField(v any, inside string) (name string) {
	switch v := v.(type) {
	case map[string]any:
		for _, field := range slices.Sorted(maps.Keys(v)) {
			switch {
			case slices.Contains(etcdFields, field):
				name = cmp.Or(name, unknownField(v[field], inside))
			case !slices.Contains(etcdIgnored, field):
				name = cmp.Or(name, unknownField(v[field], cmp.Or(inside, field)))
			}
		}
	case []any:
		for _, item := range v {
			name = cmp.Or(name, unknownField(item, inside))
		}
	default:
		if v != nil && v != false && v != "" && v != 0.0 {
			name = inside
		}
	}
	return name
}

func (o *etcdOperation) answered() bool {
	out := o.Output
	return out.Error == "" && out.ClientError == "" && !out.Persisted && !out.PartialResponse &&
		o.Return != math.MaxInt64 && (o.Input.Txn == nil || out.Txn != nil)
}

// steps returns those that a transaction executed, or all if it has no answer.
func (o *etcdOperation) steps() []etcdStep {
	switch t := o.Input.Txn; {
	case t == nil:
		return nil
	case !o.answered():
		return slices.Concat(t.OperationsOnSuccess, t.OperationsOnFailure)
	case o.Output.Txn.Failure:
		return t.OperationsOnFailure
	default:
		return t.OperationsOnSuccess
	}
}

func (r *etcdReader) request(o *etcdOperation) {
	switch in := o.Input; {
	case in.Txn != nil:
		r.transaction(o)
	case in.Range != nil && in.Range.Revision != 0:
		r.left["reads of old revisions"]++
	case in.Range != nil && o.answered() && o.Output.Range != nil:
		r.read(o, *in.Range, *o.Output.Range)
	case in.Range != nil:
		r.left["reads without an answer"]++
	case in.LeaseRevoke != nil:
		r.left["whether leaseRevoke deletes its keys"]++
		for _, key := range slices.Sorted(maps.Keys(r.leased[in.LeaseRevoke.LeaseID])) {
			r.add(o, history.Delete, key, nil, history.Info) // a later put may have taken it from the lease
		}
	default:
		r.left[in.Type]++
	}
}

func (r *etcdReader) transaction(o *etcdOperation) {
	outcome, results := history.Info, []etcdResult(nil)
	if o.answered() {
		outcome, results = history.OK, o.Output.Txn.Results
	}
	for i, step := range o.steps() {
		switch known := i < len(results); {
		case step.Type == "put-operation":
			r.add(o, history.Write, step.Put.Key, step.Put.Value.form(), outcome)
		case step.Type == "delete-operation" && known && results[i].Deleted == 0:
			r.add(o, history.Read, step.Delete.Key, nil, outcome)
		case step.Type == "delete-operation":
			r.add(o, history.Delete, step.Delete.Key, nil, outcome)
		case known:
			r.read(o, step.Range, results[i])
		}
	}
}

// read adds a read of each key that a range returned, and of each one that it should have returned.
func (r *etcdReader) read(o *etcdOperation, asked etcdRange, got etcdResult) {
	absent := map[string]bool{asked.Start: true}
	if asked.End != "" {
		if asked.Limit > 0 && int64(len(got.KVs)) >= asked.Limit { // it says nothing beyond its last key
			asked.End = got.KVs[len(got.KVs)-1].Key
		}
		absent = maps.Clone(r.keys)
		maps.DeleteFunc(absent, func(key string, _ bool) bool {
			return key < asked.Start || key >= asked.End && asked.End != "\x00"
		})
	}
	for _, kv := range got.KVs {
		delete(absent, kv.Key)
		value, known := kv.Value, true
		if asked.KeysOnly { // the revision still says which put it saw
			value, known = r.puts[etcdChange{kv.Key, kv.ModRevision}]
		}
		if known {
			r.add(o, history.Read, kv.Key, value.form(), history.OK)
		} else {
			r.left["keys without a value at the revision of no acknowledged put"]++
		}
	}
	for _, key := range slices.Sorted(maps.Keys(absent)) {
		r.add(o, history.Read, key, nil, history.OK)
	}
}

func (r *etcdReader) add(o *etcdOperation, f, key string, value *form, outcome history.Kind) {
	call := event{kind: history.Invoke, process: o.ClientID, f: f, index: -1, time: o.Call,
		key: &form{kind: str, text: quote(key)}, value: cmp.Or(value, nilAt(0))}
	end := call
	end.kind, end.time, end.err = outcome, o.Return, o.Output.Error
	r.calls, r.ends, r.numbers = append(r.calls, call), append(r.ends, end), append(r.numbers, r.number)
}
