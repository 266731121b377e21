package workload

import (
	"testing"

	"schism/history"
)

func TestQuoted_ComesBack(t *testing.T) {
	for _, c := range []struct{ f, value, want string }{
		{history.Write, `5`, `"5   "`},
		{history.Write, `"word"`, `"word"`},
		{history.Write, `1234567`, `1234567`},
		{history.CAS, `[null,7]`, `[null,"7   "]`},
		{history.Txn, `[["r","1",null],["w","2",8]]`, `[["r","1",null],["w","2","8   "]]`},
		{history.Add, `1`, `1`},
	} {
		got := Op{F: c.f, Value: history.Value(c.value), Size: 6}.Quoted().Value
		if back := Unpadded(got); string(got) != c.want || string(back) != c.value {
			t.Errorf("%s %s is sent as %s and read as %s, want %s", c.f, c.value, got, back, c.want)
		}
	}
}

// A store that refuses large values must still get enough others.
func TestPad_Mixed(t *testing.T) {
	op, small, full := Op{Size: 4096, Mixed: true}, 0, 0
	for n := range int64(600) {
		switch size := len(op.Pad(history.Int(n))); {
		case size <= 3:
			small++
		case size == op.Size:
			full++
		}
	}
	if small < 250 || small > 350 || full < 25 || full > 75 {
		t.Errorf("of 600 values %d are small and %d have the full size, want about 300 and 50", small, full)
	}
}

// No write that may take effect shares its key with another one.
func TestRegister_WriteOnce(t *testing.T) {
	mix := map[string]int{history.Read: 1, history.Write: 2, history.CAS: 1}
	g := NewRegister(Options{Keys: 1, Mix: mix, WriteOnce: 50})
	random, written, reads := Random(1), make(map[string]bool), 0
	for i := range 1000 {
		op := g.Next(random)
		outcome := []history.Kind{history.OK, history.Fail, history.Info}[i%3]
		g.Done(op, Answer{Kind: outcome})
		switch {
		case op.Key == "x":
		case op.F == history.Read:
			reads++
		case written[op.Key] || op.F == history.CAS:
			t.Fatalf("%s of %s, which has its value", op.F, op.Key)
		case outcome != history.Fail:
			written[op.Key] = true
		}
	}
	if keys := len(g.Keys()); len(written) < 100 || reads < 50 || keys <= len(written) || keys > len(written)+5 {
		t.Errorf("%d keys were written once and read %d times, and the generator has %d keys", len(written), reads, keys)
	}
}
