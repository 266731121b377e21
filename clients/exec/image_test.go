package exec_test

import (
	"fmt"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"testing"

	"schism/cluster/clustertest"
	"schism/internal/testenv"
	"schism/run/runtest"
)

// A client program runs in an image, and reaches the nodes wherever they run. No container is left.
func TestRun_Image(t *testing.T) {
	const image = "debian:bookworm-slim"
	clustertest.Parallel(t)
	testenv.Need(t, "slow", nil)
	runtest.NeedDocker(t)
	folder := t.TempDir()
	build := osexec.Command("go", "build", "-o", filepath.Join(folder, "client"), "../../configs/clients/client.go")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, runtime := range []string{"process", "docker"} {
		t.Run(runtime, func(t *testing.T) {
			file := filepath.Join(folder, runtime+".yaml")
			text := fmt.Sprintf(`name: image
cluster: {runtime: %s, nodes: 3, options: {election-timeout: 1s}}
client: {image: %q, exec: ./client, env: {GREETING: hello}}
workload: {clients: 3, rate: 30/s, duration: 3s, timeout: 5s, mix: {read: 1, write: 1}}
`, runtime, image)
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			playOn(t, file, runtime)
		})
	}
	left, err := osexec.Command("docker", "ps", "--all", "--quiet", "--filter", "label=schism.client").Output()
	if err != nil || strings.TrimSpace(string(left)) != "" {
		t.Errorf("containers are left: %s (%v)", left, err)
	}
}
