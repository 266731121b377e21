package cluster

import (
	"strings"
	"testing"
)

func TestLastWords(t *testing.T) {
	const before = "panic: of the life before\n"
	for log, want := range map[string]string{
		"":                              "",
		"started\nthe disk is full\n\n": "the disk is full",
		"started\npanic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n": "panic: index out of range",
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

func TestLastLines(t *testing.T) {
	const before = "said in the life before\n"
	for log, want := range map[string]string{
		"\n":                               " (none)",
		"started\nthe disk is full\n\n":    "\n    started\n    the disk is full",
		strings.Repeat("again\n", 9) + "x": strings.Repeat("\n    again", 7) + "\n    x",
	} {
		log = before + log
		if got := LastLines(strings.NewReader(log), int64(len(before)), int64(len(log))); got != want {
			t.Errorf("%.60q: got %q, want %q", log, got, want)
		}
	}
}
