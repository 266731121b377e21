package clustertest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"schism/cluster"
	"schism/internal/testenv"
)

// LineByLine checks that the log of a C program has the line that it prints before an abort. A
// program with AddressSanitizer must still start.
func LineByLine(t *testing.T, runtime cluster.Runtime) {
	const source = "#include <stdio.h>\n#include <stdlib.h>\n" +
		`int main() { fputs("has started\n", stderr); puts("the log has a gap"); abort(); }`
	gcc := testenv.NeedProgram(t, "tools", "gcc")
	testenv.NeedProgram(t, "tools", "stdbuf")
	for flag, want := range map[string]string{"-O1": "the log has a gap", "-fsanitize=address": "has started"} {
		t.Run(flag, func(t *testing.T) {
			program := cluster.Program{Binary: filepath.Join(t.TempDir(), "db"), Ports: []cluster.Port{{Name: "client"}}}
			compile := exec.Command(gcc, flag, "-o", program.Binary, "-x", "c", "-")
			compile.Stdin = strings.NewReader(source)
			testenv.Need(t, "tools", compile.Run())
			spec := Spec(t, program)
			spec.Nodes = cluster.Names(1)
			c, err := runtime.Start(t.Context(), spec)
			if err == nil {
				closeCluster(t, c)
				t.Fatal("Start succeeded although the node aborts at once")
			}
			wantMentioned(t, err, want)
		})
	}
}
