package wallclock

import (
	"bytes"
	"debug/elf"
	_ "embed" // for the machine code
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	"golang.org/x/arch/x86/x86asm"
)

//go:generate sh -ec "as --64 -o hook.o hook.asm; objcopy -O binary -j .text hook.o hook.bin; rm hook.o"

// hook is made from hook.asm. The places of its three functions are in its last six bytes.
//
//go:embed hook.bin
var hook []byte

// functions are those that show the wall clock, in the order of the hook.
var functions = [3]string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time"}

// jump is the length of a jump instruction.
const jump = 5

// endbr64 begins each function of a kernel with indirect branch tracking. It marks where calls may
// land, so the jump goes behind it.
const endbr64 = "\xf3\x0f\x1e\xfa"

// vdso is the image that the kernel maps into each process.
type vdso struct {
	plain   []byte
	hooked  []byte
	entries [len(functions)]int // where the functions begin
	free    int                 // where the unused end begins
}

// image is the vDSO of this machine.
var image = sync.OnceValues(func() (*vdso, error) {
	plain, err := ownImage()
	if err != nil {
		return nil, fmt.Errorf("cannot read the kernel's vDSO: %w", err)
	}
	return addHook(plain)
})

// ownImage copies the vDSO of this process.
func ownImage() ([]byte, error) {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(maps)) {
		if !strings.HasSuffix(line, "[vdso]\n") {
			continue
		}
		var from, to int64
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err != nil {
			return nil, err
		}
		memory, err := os.Open("/proc/self/mem")
		if err != nil {
			return nil, err
		}
		defer memory.Close()
		plain := make([]byte, to-from)
		_, err = memory.ReadAt(plain, from)
		return plain, err
	}
	return nil, errors.New("there is none")
}

// addHook puts the hook into the unused end of the image.
func addHook(plain []byte) (*vdso, error) {
	v := &vdso{plain: plain, hooked: bytes.Clone(plain)}
	file, err := elf.NewFile(bytes.NewReader(plain))
	if err != nil {
		return nil, err
	}
	symbols, err := file.DynamicSymbols()
	if err != nil {
		return nil, err
	}
	for i, name := range functions {
		for _, s := range symbols {
			if s.Name == name {
				v.entries[i] = int(s.Value)
			}
		}
		if v.entries[i] == 0 {
			return nil, fmt.Errorf("the kernel's vDSO has no function %s", name)
		}
		if bytes.HasPrefix(plain[v.entries[i]:], []byte(endbr64)) {
			v.entries[i] += len(endbr64)
		}
	}
	const line = 64
	v.free = (len(bytes.TrimRight(plain, "\x00")) + 2*line - 1) / line * line // the last zeros may belong to it
	if v.free+len(hook) > len(plain) {
		return nil, errNoRoom
	}
	at := v.free + copy(v.hooked[v.free:], hook)
	if err := v.move(v.entries[0], at); err != nil {
		return nil, err
	}
	for i, entry := range v.entries {
		to := binary.LittleEndian.Uint16(hook[len(hook)-2*len(functions)+2*i:])
		copy(v.hooked[entry:], jumpTo(entry, v.free+int(to)))
	}
	return v, nil
}

var errNoRoom = errors.New("the kernel's vDSO has no room for the hook that changes the clock")

// jumpTo is the instruction that jumps from one place to another.
func jumpTo(from, to int) []byte {
	return binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(to-from-jump))
}

// move copies the instructions that the jump at from overwrites, and lets them continue with the
// next one.
func (v *vdso) move(from, to int) error {
	var moved []byte
	for next := from; next < from+jump; {
		i, err := x86asm.Decode(v.plain[next:], 64)
		if err != nil {
			return fmt.Errorf("unknown instruction in the kernel's vDSO at %#x: %w", next, err)
		}
		code := bytes.Clone(v.plain[next : next+i.Len])
		switch i.PCRel {
		case 0:
		case 4:
			place := code[i.PCRelOff:]
			binary.LittleEndian.PutUint32(place, binary.LittleEndian.Uint32(place)+uint32(from-to))
		default:
			return fmt.Errorf("the instruction %v in the kernel's vDSO cannot be moved", i)
		}
		moved = append(moved, code...)
		next += i.Len
	}
	moved = append(moved, jumpTo(to+len(moved), from+len(moved))...)
	if to+len(moved) > len(v.hooked) {
		return errNoRoom
	}
	copy(v.hooked[to:], moved)
	return nil
}
