package exec_test

import (
	"os"
	"path/filepath"
	"testing"

	"schism/clients"
	"schism/clients/exec"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

// Two runs ask a shim once for its interpreter. If that fails, each program starts through the
// shim, and so does the forker.
func TestSession_Shim(t *testing.T) {
	const interpreter = `#!/bin/sh
[ "$1" = -c ] && echo "$ANSWER" && exit
id=0
while read -r _; do id=$((id + 1)); echo "{\"id\":$id,\"type\":\"ok\",\"value\":1}"; done`
	for answer, starts := range map[string]string{"./interpreter": ".", "not a path": "........."} {
		dir := t.TempDir()
		shim := filepath.Join(dir, "shims", "python3")
		if err := os.Mkdir(filepath.Dir(shim), 0o755); err != nil {
			t.Fatal(err)
		}
		for path, text := range map[string]string{
			shim: "#!/bin/sh\nprintf . >>starts\nexec ./interpreter \"$@\"", filepath.Join(dir, "interpreter"): interpreter,
		} {
			if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		t.Setenv("ANSWER", filepath.Join(dir, answer))
		for range 2 {
			s, err := (&exec.Driver{Exec: exec.Command{shim, "client.py"}, Dir: dir}).Start(clients.Run{Dir: dir})
			if err != nil {
				t.Fatal(err)
			}
			for range 3 {
				client := s.Dial(clustertest.Server(noStore))
				if a := client.Do(t.Context(), workload.Op{F: history.Read, Key: "x"}); a.Kind != history.OK {
					t.Errorf("%s: %+v", answer, a)
				}
				client.Close()
			}
			s.Close()
		}
		if got, _ := os.ReadFile(filepath.Join(dir, "starts")); string(got) != starts {
			t.Errorf("%s: the shim started %d times, want %d", answer, len(got), len(starts))
		}
	}
}
