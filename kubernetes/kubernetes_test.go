//go:build linux

package kubernetes

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"schism/cluster/clustertest"
	"schism/internal/testenv"
)

// envCluster has the path of the kubeconfig of a test cluster: see testcluster/up.sh. The pods must
// be reachable from this machine.
const envCluster = "SCHISM_TEST_KUBECONFIG"

// tryKubectl runs a command on the test cluster.
func tryKubectl(args ...string) (string, error) {
	args = append([]string{"--kubeconfig", os.Getenv(envCluster)}, args...)
	out, err := exec.Command("kubectl", args...).CombinedOutput()
	return string(out), err
}

func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := tryKubectl(args...)
	if err != nil {
		t.Fatalf("kubectl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// newRuntime returns a runtime with a namespace of its own. The test needs a test cluster.
func newRuntime(t *testing.T) *Runtime {
	t.Helper()
	clustertest.Parallel(t)
	if os.Getenv(envCluster) == "" {
		testenv.Need(t, "kubernetes", errors.New(envCluster+" names no test cluster"))
	}
	schism := testenv.BuildStatic(t, "schism/cmd/schism")
	var config struct {
		Clusters []struct {
			Cluster struct {
				Server string
				CA     string `json:"certificate-authority-data"`
			}
		}
		Users []struct{ User struct{ Token string } }
	}
	shown := kubectl(t, "config", "view", "--flatten", "--raw", "--output", "json")
	if err := json.Unmarshal([]byte(shown), &config); err != nil {
		t.Fatal(err)
	}
	ca, err := base64.StdEncoding.DecodeString(config.Clusters[0].Cluster.CA)
	if err != nil {
		t.Fatal(err)
	}
	api := &API{Server: config.Clusters[0].Cluster.Server, CA: ca,
		Token: func() (string, error) { return config.Users[0].User.Token, nil }}
	namespace := "schism-test-" + strings.ToLower(strings.NewReplacer("/", "-", "_", "-").Replace(t.Name()))
	kubectl(t, "create", "namespace", namespace)
	clustertest.Eventually(t, "the namespace can have pods", time.Minute, func() (bool, string) {
		out, err := tryKubectl("get", "serviceaccount", "default", "--namespace", namespace)
		return err == nil, out
	})
	t.Cleanup(func() { kubectl(t, "delete", "namespace", namespace, "--wait=false") })
	return &Runtime{Options{API: api, Namespace: namespace, Image: "debian:bookworm-slim", Binary: schism}}
}

func TestConformance(t *testing.T) { clustertest.Run(t, newRuntime(t)) }
