// Package testenv lets a test say what it needs from the machine, and builds the programs that
// tests run.
package testenv

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// variable lists the needs that must be met, separated by commas. "all" means every need.
const variable = "SCHISM_REQUIRE"

// needs are what a machine may lack.
var needs = []string{
	"chromium",
	"docker", // an engine, with `docker compose`
	"fuse",
	"kubernetes", // the test cluster of kubernetes/testcluster
	"linux",
	"porcupine", // its source, which has the etcd logs
	"qemu",      // with gdb and a kernel, for recordings
	"root",      // to mount, to change owners, and to have network namespaces
	"tools",     // common programs, such as git, gcc, iptables and redis-server
	"wall-clocks",
	"go", "java", "node", "python", "rust", // the languages of the client programs
}

// onRequest are the needs that are about time. Their tests run only if SCHISM_REQUIRE names them.
var onRequest = map[string]string{
	"databases": "it builds etcd, MariaDB, NATS, PostgreSQL or Redis, which takes minutes the first time",
	"slow":      "it starts many containers",
}

// Need goes on if missing is nil. Otherwise it skips the test, or fails it if SCHISM_REQUIRE names
// the need.
func Need(t testing.TB, need string, missing error) {
	t.Helper()
	must := required(t, need)
	switch {
	case !must && onRequest[need] != "":
		t.Skipf("needs %s=%s: %s", variable, need, onRequest[need])
	case missing == nil:
	case must:
		t.Fatalf("%s asks for %s: %v", variable, need, missing)
	default:
		t.Skipf("needs %s: %v", need, missing)
	}
}

// NeedProgram is Need for a program on the PATH. It returns the program's path.
func NeedProgram(t testing.TB, need, program string) string {
	t.Helper()
	path, err := exec.LookPath(program)
	Need(t, need, err)
	return path
}

// NeedRoot is Need for a test that only root can run.
func NeedRoot(t testing.TB) {
	t.Helper()
	if id := os.Getuid(); id != 0 {
		Need(t, "root", fmt.Errorf("the test runs as user %d", id))
	}
}

// required reports whether SCHISM_REQUIRE names a need. An unknown name fails the test, because a
// typing mistake would otherwise allow the skip that it should forbid.
func required(t testing.TB, need string) bool {
	t.Helper()
	names := strings.FieldsFunc(strings.ToLower(os.Getenv(variable)), func(r rune) bool {
		return r == ',' || unicode.IsSpace(r)
	})
	known := slices.Concat([]string{"all"}, needs, slices.Sorted(maps.Keys(onRequest)))
	for _, name := range append(names, need) {
		if !slices.Contains(known, name) {
			t.Fatalf("%q is not a need; %s can name %s", name, variable, strings.Join(known, ", "))
		}
	}
	return slices.Contains(names, need) || slices.Contains(names, "all")
}
