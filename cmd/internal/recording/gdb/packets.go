// Package gdb lets gdb debug one node of a replay as if it were an ordinary process.
//
// QEMU's own stub shows the whole machine: a breakpoint stops in every process that has the
// address, and a step may end in the kernel. Target stands between the two. It reads from the
// kernel's memory which process runs, and hides every stop outside of the node. It changes nothing
// in the machine, so the replay stays as it was recorded.
package gdb

import (
	"bufio"
	"fmt"
	"io"
)

// interrupt is what gdb sends, outside of a packet, when the user presses Ctrl-C.
const interrupt = "\x03"

// readPacket returns the content of the next packet of gdb's remote protocol, or interrupt. It
// ignores acknowledgements and checksums, because both ends are on one host.
func readPacket(in *bufio.Reader) (string, error) {
	for {
		switch c, err := in.ReadByte(); {
		case err != nil:
			return "", err
		case c == interrupt[0]:
			return interrupt, nil
		case c == '$':
			text, err := in.ReadString('#')
			if err != nil {
				return "", err
			}
			_, err = in.Discard(2)
			return text[:len(text)-1], err
		}
	}
}

func writePacket(out io.Writer, content string) error {
	var sum byte
	for _, c := range []byte(content) {
		sum += c
	}
	_, err := fmt.Fprintf(out, "$%s#%02x", content, sum)
	return err
}

// escape prepares binary data for a packet.
func escape(data []byte) string {
	var out []byte
	for _, c := range data {
		if c == '#' || c == '$' || c == '}' || c == '*' {
			out, c = append(out, '}'), c^0x20
		}
		out = append(out, c)
	}
	return string(out)
}
