package logtime

import (
	"bufio"
	"io"
)

// Rewrite copies a log, and passes each line through change. It returns how the lines have moved.
func Rewrite(out io.Writer, in io.Reader, change func(line string) string) (shifts Shifts, err error) {
	lines, buffered := bufio.NewReader(in), bufio.NewWriter(out)
	var read, written int64
	for err == nil {
		var line string
		line, err = lines.ReadString('\n')
		changed := change(line)
		read, written = read+int64(len(line)), written+int64(len(changed))
		if changed != line {
			shifts = append(shifts, [2]int64{read, written})
		}
		_, _ = buffered.WriteString(changed) // Flush has the error
	}
	if err != io.EOF {
		return nil, err
	}
	return shifts, buffered.Flush()
}
