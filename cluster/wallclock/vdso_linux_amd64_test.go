package wallclock

import (
	"bytes"
	"testing"

	"schism/internal/testenv"
)

// With indirect branch tracking, each function begins with endbr64. It must stay there.
func TestAddHook_BranchTracking(t *testing.T) {
	testenv.Need(t, "wall-clocks", Available())
	own, _ := image()
	const mark, prologue = "\xf3\x0f\x1e\xfa", "\x55\x48\x89\xe5\x41\x57" // push rbp; mov rbp, rsp; push r15
	plain, begins := bytes.Clone(own.plain), own.entries
	for i := range begins {
		begins[i] = len(bytes.TrimSuffix(plain[:begins[i]], []byte(mark)))
		copy(plain[begins[i]:], mark+prologue)
	}
	v, err := addHook(plain)
	if err != nil {
		t.Fatal(err)
	}
	for _, begin := range begins {
		if got := v.hooked[begin:]; !bytes.HasPrefix(got, []byte(mark+"\xe9")) {
			t.Errorf("a function begins with % x, want endbr64 and a jump", got[:len(mark)+jump])
		}
	}
	moved := v.free + len(hook)
	want := append([]byte(prologue), jumpTo(moved+len(prologue), begins[0]+len(mark+prologue))...)
	if got := v.hooked[moved:][:len(want)]; !bytes.Equal(got, want) {
		t.Errorf("the hook continues with % x, want % x", got, want)
	}
}
