package cluster

import (
	"strings"
	"testing"
)

func TestLastWords(t *testing.T) {
	const before = "panic: of the life before\n"
	details := strings.Repeat("a line of a crash report\n", 1000)
	for log, want := range map[string]string{
		"":                              "",
		"started\nthe disk is full\n\n": "the disk is full",
		"started\npanic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n": "panic: index out of range",
		"Caused by: a\nCaused by: an old epoch\n\tat main\nExiting JVM\n":             "an old epoch",
		"Exception in thread \"main\" no join\n\tat main\nclosed\n\tat run\n":         "no join",
		"Kernel pid terminated (a)\n\nCrash dump is being written to: b...done\n":     "Kernel pid terminated (a)",
		"{failed_to_start_child,a,{failed_to_start_child,b,eof}}\r\ninit terminating in do_boot ({_})\r\n": "" +
			"failed_to_start_child,b,eof}}",
		"SUMMARY: AddressSanitizer: SEGV\n==7==ABORTING\n": "SUMMARY: AddressSanitizer: SEGV",

		"db: log.c:7: put: Assertion `n' failed.\n#0 abort\n":       "db: log.c:7: put: Assertion `n' failed.",
		"F0102 03:04:05 log.cc:7] no term\n*** trace: ***\n":        "F0102 03:04:05 log.cc:7] no term",
		"terminate called after 'x'\n  what():  no term\nAborted\n": "terminate called after 'x' what(): no term",

		"no term\n\n=== BUG REPORT ===\n# db crashed by signal: 6\n" + details: "no term",
		"InnoDB: Failing assertion: n\n[ERROR] db got signal 6 ;\n" + details:  "InnoDB: Failing assertion: n",
		"7:M # ==> log.c:7 'n' is not true\n" + details:                        "7:M # ==> log.c:7 'n' is not true",
		"a child was terminated by signal 6\nbye\n":                            "bye",
		"ERROR no term\n [errno 0]\n\nSignal : [6][SIGABRT]\n" + details:       "ERROR no term [errno 0]",
		"up\nERROR no log\n [errno 2]\n":                                       "ERROR no log [errno 2]",
		"members:\n  n1\n":                                                     "n1",
		"no term\n10:00:02 Received signal Aborted (6)\n" + details:            "no term",
		"no term\n=======\nINTERNAL ERROR: Signal 6: Aborted\n" + details:      "no term",
		"no term\n*** Caught signal (Aborted) **\n" + details:                  "no term",
		"the handler of signal 6 is ready\nbye\n":                              "bye",

		"[ERROR] old\n[Note] up\n[ERROR] bad page\n[ERROR] no engine\n[ERROR] Aborting\n": "[ERROR] bad page",

		"[ERROR] old\n[ERROR] no space, aborting\n": "[ERROR] no space, aborting; after: [ERROR] old",

		"I0102 load\nE0102 a gap\nE0102 no log\nE0102 no start\n": "E0102 no start; after: E0102 a gap",
		"ERROR old\nINFO load\nERROR no start\n":                  "ERROR no start",
		details + "ERROR no peer\nFATAL a gap\n":                  "FATAL a gap",

		"  File \"a\", line 1, in run\n    put()\n  File \"a\", line 7, in put\n    assert n\n           ^\n" +
			"AssertionError\n": "AssertionError in put: assert n",
		"panic: runtime error: nil\n\ngoroutine 7 [running]:\na.org/db.Guard()\n\t/g.go:1\npanic({0x1?})\n\t/p.go:2\n" +
			"runtime.mapassign(0x0)\n\t/m.go:3\na.org/db/log.(*Log).Put(0x1, {0x2})\n\t/l.go:4\nmain.main()\n\t/m.go:5\n": "" +
			"panic: runtime error: nil, in log.(*Log).Put",
		"Caused by: a.AssertionError\n\tat a.b.Log.put(Log.java:7)\n": "a.AssertionError in Log.put",
		"started\nMemoryError\n": "MemoryError",
		strings.Repeat("served\n", 99) + "Error: no peer\nserved\nUsage:\n  db [flags]\n": "Error: no peer",

		"EADDRINUSE\nshut down\n":                                          "EADDRINUSE",
		"SIGABRT: abort\nPC=0x495081 m=0\nrax 0x0\n":                       "SIGABRT: abort",
		"fatal error: out of memory\n" + strings.Repeat("stack\n", 10_000): "fatal error: out of memory",
	} {
		log = before + log
		if got := LastWords(strings.NewReader(log), int64(len(before)), int64(len(log))); got != want {
			t.Errorf("%.60q: got %q, want %q", log, got, want)
		}
	}
}

func TestLastWords_AboveTrace(t *testing.T) {
	const trace = "a.org/db.(*Log).Open\n\t/db/log.go:39\nruntime.goexit\n\t/go/src/runtime/asm_amd64.s:1264\n"
	for _, c := range [][2]string{
		{"10:00:01 up\n10:00:02 FATAL no term\n" + trace, "10:00:02 FATAL no term"},
		{"10:00:01 up\nno term\n" + trace, "no term"},
		{"no term\n" + trace, "no term"},
		{"10:00:02 invalid page\nopen the log\n" + trace, "10:00:02 invalid page"},
		{"10:00:02 invalid\n" + trace + "read\n" + trace + "cannot open\n" + trace, "cannot open; after: 10:00:02 invalid"},
		{"10:00:01 ERROR old\n" + strings.Repeat("up\n", 20) + "no term\n" + trace, "no term"},
		{"no term\ngoroutine 1 [running]:\nmain.main()\n\t/db/main.go:7 +0x1d\n", "no term"},
		{"10:00:02 ERROR no start\na.IOException: a gap\n\tat a.Log.open(Log.java:7)\n\t... 3 more\n",
			"a.IOException: a gap; after: 10:00:02 ERROR no start"},
		{"a.AssertionError\n\tat a.b.Log.put(Log.java:7)\n", "a.AssertionError in Log.put"},
		{"Error: a gap\n    at open (/db/log.js:7:3) {\n  code: 'GAP'\n}\n\nNode.js v18.19.0\n", "Error: a gap"},
		{"Error: a gap\n\nStack backtrace:\n   0: db::open\n             at ./src/log.rs:7:3\n   1: main\n", "Error: a gap"},
		{"a gap\n#0 0x4f10 in open\n#1 0x4f20 in main\n", "a gap"},
		{"10:00:01 ERROR old\n" + trace + "10:00:09 lease lost\n", "10:00:09 lease lost"},
		{"settings:\n  id: 1\n", "id: 1"},
		{trace, "/go/src/runtime/asm_amd64.s:1264"},

		{"10:00:01 Assertion failure\n10:00:01 listening\n", "10:00:01 Assertion failure"},
		{"10:00:01 Assertion failure\n10:00:01 ERROR no term\n", "10:00:01 ERROR no term"},
	} {
		log, want := c[0], c[1]
		if got := LastWords(strings.NewReader(log), 0, int64(len(log))); got != want {
			t.Errorf("%.60q: got %q, want %q", log, got, want)
		}
	}
}

func TestLastLines_Usage(t *testing.T) {
	flags := strings.Repeat("  -id string\n    \tthe name of the node\n", 200)
	for _, c := range [][2]string{
		{"flag provided but not defined: -x\nUsage of ./store:\n" + flags, "flag provided but not defined: -x"},
		{"no data folder\n" + flags, "no data folder"},
		{"Error: unknown flag\nUsage:\n  store [flags]\n\nFlags:\n  -h, --help  help\n", "Error: unknown flag"},
		{"old Python\nusage: store [-h]\nstore: error: no --x\n", "old Python\n    store: error: no --x"},
		{"Usage: store [-h]\n", "Usage: store [-h]"},
		{"started\nusage: 95%\nout of memory\n", "started\n    usage: 95%\n    out of memory"},
		{"flags:\n  --id=1\na\nb\nc\nd\n", "flags:\n      --id=1\n    a\n    b\n    c\n    d"},
	} {
		log, want := c[0], c[1]
		if got := LastLines(strings.NewReader(log), 0, int64(len(log))); got != "\n    "+want {
			t.Errorf("%.60q: got %q, want %q", log, got, want)
		}
		last := strings.TrimSpace(want[strings.LastIndexByte(want, '\n')+1:])
		if got := LastWords(strings.NewReader(log), 0, int64(len(log))); got != last {
			t.Errorf("%.60q: the last words are %q, want %q", log, got, last)
		}
	}
}

func TestLastLines(t *testing.T) {
	const before = "said in the life before\n"
	for log, want := range map[string]string{
		"\n":                               " (none)",
		"started\nthe disk is full\n\n":    "\n    started\n    the disk is full",
		strings.Repeat("again\n", 9) + "x": strings.Repeat("\n    again", 7) + "\n    x",

		"up\nERROR: a\n" + strings.Repeat("tip\n", 20): "\n    ERROR: a\n    ..." + strings.Repeat("\n    tip", 8),

		"no class\n" + strings.Repeat("\tat f\n", 20):              "\n    no class" + strings.Repeat("\n    \tat f", 7),
		"started\nno such host\n" + strings.Repeat("\tat f\n", 20): "\n    no such host" + strings.Repeat("\n    \tat f", 7),
	} {
		log = before + log
		if got := LastLines(strings.NewReader(log), int64(len(before)), int64(len(log))); got != want {
			t.Errorf("%.60q: got %q, want %q", log, got, want)
		}
	}
}

func TestLastLines_Crash(t *testing.T) {
	log := "starting\npanic: a gap in the log\n\n" + strings.Repeat("main.f()\n\tmain.go:7\n", 500)
	got := LastLines(strings.NewReader(log), 0, int64(len(log)))
	if !strings.HasPrefix(got, "\n    panic: a gap in the log\n") || strings.Count(got, "\n") != 8 {
		t.Errorf("got %s", got)
	}
}
