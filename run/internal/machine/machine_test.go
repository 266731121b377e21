package machine

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func fake(t *testing.T, files map[string]string) {
	usual := proc
	t.Cleanup(func() { proc = usual })
	proc = func(name string) string { return files[name] }
}

// Ten processes wait for each processor, on average.
func TestShare(t *testing.T) {
	for name, c := range map[string]struct {
		stat string
		want float64
	}{
		"no idle time":    {"cpu  60 0 40 900 0 0 0 0\ncpu0", 0.1},
		"some idle time":  {"cpu  55 0 40 905 0 0 0 0\ncpu0", 0.5},
		"enough of it":    {"cpu  40 0 40 920 0 0 0 0\ncpu0", 1},
		"a slow disk":     {"cpu  10 0 10 930 50 0 0 0\ncpu0", 0.1},
		"idle for others": {"cpu  40 0 40 920 0 0 0 0" + strings.Repeat("\ncpu0", runtime.GOMAXPROCS(0)+1), 0.1},
	} {
		files := map[string]string{"stat": "cpu  0 0 0 900 0 0 0 0", "loadavg": fmt.Sprint(10*runtime.NumCPU(), " 0 0")}
		fake(t, files)
		m := NewMeter()
		files["stat"] = c.stat
		if got := m.Share(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestMemory(t *testing.T) {
	fake(t, map[string]string{"vmstat": "a 1\noom_kill 3\n", "meminfo": "MemTotal:  100 kB\nMemAvailable:  49 kB\n"})
	if total, halfFree := Memory(); MemoryKills() != 3 || halfFree || total != 100<<10 {
		t.Errorf("%d kills, and half of %d bytes are free: %t", MemoryKills(), total, halfFree)
	}
}

func TestWithoutProc(t *testing.T) {
	fake(t, nil)
	if m := NewMeter(); m.Idle() != 0 || m.Share() != 1 || MemoryKills() != 0 {
		t.Errorf("idle: %v, share: %v, kills: %d", m.Idle(), m.Share(), MemoryKills())
	}
}
