//go:build linux

package docker

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/image"

	"schism/internal/testenv"
)

// Each missing feature is reported with a fix, and Examine changes nothing on this machine.
func TestExamine(t *testing.T) {
	rules := func() string {
		program, err := findIptables()
		if err != nil {
			return ""
		}
		cmd := exec.Command(program)
		cmd.Args = []string{"iptables-save"}
		out, _ := cmd.CombinedOutput() // this fails for normal users, both before and after
		var kept []string
		for _, line := range strings.Split(string(out), "\n") {
			if strings.HasPrefix(line, "-A INPUT") {
				kept = append(kept, line)
			}
		}
		return strings.Join(kept, "\n")
	}
	before := rules()
	for _, f := range Examine(t.Context()) {
		t.Logf("%s: %q, %v", f.Name, f.Seen, f.Err)
		if (f.Err == nil) == (f.Seen == "") || f.Without == "" || f.Cure == "" {
			t.Errorf("told by half: %+v", f)
		}
	}
	if after := rules(); after != before {
		t.Errorf("the rules of this machine were\n%s\nand are\n%s", before, after)
	}
}

// The engine's kernel is asked, whatever this process may do in namespaces of its own.
func TestExamineKernel(t *testing.T) {
	_, err := findIptables()
	testenv.Need(t, "tools", err)
	for exit, want := range map[string]string{
		`200 {"StatusCode":0}`: "kernel: filter rules: <nil>",
		`200 {"StatusCode":1}`: "kernel: filter rules: iptables fails with -j DROP",
		`500 broken`:           "kernel: it cannot be tested",
	} {
		n, requests := scriptedNode(t, map[string]string{"wait": exit, "create": `201 {"Id":"try"}`, "logs": "200 "})
		f := n.cluster.runtime.examineKernel(t.Context())[0]
		if got := fmt.Sprintf("%s: %v", f.Name, f.Err); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
		if !strings.Contains(requests(), " try doctor:") {
			t.Errorf("the container and the image were not removed: %s", requests())
		}
	}
}

func TestTryRule(t *testing.T) {
	r := newRuntime(t)
	name, err := r.iptablesImage(t.Context())
	testenv.Need(t, "tools", err)
	defer r.engine.ImageRemove(t.Context(), name, image.RemoveOptions{})
	if err := r.tryRule(t.Context(), name, "-j DROP"); err != nil {
		t.Error(err)
	}
	if err := r.tryRule(t.Context(), name, "-m no-such-match"); !errors.Is(err, errRule) ||
		!strings.Contains(err.Error(), "match `no-such-match'") {
		t.Errorf("a match that does not exist: %v", err)
	}
}
