package testenv

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// ending is a test that records how it ended.
type ending struct {
	testing.TB
	how string
}

func (e *ending) Fatalf(format string, args ...any) { e.end("fails: "+format, args...) }
func (e *ending) Skipf(format string, args ...any)  { e.end("skips: "+format, args...) }

func (e *ending) end(format string, args ...any) {
	e.how = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestNeed(t *testing.T) {
	noFUSE := func(t testing.TB) { Need(t, "fuse", errors.New("no /dev/fuse")) }
	hasFUSE := func(t testing.TB) { Need(t, "fuse", nil) }
	slow := func(t testing.TB) { Need(t, "slow", nil) }
	for _, c := range []struct {
		require string
		test    func(testing.TB)
		want    string
	}{
		{"", hasFUSE, "goes on"},
		{"fuse", hasFUSE, "goes on"},
		{"", noFUSE, "skips: needs fuse: no /dev/fuse"},
		{"docker,chromium", noFUSE, "skips: needs fuse"},
		{"docker,fuse", noFUSE, "fails: SCHISM_REQUIRE asks for fuse: no /dev/fuse"},
		{"docker, FUSE,", noFUSE, "fails: SCHISM_REQUIRE asks for fuse"},
		{"all", noFUSE, "fails: SCHISM_REQUIRE asks for fuse"},
		{"dokcer", hasFUSE, `fails: "dokcer" is not a need`},
		{"", func(t testing.TB) { Need(t, "fuze", nil) }, `fails: "fuze" is not a need`},
		{"docker", slow, "skips: needs SCHISM_REQUIRE=slow"},
		{"slow", slow, "goes on"},
		{"all", slow, "goes on"},
	} {
		t.Setenv(variable, c.require)
		e, ended := &ending{TB: t, how: "goes on"}, make(chan struct{})
		go func() {
			defer close(ended)
			c.test(e)
		}()
		<-ended
		if !strings.HasPrefix(e.how, c.want) {
			t.Errorf("%s=%s: the test %s, want: %s", variable, c.require, e.how, c.want)
		}
	}
}
