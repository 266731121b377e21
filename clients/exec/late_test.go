package exec_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"schism/clients"
	"schism/clients/exec"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

// lateProgram answers a read with its process id and the count of its opens. It answers the first
// read of all programs with its argument, once the file "go" exists.
const lateProgram = `opens=0
while read -r line; do
	id=${line#*:}; id=${id%%,*}
	case $line in *open*) opens=$((opens+1)); echo "{\"id\":$id,\"type\":\"ok\"}"; continue;; esac
	if mkdir first 2>/dev/null; then
		echo $$ >first/pid
		until [ -e go ]; do sleep 0.05; done
		echo "{\"id\":$id,$1}"
	else
		echo "{\"id\":$id,\"type\":\"ok\",\"value\":$$$opens}"
	fi
done`

// A program goes on after a late answer if its connection is in order. That answer is never taken
// for the next one.
func TestClient_LateAnswer(t *testing.T) {
	for _, c := range []struct {
		name, answer string
		resume       bool
		opens        string // of the same program; "": another one follows
	}{
		{"ok", `"type":"ok","value":-1`, true, "1"},
		{"fail", `"type":"fail","error":"no"`, true, "1"},
		{"info", `"type":"info"`, true, ""},
		{"reopen", `"type":"info","reopen":true`, true, "2"},
		{"consumer", `"type":"info","reopen":true`, true, ""},
		{"another id", `"id":99,"type":"ok","value":-1`, true, ""},
		{"not awaited", `"type":"ok","value":-1`, false, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			var reported reports
			d := &exec.Driver{Exec: exec.Command{"sh", "late.sh", c.answer}, Dir: dir}
			if err := os.WriteFile(filepath.Join(dir, "late.sh"), []byte(lateProgram), 0o644); err != nil {
				t.Fatal(err)
			}
			d.Spares = new(int)
			*d.Spares = 1
			s, err := d.Start(clients.Run{Dir: dir, Report: reported.add, Consumers: c.name == "consumer"})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			client := s.Dial(clustertest.Server(noStore)).(workload.Resumer)
			read := func(within time.Duration) workload.Answer {
				client.Open(t.Context())
				ctx, cancel := context.WithTimeout(t.Context(), within)
				defer cancel()
				return client.Do(ctx, workload.Op{F: history.Read, Key: "x"})
			}
			if a := read(patience); a.Kind != history.Fail || !client.Late() || !client.Spent() {
				t.Fatalf("the first read: %+v, late: %v", a, client.Late())
			}
			var pid []byte
			for began := time.Now(); len(pid) == 0; time.Sleep(10 * time.Millisecond) {
				if pid, _ = os.ReadFile(filepath.Join(dir, "first", "pid")); time.Since(began) > enough {
					t.Fatal("the program did not write its process id")
				}
			}
			if err := os.WriteFile(filepath.Join(dir, "go"), nil, 0o644); err != nil {
				t.Fatal(err)
			}
			if c.resume {
				ctx, cancel := context.WithTimeout(t.Context(), enough)
				defer cancel()
				client.Resume(ctx)
			}
			a, first := read(enough), string(pid[:len(pid)-1])
			if a.Kind != history.OK || string(a.Value) == "-1" {
				t.Fatalf("the next read: %+v", a)
			}
			if got := string(a.Value); (got[:len(got)-1] == first) != (c.opens != "") || c.opens != "" && got != first+c.opens {
				t.Errorf("the first program was %s, and the next read returned %s", first, got)
			}
			if client.Close(); reported.text() != "" {
				t.Errorf("reported: %s", reported.text())
			}
		})
	}
}
