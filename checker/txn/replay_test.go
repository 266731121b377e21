package txn

import (
	"testing"

	"schism/checker"
)

// The replay accepts an order only if each read returns what it returned in the history.
func TestReplay_WrongOrder(t *testing.T) {
	r, err := newRecord(t.Context(), raw(`[["w","x",1]]`, `null`, `[["r","x",null]]`, `[["r","x",1]]`),
		checker.Limits{}, writes)
	if err != nil {
		t.Fatal(err)
	}
	rs, _ := newRegisters(r, Serializable.Level())
	e := newEvents(rs.level, rs.graphOf(rs.level, rs.committed, nil))
	if writer, reader := e.commit(0), e.commit(1); !rs.replays(e, []int32{writer, reader}) ||
		rs.replays(e, []int32{reader, writer}) {
		t.Error("the writer must come before the reader")
	}
}
