//go:build linux

package kubernetes

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestRun_MissingRights runs schism as a service account without roles.
func TestRun_MissingRights(t *testing.T) {
	r := newRuntime(t)
	config := kubectl(t, "config", "view", "--flatten", "--raw")
	token := strings.TrimSpace(kubectl(t, "create", "token", "default", "--namespace", r.Namespace))
	admin, _ := r.API.Token()
	config = tempFile(t, strings.Replace(config, "token: "+admin, "token: "+token, 1))
	run := exec.CommandContext(t.Context(), r.Binary, "run", "stale-read-local", "--runtime", "kubernetes",
		"--context", "test", "--store", t.TempDir())
	run.Env = append(os.Environ(), "KUBECONFIG="+config)
	out, err := run.CombinedOutput()
	for _, want := range []string{"nothing was created", "delete namespaces", "create pods/exec in the namespace"} {
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%v, want an error with %q:\n%s", err, want, out)
		}
	}
}
