package noproxy

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestEnviron(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); namesProxy(variable) {
			t.Setenv(name, "")
		}
	}
	const nodes = "127.0.0.1,127.9.9.1,localhost"
	for _, c := range []struct {
		proxy, lower, upper string
		want                []string
	}{
		{"", "a", "", nil},
		{"proxy.test:80", "", "", []string{"no_proxy=" + nodes, "NO_PROXY=" + nodes}},
		{"proxy.test:80", "", "b", []string{"no_proxy=b," + nodes, "NO_PROXY=b," + nodes}},
		{"proxy.test:80", "*", "b", []string{"NO_PROXY=b," + nodes}},
	} {
		t.Setenv("HTTPS_PROXY", c.proxy)
		t.Setenv("no_proxy", c.lower)
		t.Setenv("NO_PROXY", c.upper)
		got := Environ(map[string]map[string]string{"n1": {"client": "127.9.9.1:1", "peer": "127.9.9.1:2"}})
		if got = got[len(os.Environ()):]; !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
