package strictyaml

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
	"unicode/utf8"
)

// AsUTF8 converts UTF-16, which some editors of Windows write. As YAML says, it begins with a byte
// order mark or with an ASCII character.
func AsUTF8(data []byte) []byte {
	var order binary.ByteOrder
	switch {
	case len(data) < 2:
		return data
	case data[0] == 0xff && data[1] == 0xfe || data[1] == 0:
		order = binary.LittleEndian
	case data[0] == 0xfe && data[1] == 0xff || data[0] == 0:
		order = binary.BigEndian
	default:
		return data
	}
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}

// notUTF8 returns the place of the first byte that is not UTF-8. Its line is 0 if there is none.
func notUTF8(data []byte) (line, column int) {
	for at := 0; at < len(data); {
		r, size := utf8.DecodeRune(data[at:])
		if r == utf8.RuneError && size == 1 {
			start := bytes.LastIndexByte(data[:at], '\n') + 1
			return bytes.Count(data[:at], []byte("\n")) + 1, utf8.RuneCount(data[start:at]) + 1
		}
		at += size
	}
	return 0, 0
}
