package gdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/cilium/ebpf/btf"
)

// kernel reads the structures of Linux. It knows their layout from the types that Linux keeps in
// its memory, for BPF.
type kernel struct {
	*Stub
	offsets map[string]uint64 // of fields
	current uint64            // the address of the pointer to the task that runs
}

// fields are those that kernel reads.
var fields = []string{
	"dentry.d_name", "dentry.d_parent", "fdtable.fd", "file.f_path", "files_struct.fdt", "mm_struct.exe_file",
	"mm_struct.saved_auxv", "path.dentry", "qstr.name", "task_struct.files", "task_struct.mm", "task_struct.pid",
	"task_struct.real_parent",
}

// newKernel takes the physical memory that holds the kernel's image.
func newKernel(s *Stub, image []byte) (*kernel, error) {
	types := findTypes(image)
	if types == nil {
		return nil, errors.New("it has no BTF")
	}
	k := &kernel{Stub: s, offsets: make(map[string]uint64)}
	for _, field := range fields {
		of, name, _ := strings.Cut(field, ".")
		all, _ := types.AnyTypesByName(of) // without any, the field is missing
		found := false
		for i := 0; i < len(all) && !found; i++ {
			k.offsets[field], found = offsetOf(all[i], name)
		}
		if !found {
			return nil, fmt.Errorf("it has no field %s", field)
		}
	}
	var perProcessor *btf.Datasec
	if err := types.TypeByName(".data..percpu", &perProcessor); err != nil {
		return nil, err
	}
	r := s.registers()
	for _, v := range perProcessor.Vars {
		if name := v.Type.TypeName(); name == "current_task" || name == "pcpu_hot" { // which begins with it
			k.current = max(r.word(gsBase), r.word(kernelGSBase)) + uint64(v.Offset)
		}
	}
	if k.current == 0 || k.executable(k.task()) == 0 { // schism runs now
		return nil, errors.New("schism cannot find its current task")
	}
	return k, nil
}

func findTypes(image []byte) *btf.Spec {
	header := []byte{0x9f, 0xeb, 1, 0, 24, 0, 0, 0}
	for at := 0; ; image = image[at+len(header):] {
		if at = bytes.Index(image, header); at < 0 || len(image) < at+24 {
			return nil
		}
		size := 24 + int(binary.LittleEndian.Uint32(image[at+16:])) + int(binary.LittleEndian.Uint32(image[at+20:]))
		types, err := btf.LoadSpecFromReader(bytes.NewReader(image[at:min(len(image), at+size)]))
		if err == nil && size > 1<<20 { // programs for BPF have small ones
			return types
		}
	}
}

// offsetOf finds a field, also in the unnamed parts of a struct.
func offsetOf(t btf.Type, name string) (uint64, bool) {
	var members []btf.Member
	switch t := t.(type) {
	case *btf.Struct:
		members = t.Members
	case *btf.Union:
		members = t.Members
	}
	for _, m := range members {
		if m.Name == name {
			return uint64(m.Offset.Bytes()), true
		}
		if m.Name != "" {
			continue
		}
		if inner, found := offsetOf(m.Type, name); found {
			return uint64(m.Offset.Bytes()) + inner, true
		}
	}
	return 0, false
}

// get returns the pointer in a field of the struct at an address, or in a field of such a field.
func (k *kernel) get(address uint64, fields ...string) uint64 {
	if address == 0 {
		return 0
	}
	for _, field := range fields {
		address += k.offsets[field]
	}
	return k.word(address)
}

func (k *kernel) task() uint64 { return k.word(k.current) }

// executable returns the open file that a task executes, or 0 for a task of the kernel.
func (k *kernel) executable(task uint64) uint64 {
	return k.get(k.get(task, "task_struct.mm"), "mm_struct.exe_file")
}

func (k *kernel) entry(file uint64) uint64 { return k.get(file, "file.f_path", "path.dentry") }

func (k *kernel) name(entry uint64) string {
	name, _, _ := bytes.Cut(k.read(k.get(entry, "dentry.d_name", "qstr.name"), 256), []byte{0})
	return string(name)
}

// path returns that of an open file within its file system.
func (k *kernel) path(file uint64) (path string) {
	for entry := k.entry(file); entry != 0 && k.name(entry) != "/" && len(path) < 4096; {
		path, entry = "/"+k.name(entry)+path, k.get(entry, "dentry.d_parent")
	}
	return path
}

// logsTo reports whether a task, or one of its ancestors, has a file with this name as its standard
// output or error.
func (k *kernel) logsTo(task uint64, log string) bool {
	for task != 0 {
		open := k.get(k.get(k.get(task, "task_struct.files"), "files_struct.fdt"), "fdtable.fd")
		if k.name(k.entry(k.word(open+8))) == log || k.name(k.entry(k.word(open+16))) == log {
			return true
		}
		child := task
		if task = k.get(task, "task_struct.real_parent"); task == child {
			break
		}
	}
	return false
}

// auxiliaryVector says where the program of a task and its loader are in memory.
func (k *kernel) auxiliaryVector(task uint64) (vector []byte) {
	const entrySize, mostEntries = 16, 32
	at := k.get(task, "task_struct.mm") + k.offsets["mm_struct.saved_auxv"]
	for i := uint64(0); i < mostEntries; i++ {
		entry := k.read(at+i*entrySize, entrySize)
		if vector = append(vector, entry...); binary.LittleEndian.Uint64(entry) == 0 {
			break
		}
	}
	return vector
}
