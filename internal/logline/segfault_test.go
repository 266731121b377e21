package logline

import (
	"strings"
	"testing"
)

func TestCaughtSegfault(t *testing.T) {
	const trace = "#0  0x59aad9 in print_backtrace+9\n#1  0x446a37 in on_crash+c7\n#2  0x7f38 in __sigaction+40\n" +
		"#3  0x597d80 in wake+0\n#4  0x4571a4 in ack+114\n#5  0x46c65b in deliver+13b\n#6  0x59c604 in main+14\n"
	for _, c := range [][2]string{
		{"Segmentation fault\n  addr: 0x68\n" + trace, "Segmentation fault in wake, from ack, from deliver"},
		{"db got signal 11 ;\ndb(handle_fatal_signal+0x269)[0x56]\npoll.c:29(poll)[0x7f]\ndb(+0x64e51)[0x55]\n" +
			"db(main+0x316)[0x55]\nWriting a core file\n", "Segmentation fault in poll, from main"},
		{"*** SIGSEGV (@0x0) received\n    @     0x7f12 (unknown)\n    @     0x55d0 raft::Log::Get()\n",
			"Segmentation fault in raft::Log::Get"},
		{"db [warn] Segmentation fault(11), trace:\ndb [warn] Frame #0: logStackTrace(int)\n" +
			"db [warn] Frame #1: /lib/libc.so.6(+0x3c) [0x7f]\ndb [warn] Frame #2: Server::sync()\n" +
			"db [warn] Frame #3: std::thread<Server>::run()\ndb [warn] dying\n",
			"Segmentation fault in Server::sync, from std::thread"},
		{"Caught signal (Segmentation fault)\n 1: /lib/libc.so.6(+0x3c) [0x7f]\n 2: (Log::trim(int)+0x1f) [0x55]\n" +
			"<Fatal> 3. Keeper::commit(long) @ 0x55\n", "Segmentation fault in Log::trim, from Keeper::commit"},
		{"child 7: Segmentation fault\ncommit #156 failed (retry)\n10:01:02. open(log) failed\n", ""},
		{"Segmentation fault\n" + strings.Repeat("a worker retries\n", 1000) + trace,
			"Segmentation fault in wake, from ack, from deliver"},
		{"installed a handler for SIGSEGV\ndb got signal 6 ;\n" + trace, ""},
		{"a worker was terminated by signal 11: Segmentation fault\nthe disk is full\n", ""},
	} {
		if got := CaughtSegfault(c[0]); got != c[1] || NamesFunction(got) != (c[1] != "") {
			t.Errorf("%q: got %q, want %q", c[0], got, c[1])
		}
	}
}
