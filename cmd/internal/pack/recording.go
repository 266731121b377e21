package pack

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"

	"github.com/docker/go-units"

	"schism/checker"
	"schism/cmd/internal/recording"
	"schism/history"
)

// copyRecording copies the recording of a run, if it has one. Nothing in it can be masked, because
// a replay needs each byte.
func (p *Pack) copyRecording(dir history.RunDir, without []string) error {
	if !dir.Recorded() || slices.Contains(without, history.RecordingFolder) {
		return nil
	}
	m, err := recording.Verify(dir)
	if err != nil {
		return fmt.Errorf("%s: %w; or add --without %s", dir, err, history.RecordingFolder)
	}
	root, err := os.OpenRoot(string(dir)) // as in copyRun
	if err != nil {
		return err
	}
	defer root.Close()
	var size int64
	for _, name := range recording.Files() {
		name = path.Join(history.RecordingFolder, name)
		in, err := root.Open(name)
		if err != nil {
			return err
		}
		err = p.create(name, func(out io.Writer) error {
			n, err := io.Copy(out, in)
			size += n
			return err
		})
		if err := errors.Join(err, in.Close()); err != nil {
			return err
		}
	}
	p.recording = m
	secret := "the values of the scenario's variables (it has none)"
	if len(m.Variables) > 0 {
		secret = "the values of the scenario's variables " + checker.ShowList(m.Variables)
	}
	p.Warnings = append(p.Warnings, fmt.Sprintf("the recording has %s. It holds the programs with their files, your "+
		"paths, and %s. schism cannot mask these: --without %s leaves it out",
		units.HumanSizeWithPrecision(float64(size), 3), secret, history.RecordingFolder))
	for _, file := range m.Taken {
		if whyPrivate(file) != "" || mayBeSecret().MatchString(path.Base(file)) {
			p.Warnings = append(p.Warnings, "the recording holds "+file+", which may have passwords or keys")
		}
	}
	return nil
}

// again returns the part of the text that says how to see the run again.
func (p *Pack) again(scenario []byte, verdict checker.Verdict) string {
	name := checker.ShowPath(p.Name)
	repeat := variables(scenario) + fmt.Sprintf("    tar -xzf %[1]s.tar.gz && cd %[1]s\n"+
		"    schism run scenario.yaml --repeat 10 --until %v\n\n", name, verdict)
	const files = "`report.html` shows the run with the nodes' logs, and `schism check .` checks its history again.\n"
	if p.recording == nil {
		return "\n### Run it again\n\n" + repeat +
			"The seed fixes the operations and the faults, but not the timing, so it may take several runs. " + files
	}
	return fmt.Sprintf("\n### Replay it\n\n    schism replay %s.tar.gz\n\n"+
		"The archive has a recording of this run. The replay is exact: it has the same history and the same logs, "+
		"every time. It needs only schism and QEMU %s. `--at TIME` stops it and saves the nodes' data, and `--gdb NODE` "+
		"attaches a debugger there.\n\n### Test a fix\n\nA recording holds the old programs, so a fix needs new runs. "+
		"Their timing varies.\n\n", name, p.recording.Series()) + repeat + files
}
