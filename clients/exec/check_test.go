package exec_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"schism/clients/exec"
	"schism/workload"
)

func checkup(t *testing.T, kind workload.Kind, command ...string) (wrong int, output string) {
	t.Helper()
	var out strings.Builder
	c := exec.Checkup{Driver: &exec.Driver{Exec: command}, Workload: kind, Node: exec.At(noStore), Timeout: time.Second,
		Out: &out, Stderr: io.Discard}
	wrong, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return wrong, out.String()
}

// A checkup sends every operation that a workload has.
func TestCheckup_SendsEveryOperation(t *testing.T) {
	for _, kind := range workload.Kinds() {
		_, output := checkup(t, kind, program(t), asClient, "none")
		for f := range kind.Mix {
			if !strings.Contains(output, `"f":"`+f+`"`) {
				t.Errorf("%s: no %s in\n%s", kind.Name, f, output)
			}
		}
	}
}

// It says what is wrong, in words that help.
func TestCheckup_SaysWhatIsWrong(t *testing.T) {
	register, _ := workload.Find("register")
	for script, want := range map[string]string{
		`cat`:        `the type ""`,
		`exit 3`:     "exit status 3",
		`echo hello`: "hello",
		`sed -u 's/"f".*/"type":"ok"}/; s/"id":4/"id":5/'`:         "to the request with the id 4",
		`sed -u 's/"f".*/"type":"ok"}/'`:                           "ok to a read without a value",
		`sed -u 's/"f".*/"type":"ok","value":"3"}/'`:               `send the number 3`,
		`sed -u 's/"f".*/"type":"ok","value":3}/'`:                 "was written just now",
		`sed -u 's/"f".*/"type":"ok","value":[3]}/'`:               "neither a whole number nor null",
		`sed -u 's/"f".*/"type":"ok","value":null}/'`:              "this must fail",
		`sed -u 's/"f".*/"type":"ok","value":3}/p'`:                "more than one line",
		`sed -u 's/"f".*/"type":"fail","error":"read only"}/'`:     "without ok to open",
		`echo KeyError >&2`:                                        "KeyError",
		`sed -u 's/"f":"[ws].*/"type":"ok"}/; s/"f":"o.*/"x":1}/'`: `the type ""`,
	} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			wrong, output := checkup(t, register, "sh", "-c", script)
			if wrong == 0 || !strings.Contains(output, want) {
				t.Errorf("%d mistakes, and not %q, in\n%s", wrong, want, output)
			}
		})
	}
}

// A register gets only the operations of the mix.
func TestCheckup_KeepsToMix(t *testing.T) {
	for _, lacks := range []string{"cas", "write"} {
		register, _ := workload.Find("register")
		delete(register.Mix, lacks)
		_, output := checkup(t, register, program(t), asClient, "none")
		for _, f := range []string{"read", "write", "cas"} {
			if sent := strings.Contains(output, `"f":"`+f+`"`); sent == (f == lacks) {
				t.Errorf("without %s: %s is sent: %v\n%s", lacks, f, sent, output)
			}
		}
	}
}
