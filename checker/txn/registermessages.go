package txn

import (
	"fmt"

	"schism/checker"
	"schism/history"
)

// anomaly describes a finding on one register.
func (rs *registers) anomaly(h *history.History, f finding, keys int) checker.Anomaly {
	message, proof := rs.describe(f)
	var others []int32
	if f.other != none {
		others = append(others, rs.steps[f.other].txn)
	}
	if f.name == checker.LostUpdate || f.detail == ownWriteMissing || f.detail == readsDiffer {
		others = append(others, rs.writerOfVersion(f.focus)...)
	}
	if f.detail == readsDiffer {
		others = append(others, rs.writerOfVersion(f.other)...)
	}
	a := newAnomaly(h, f.name, rs.keys[f.key], rs.steps[f.focus].txn, others...)
	a.Message = checker.KindOf(f.name).Title + ": " + message + "."
	a.Proof, a.Extent = proof+".", checker.OnKeys(keys, len(rs.keys))
	return a
}

func (rs *registers) describe(f finding) (message, proof string) {
	saw := rs.describeRead(f.focus)
	if f.name == checker.DirtyRead {
		return saw + ", which no transaction ever asked to write to " + rs.keyOf(f.focus),
			"a register contains only what transactions wrote to it"
	}
	writer := rs.nameTxn(rs.steps[f.other].txn)
	switch f.name {
	case checker.G1a:
		return fmt.Sprintf("%s, although %s wrote it and was aborted", saw, writer),
			"the writes of an aborted transaction must never be visible"
	case checker.G1b:
		return fmt.Sprintf("%s, although %s overwrote it itself", saw, writer),
			"only the last write of a transaction to a register becomes visible"
	case checker.LostUpdate:
		return fmt.Sprintf("%s, %s read the same, and both then wrote to it", saw, writer),
			"if two transactions replace the same version, one of them ignores the other"
	}
	switch f.detail {
	case ownWriteMissing:
		return fmt.Sprintf("%s, although it had written %s before", saw, rs.show(f.other)),
			"a transaction sees its own writes"
	case ownWriteTooEarly:
		return saw + ", which it wrote only later", "a transaction does not see its own later writes"
	}
	return fmt.Sprintf("%s, although it had %s before, and its own writes do not explain the difference", saw,
		rs.did(f.other)), "what a transaction read does not change until it ends"
}
