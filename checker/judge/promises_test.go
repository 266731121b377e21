package judge

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
)

// edn turns lines such as "0 ok send [[:send :a [0 1]]]" into events of Jepsen.
func edn(lines string) (text string) {
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		f := strings.SplitN(strings.TrimSpace(line), " ", 4)
		text += fmt.Sprintf("{:process %s :type :%s :f :%s :value %s}\n", f[0], f[1], f[2], f[3])
	}
	return text
}

func judgeText(t *testing.T, text string, as Options) (*checker.Result, error) {
	path := filepath.Join(t.TempDir(), "history")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return File(t.Context(), path, as)
}

// outcome is the anomalies of a result, or else its verdict or the error.
func outcome(r *checker.Result, err error) string {
	switch {
	case err != nil:
		return err.Error()
	case len(r.Anomalies) > 0:
		return strings.Join(r.Found(), " ")
	}
	return r.Verdict.String()
}

func TestFile_Kafka(t *testing.T) {
	sent := `0 invoke txn [[:send :a 1] [:send :a 2] [:send :b 1] [:send :a 3]]
		0 ok txn [[:send :a [0 1]] [:send :a [2 2]] [:send :b [0 1]] [:send :a [5 3]]]
		`
	poll := func(process int, records string) string {
		return fmt.Sprintf("%d invoke poll [[:poll]]\n%d ok poll [[:poll %s]]\n", process, process, records)
	}
	again := func(f, keys string) string { return "1 invoke " + f + " " + keys + "\n1 ok " + f + " " + keys + "\n" }
	aborted := "3 invoke txn [[:send :b 8]]\n3 fail txn [[:send :b 8]]\n"
	first, other := poll(1, "{:a [[0 1]] :b [[0 1]]}"), poll(2, "{:a [[2 2]]}")
	all, tail := poll(4, "{:a [[0 1] [2 2] [5 3]] :b [[0 1]]}"), poll(1, "{:a [[5 3]]}")
	seek, failed := again("assign", "[:a :b] :seek-to-beginning? true"), "1 invoke poll [[:poll]]\n1 fail poll [[:poll]]\n"
	for name, c := range map[string][2]string{
		"gaps in the numbers":    {first + poll(1, "{}") + poll(1, "") + poll(1, "{:a [[2 2] [5 3]]}"), "valid"},
		"the end is unseen":      {first, "unknown"},
		"the end is lost":        {seek + first + poll(1, "{:a []}"), "lost-write"},
		"a key is lost":          {seek + poll(1, "{:a [[0 1] [2 2] [5 3]]}") + poll(1, "{}"), "lost-write"},
		"polled, and then lost":  {all + seek + poll(1, "{}"), "lost-write"},
		"the beginning is lost":  {all + seek + tail, "skipped-record"},
		"a slow last consumer":   {seek + poll(1, "{}") + first + poll(1, "{:a [[2 2] [5 3]]}"), "valid"},
		"the last one stops":     {all + seek + first, "unknown"},
		"last answers omitted":   {first + poll(2, "{:a [[5 3]]}") + seek + poll(1, ""), "unknown"},
		"skip between polls":     {first + other + tail, "skipped-record"},
		"skip in a kept key":     {first + other + again("assign", "[:a :b]") + tail, "skipped-record"},
		"skip in a new key":      {first + other + again("assign", "[:b]") + again("assign", "[:a]") + tail, "valid"},
		"repeat":                 {first + first, "out-of-order"},
		"repeat in a group":      {all + again("subscribe", "[:a]") + first + first, "valid"},
		"repeat after an error":  {all + first + failed + first, "valid"},
		"passed by all":          {first + poll(2, "{:a [[5 3]]}"), "lost-write"},
		"two values":             {first + poll(2, "{:b [[0 7]]}"), "offset-conflict"},
		"aborted":                {aborted + poll(1, "{:b [[0 1] [1 8]]}"), "dirty-read"},
		"never answered":         {all + "3 invoke txn [[:send :c 7] [:send :c 8]]\n" + poll(1, "{:c [[0 7] [1 8]]}"), "valid"},
		"an operation of others": {"1 invoke read nil\n", `line 3: the model log has no operation "read"`},
	} {
		if got := outcome(judgeText(t, edn(sent+c[0]), Options{Model: "log"})); got != c[1] &&
			!(strings.Contains(c[1], " ") && strings.Contains(got, c[1])) {
			t.Errorf("%s: %s, want %s", name, got, c[1])
		}
	}
	// Maelstrom's last consumers stop early only if they have caught up. Their keys have another type.
	for seconds, want := range map[int]string{1: "valid", 10: "unknown"} {
		text := strings.ReplaceAll(edn(sent+first+again("assign", "[1 2] :seek-to-beginning? true")), "}\n", " :time 0}\n") +
			strings.ReplaceAll(edn(poll(1, "")), "}\n", fmt.Sprintf(" :time %d000000000}\n", seconds))
		r, err := judgeText(t, text, Options{Model: "log"})
		if got := outcome(r, err); got != want || !strings.Contains(HowRead(r), "2 acknowledged records") {
			t.Errorf("last polls for %d s: %s, want %s", seconds, got, want)
		}
	}
}

func TestFile_Deletes(t *testing.T) {
	for read, want := range map[string]string{"[:x nil]": "valid", "[:x 1]": "resurrected"} {
		text := edn(`0 invoke write [:x 1]
			0 ok write [:x 1]
			0 invoke delete [:x nil]
			0 ok delete [:x nil]
			1 invoke read [:x nil]
			1 ok read ` + read)
		if got := outcome(judgeText(t, text, Options{Model: "cas-register"})); got != want {
			t.Errorf("a read of %s: %s, want %s", read, got, want)
		}
	}
	for model, anomaly := range map[string]string{"register": "resurrected", "kv": "non-linearizable"} {
		for read, want := range map[string]string{`{"Found":false}`: "valid", `{"Value":"1"}`: anomaly} {
			text := `[{"Input":{"Op":"put","Key":"x","Value":"1"},"Call":1,"Output":{},"Return":2},
				{"Input":{"Op":"delete","Key":"x","Value":""},"Call":3,"Output":{"Ok":true},"Return":4},
				{"Input":{"Op":"get","Key":"x"},"Call":5,"Output":` + read + `,"Return":6}]`
			if got := outcome(judgeText(t, text, Options{Model: model})); got != want {
				t.Errorf("%s, a get of %s: %s, want %s", model, read, got, want)
			}
		}
	}
}

func TestFile_Eventual(t *testing.T) {
	adds := "0 invoke add 3\n0 ok add 3\n1 invoke add -2\n1 info add -2\n0 invoke read nil\n0 ok read 9\n"
	final := func(process, value int) string {
		return fmt.Sprintf("%d invoke read nil :final? true\n%d ok read %d :final? true\n", process, process, value)
	}
	for _, c := range [][2]string{
		{final(0, 3) + final(2, 3), "valid"}, {final(0, 1), "valid"}, {final(0, 2), "dirty-read"},
		{final(0, 0), "lost-write"}, {final(0, 3) + final(2, 1), "diverged"}, {"", "vacuous"},
		{final(0, 3) + "2 invoke add 1\n2 ok add 1\n", "unknown"},
	} {
		if got := outcome(judgeText(t, edn(adds+c[0]), Options{Model: "counter", Checks: []string{Eventual}})); got != c[1] {
			t.Errorf("%s, want %s for\n%s", got, c[1], c[0])
		}
	}
}

func TestFile_EtcdReport(t *testing.T) {
	request := func(client, at int, input, output string) string {
		return fmt.Sprintf("{\n \"ClientId\": %d,\n \"Input\": {\n  \"Type\": %s},\n \"Call\": %d, \"Output\": {%s}, "+
			"\"Return\": %d\n}\n", client, input, at, output, at+1)
	}
	put := func(key string, lease int) string {
		return fmt.Sprintf(`{"Type":"put-operation","Put":{"Key":%q,"Value":{"Value":"v"},"LeaseID":%d}}`, key, lease)
	}
	txn := func(success, failure string) string {
		return `"txn","LeaseGrant":null,"Txn":{"OperationsOnSuccess":[` + success +
			`],"OperationsOnFailure":[` + failure + `]}`
	}
	writer := request(1, 0, txn(put("a", 0)+","+put("b", 7), put("c", 0)), `"Txn":{}`)
	list := func(options string, keys ...string) string {
		for i, key := range keys {
			keys[i] = `{"Key":"` + key + `","Value":{"Value":"v"}}`
		}
		return request(2, 20, `"range","Range":{"Start":"a","End":"z"`+options+`}`,
			`"Range":{"KVs":[`+strings.Join(keys, ",")+`]}`)
	}
	remove := txn(`{"Type":"delete-operation","Delete":{"Key":"a"}}`, "")
	deleted := func(n string) string { return request(2, 10, remove, `"Txn":{"Results":[{"Deleted":`+n+`}]}`) }
	for name, c := range map[string][2]string{
		"all keys":           {list("", "a", "b"), "valid"},
		"one is missing":     {list("", "a"), "stale-read"},
		"beyond a limit":     {list(`,"Limit":1`, "a"), "valid"},
		"an old revision":    {list(`,"Revision":1`) + list("", "a", "b"), "valid"},
		"a revoked lease":    {request(2, 10, `"leaseRevoke","LeaseRevoke":{"LeaseID":7}`, "") + list("", "a"), "valid"},
		"a lost answer":      {request(2, 10, txn("", put("d", 0)), `"Error":"timeout"`) + list("", "a", "b", "d"), "valid"},
		"deleted":            {deleted("1") + list("", "a", "b"), "resurrected"},
		"nothing to delete":  {deleted("0"), "stale-read"},
		"an unknown request": {request(2, 10, `"wipe","Range":null`, ""), `operation 1: unknown request "wipe"`},
	} {
		report := t.TempDir()
		for client, text := range map[string]string{"client-1": writer, "client-2": c[0]} {
			_ = os.Mkdir(filepath.Join(report, client), 0o755) // the next line fails too
			if err := os.WriteFile(filepath.Join(report, client, "operations.json"), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		r, err := File(t.Context(), report, Options{})
		if got := outcome(r, err); got != c[1] && (err == nil || !strings.Contains(got, c[1])) {
			t.Errorf("%s: %s, want %s", name, got, c[1])
		}
		if name == "an old revision" && !strings.Contains(HowRead(r), "reads of old revisions (1)") {
			t.Errorf("%s: %s", name, HowRead(r))
		}
		_, err = File(t.Context(), filepath.Join(report, "client-2", "operations.json"), Options{})
		if err == nil || !slices.Contains(strings.Fields(err.Error()), report) {
			t.Errorf("%s: one client alone: %v", name, err)
		}
	}
}
