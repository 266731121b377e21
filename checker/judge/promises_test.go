package judge

import (
	"cmp"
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
	open := "3 invoke txn [[:send :c 7] [:send :c 8]]\n"
	seek := again("assign", "[:a :b] :seek-to-beginning? true")
	failed := "1 invoke poll [[:poll]]\n1 fail poll [[:poll]]\n"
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
		"never answered":         {all + open + poll(1, "{:c [[0 7] [1 8]]}"), "valid"},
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
		if got := outcome(r, err); got != want || !strings.Contains(HowRead(r), "2 of the acknowledged records") {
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
	plain := "2 invoke read nil\n2 ok read 1\n"
	more := func(outcome string, n int) string {
		return fmt.Sprintf("3 invoke add %d\n3 %s add %d\n", n, outcome, n)
	}
	for _, c := range [][2]string{
		{final(0, 3) + final(2, 3), "valid"}, {final(0, 1), "valid"}, {final(0, 2), "dirty-read"},
		{final(0, 0), "lost-write"}, {final(0, 1) + final(2, 3), "diverged"}, {"", "vacuous"},
		{final(0, 3) + "2 invoke add 1\n2 ok add 1\n", "unknown"},
		{final(0, 3) + final(2, 1), "valid"}, {plain + final(0, 3) + final(2, 1), "diverged"}, // a late add, or not
		{final(0, 0) + final(0, 3), "diverged lost-write"},
		{more("ok", -10) + final(0, 3), "lost-write"}, {more("ok", -10) + final(0, -17), "duplicate-apply"},
		{more("fail", 10) + final(0, 13), "dirty-read"}, {more("fail", -10) + final(0, -7), "dirty-read"},
	} {
		if got := outcome(judgeText(t, edn(adds+c[0]), Options{Model: "counter", Checks: []string{Eventual}})); got != c[1] {
			t.Errorf("%s, want %s for\n%s", got, c[1], c[0])
		}
	}
}

// The order of a set means nothing, so the message names an element.
func TestFile_EventualSetsDiffer(t *testing.T) {
	text := "0 invoke add 1\n0 ok add 1\n0 invoke add 2\n0 ok add 2\n1 invoke add 3\n1 info add 3\n" +
		"0 invoke read nil :final? true\n0 ok read [2,1,3] :final? true\n" +
		"2 invoke read nil :final? true\n2 ok read [1,2] :final? true\n"
	r, err := judgeText(t, edn(text), Options{Model: "set", Checks: []string{Eventual}})
	if err != nil || len(r.Anomalies) != 1 || !strings.Contains(r.Anomalies[0].Message, "showed the element 3, but") {
		t.Errorf("%+v, %v", r, err)
	}
}

// Each case is a history of Jepsen, and a part of its anomalies, verdict, sentences or error.
func TestFile_Kinds(t *testing.T) {
	do := func(f, asked, answer string) string {
		return "0 invoke " + f + " " + asked + "\n0 ok " + f + " " + answer + "\n"
	}
	deleted := edn(do("write", "1", "1") + do("delete", "nil", "nil") + do("read", "nil", "1"))
	for _, c := range []struct{ model, check, text, want string }{
		{"register", "ordered-sequential", strings.ReplaceAll(deleted, ":process 0", ""), "no event has a process"},
		{"register", "ordered-sequential", deleted, "does not support deletes"},
		{"register", "sessions", deleted, "does not support deletes"},
		{"register", "staleness", deleted, "does not support deletes"},
		{"set-full", "", edn(do("broadcast", "1", "1") + do("read", "nil", "[1 1]")), "is valid"},
		{"set-full", "", edn(do("add", "1", "1") + do("read", "nil", "[1 1]")), "duplicate-apply"},
		{"scan", "", edn(do("insert", "[:t 5]", "[:t 5]") + do("scan", "[:t [0 9]]", "[:t [5]]")), "is valid"},
		{"scan", "", edn(do("insert", "[:t 5]", "[:t 5]") + do("scan", "[:t [0 9]]", "[:t []]")), "lost-write"},
		{"scan", "", edn(do("insert", "5", "5") + do("scan", "[0 9]", "[5]")), "is valid"},
		{"scan", "", edn("1 invoke scan [0 9]\n" + do("insert", "2", "2") + do("insert", "7", "7") + "1 ok scan [7]"),
			"insert 7 into"},
		{"watch", "", edn(do("write", "[:k 5]", "[:k 2]") + do("watch", "[:k 1]", "[:k [[2 5]]]")), "is valid"},
		{"watch", "", edn(do("delete", "nil", "nil") + do("watch", "1", "[[2 nil]]")), "answered that it changed nothing"},
	} {
		r, err := judgeText(t, c.text, Options{Model: c.model, Checks: strings.Fields(c.check)})
		got := "is " + outcome(r, err)
		if err == nil {
			got += fmt.Sprint(r.Anomalies, r.Checks)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, want %s for\n%s", got, c.want, c.text)
		}
	}
}

// A cas that fails has seen some other value, even if it does not say which.
func TestFile_Mismatch(t *testing.T) {
	const miss = "0 write 1 ok; 0 cas [1,3] fail"
	for steps, want := range map[string]string{
		miss + "; 1 read 1 ok":                                      "read-your-writes",
		miss + "; 1 write 2 ok; 1 read 2 ok":                        "read-your-writes",
		"0 write 2 ok; " + miss + "; 1 read 1 ok":                   "read-your-writes",
		"1 write 1 ok; 0 read 1 ok; 0 cas [1,3] fail":               "monotonic-reads",
		"0 cas [null,3] fail; 1 read null ok":                       "dirty-read",
		"1 write 2 info; " + miss + "; 0 read 1 ok":                 "monotonic-reads",
		"1 write 2 info; " + miss + "; 0 read 2 ok":                 "valid",
		"1 write 1 ok; 0 cas [1,3] fail; 0 read 1 ok":               "valid",
		"1 write 2 info; 2 write 4 info; " + miss + "; 3 read 1 ok": "valid",
	} {
		text := `{"schism":1,"model":"cas-register"}` + "\n"
		for i, step := range strings.Split(steps, "; ") {
			f := strings.Fields(step)
			const event = `{"index":%d,"time":0,"process":%s,"type":%q,"f":%q,"key":"x","value":%s,"error":%q}` + "\n"
			text += fmt.Sprintf(event, 2*i, f[0], "invoke", f[1], cmp.Or(map[string]string{"read": "null"}[f[1]], f[2]), "") +
				fmt.Sprintf(event, 2*i+1, f[0], f[3], f[1], f[2], map[string]string{"fail": "mismatch"}[f[3]])
		}
		for _, check := range []string{"sessions", "ordered-sequential"} {
			if got := outcome(judgeText(t, text, Options{Checks: []string{check}, Initial: "nil"})); got != want {
				t.Errorf("%s of %s: %s, want %s", check, steps, got, want)
			}
		}
	}
}

func TestFile_VersionedPuts(t *testing.T) {
	for steps, want := range map[string]string{
		"put a 0 OK; put b 0 ErrVersion; put c 1 ErrMaybe; get c 2 OK": "valid",
		"get - 0 ErrNoKey; put a 5 ErrNoKey; put a 0 OK; put a 1 OK":   "valid",
		"put a 0 ErrMaybe; put b 0 ErrMaybe; put c 1 OK; get c 2 OK":   "valid",
		"put a 0 ErrMaybe; put b 0 ErrMaybe; get b 1 OK; put c 1 OK":   "valid",
		"put a 0 OK; put b 0 OK":                     "invalid",
		"put a 0 OK; put b 1 ErrVersion":             "invalid",
		"put a 0 OK; put b 0 ErrVersion; get b 1 OK": "invalid",
		"put a 0 OK; get - 0 ErrNoKey":               "invalid",
		"put a 0 OK; put b 2 OK":                     "invalid",
		"put a 0 OK; put b 1 ErrWrongLeader":         "does not say whether",
	} {
		var all []string
		for i, step := range strings.Split(steps, "; ") {
			f := strings.Fields(step)
			in, out := `"Value":"`+strings.TrimPrefix(f[1], "-")+`","Version":`+f[2], `"Value":"","Version":0`
			if f[0] == "get" {
				in, out = out, in
			}
			all = append(all, fmt.Sprintf(`{"Input":{"Op":%q,"Key":"k",%s},"Output":{%s,"Err":%q},"Call":%d,"Return":%d}`,
				f[0], in, out, f[3], 2*i, 2*i+1))
		}
		r, err := judgeText(t, "["+strings.Join(all, ",")+"]", Options{Model: "kv"})
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && r.Verdict.String() != want {
			t.Errorf("%s: %s, want %s", steps, outcome(r, err), want)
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
	writer := request(1, 0, txn(put("a", 0)+","+put("b", 7), put("c", 0)), `"Txn":{},"Revision":2`)
	list := func(options string, keys ...string) string {
		for i, key := range keys {
			keys[i] = `{"Key":"` + key + `","Value":{"Value":"v"}}`
		}
		return request(2, 20, `"range","Range":{"Start":"a","End":"z"`+options+`}`,
			`"Range":{"KVs":[`+strings.Join(keys, ",")+`]}`)
	}
	keysOnly := func(keys ...string) string {
		return strings.ReplaceAll(list(`,"KeysOnly":true`, keys...), `{"Value":"v"}`, `{},"ModRevision":2`)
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
		"only keys":          {keysOnly("a", "b"), "valid"},
		"only one key":       {keysOnly("b"), "stale-read"},
		"only a deleted key": {deleted("1") + keysOnly("a", "b"), "resurrected"},
		"a new field":        {list(`,"Filter":{"Even":true}`, "a"), "has the unknown field Filter"},
		"an empty new field": {list(`,"Filter":{"Even":false}`, "a", "b"), "valid"},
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
		if name == "one is missing" && !strings.Contains(r.Anomalies[0].Message, "client 2 read") {
			t.Errorf("%s: %s", name, r.Anomalies[0].Message)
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
