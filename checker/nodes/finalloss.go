package nodes

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// register holds the facts about the values of one key that final reads need.
type register struct {
	key          string
	notRegister  bool                            // the key is a list, a counter or the like
	writers      map[string][]*history.Operation // value → all operations that may have written it
	failed       map[string]*history.Operation   // value → a refused write of it
	firstSeen    map[string]*history.Operation   // value → the first answer that shows it
	writes       []*history.Operation            // all operations that may have written, in the order of their calls
	observations []observation                   // all observed values, in the order of the calls
}

// observation is an operation that showed a value.
type observation struct {
	op    *history.Operation
	value string
}

func newRegister(key string) *register {
	return &register{
		key:       key,
		writers:   make(map[string][]*history.Operation),
		failed:    make(map[string]*history.Operation),
		firstSeen: make(map[string]*history.Operation),
	}
}

// registersOf returns the registers of all keys. It reads the history only once, because there may
// be as many keys as operations.
func registersOf(h *history.History) map[string]*register {
	all := make(map[string]*register)
	add := func(key string, op *history.Operation) {
		r := all[key]
		if r == nil {
			r = newRegister(key)
			all[key] = r
		}
		r.add(op)
	}
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.F != history.Txn {
			add(op.Key, op)
			continue
		}
		accesses, _ := history.SplitTxn(op.Input) // an unreadable transaction touches nothing
		touched := make(map[string]bool)
		for _, a := range accesses {
			if !touched[a.Register] {
				touched[a.Register] = true
				add(a.Register, op)
			}
			all[a.Register].notRegister = all[a.Register].notRegister || a.Kind == history.Appends
		}
	}
	return all
}

func (r *register) add(op *history.Operation) {
	r.notRegister = r.notRegister || !ofRegisters(op.F)
	if to, writes := writtenTo(op, r.key); writes {
		if v := history.Text(to); op.Outcome == history.Fail {
			r.failed[v] = op
		} else {
			r.writers[v] = append(r.writers[v], op)
			r.writes = append(r.writes, op)
		}
	}
	if v, shown := shownOf(op, r.key); shown {
		r.addObservation(v, op)
	}
}

// KeepsKeys reports whether a node's state has the keys of a history under their names, and no
// others. schism does not know how a system stores a table, or the objects of a user's model.
func KeepsKeys(model string) bool {
	return slices.Contains([]string{
		"", history.ModelAppend, history.ModelBroker, history.ModelCASRegister, history.ModelCounter,
		history.ModelDeleteRegister, history.ModelListAppend, history.ModelMultiRegister, history.ModelMutex,
		history.ModelQueue, history.ModelRegister, history.ModelRWRegister, history.ModelSet,
	}, model)
}

func ofRegisters(f string) bool {
	return slices.Contains([]string{history.Read, history.Write, history.Delete, history.CAS, history.Txn}, f)
}

// writtenTo returns the value that an operation leaves in a register, if it writes there.
func writtenTo(op *history.Operation, key string) (v history.Value, writes bool) {
	switch op.F {
	case history.Write, history.Delete:
		return op.Input, true
	case history.CAS:
		_, to, err := history.SplitPair(op.Input)
		return to, err == nil
	case history.Txn:
		all, _ := history.SplitTxn(op.Input) // an unreadable transaction touches nothing
		for _, a := range all {
			if a.Kind == history.Writes && a.Register == key {
				v, writes = a.Value, true
			}
		}
	}
	return v, writes
}

// shownOf returns the value that an operation found in a register.
func shownOf(op *history.Operation, key string) (v history.Value, shown bool) {
	switch {
	case op.Outcome == history.Fail && op.Error == history.Mismatch && len(op.Found()) > 0 && op.F == history.CAS:
		return op.Found(), true
	case op.Outcome != history.OK || op.F == history.Write || op.F == history.Delete:
		return nil, false
	case op.F == history.CAS:
		from, _, err := history.SplitPair(op.Input)
		return from, err == nil
	case op.F == history.Txn:
		all, _ := op.Accesses() // the checker of the model reports unreadable ones
		at := slices.IndexFunc(all, func(a history.Access) bool { return a.Register == key })
		if at < 0 || all[at].Kind != history.Reads {
			return nil, false
		}
		return all[at].Value, true
	}
	return op.Output, true
}

func (r *register) addObservation(value history.Value, op *history.Operation) {
	v := history.Text(value)
	r.observations = append(r.observations, observation{op, v})
	if first := r.firstSeen[v]; first == nil || op.Return < first.Return {
		r.firstSeen[v] = op
	}
}

// never is the end of an operation that may still take effect.
const never = math.MaxInt64

// certainBy returns the event after which a write had certainly taken effect, and the operation
// that proves it. That is the write itself if it was acknowledged, or the first operation that saw
// its value if no other write can have written it. For an unknown write that no operation saw, the
// event is never.
func (r *register) certainBy(w *history.Operation) (int64, *history.Operation) {
	end, by := int64(never), (*history.Operation)(nil)
	if w.Outcome == history.OK {
		end, by = w.Return, w
	}
	to, _ := writtenTo(w, r.key)
	v := history.Text(to)
	if first := r.firstSeen[v]; first != nil && len(r.writers[v]) == 1 && v != "null" && first.Return < end {
		end, by = first.Return, first
	}
	return end, by
}

// age returns the event after which every write of a value had certainly taken effect, and the
// operations that prove it. It is -1 for nil. It is never if a write of the value may still take
// effect, because then no node that holds the value is outdated.
func (r *register) age(value string) (int64, []*history.Operation) {
	age, proof := int64(-1), []*history.Operation(nil)
	for _, w := range r.writers[value] {
		end, by := r.certainBy(w)
		proof = append(proof, w)
		if by != nil && by != w {
			proof = append(proof, by)
		}
		age = max(age, end)
	}
	return age, proof
}

// possible reports whether the key can have held the value.
func (r *register) possible(value string) bool {
	return value == "null" || len(r.writers[value]) > 0
}

// dirty finds, for each key, the first node that holds a value that was never written.
func (f *finalReads) dirty() []checker.Anomaly {
	var found []checker.Anomaly
	for _, key := range keysOf(f.last...) {
		r := f.registers[key]
		if r == nil { // no operation touched the key
			r = newRegister(key)
		}
		if r.notRegister {
			continue // the checker of its model handles it
		}
		for _, s := range f.last {
			if v := history.Text(s.State[key]); !r.possible(v) {
				found = append(found, f.dirtyState(key, s, r.failed[v]))
				break
			}
		}
	}
	return found
}

func (f *finalReads) dirtyState(key string, s State, failed *history.Operation) checker.Anomaly {
	a := checker.Anomaly{Name: checker.DirtyRead, Key: key, Focus: s.Op.Call, Ops: []int64{s.Op.Call},
		Faults: checker.FaultsAt(f.h, s.Op)}
	held := fmt.Sprintf("Dirty read: at the end %s held %s = %s, although ", s.Node, checker.ShowKey(key),
		checker.ShowValue(s.State[key]))
	if failed != nil {
		a.Ops = []int64{failed.Call, s.Op.Call}
		a.Message = held + checker.ShowRefused(failed, s.Op) + ": a refused operation must have no effect."
	} else {
		a.Message = held + "no client ever asked to write that value."
	}
	a.Proof = "no operation that may have taken effect wrote this value."
	return a
}

// losses finds, for each key, the last write that certainly took effect but is lost: every node
// certainly holds an older value, or one that was never written. There is no loss if one node may
// hold a newer value, or if a later operation saw one.
func (f *finalReads) losses() []checker.Anomaly {
	if !isMajority(f.h, f.last) {
		return nil // the other nodes may hold it
	}
	var found []checker.Anomaly
	for _, key := range slices.Sorted(maps.Keys(f.registers)) {
		if a, lost := f.loss(key, f.registers[key]); lost {
			found = append(found, a)
		}
	}
	return found
}

func (f *finalReads) loss(key string, r *register) (checker.Anomaly, bool) {
	age, asked := int64(-1), int64(never)
	var proof []*history.Operation
	var older []State
	for _, s := range f.last {
		asked = min(asked, s.Op.Call)
		v := history.Text(s.State[key])
		if !r.possible(v) {
			continue // dirty reports it
		}
		a, by := r.age(v)
		age, proof, older = max(age, a), append(proof, by...), append(older, s)
	}
	if len(older) == 0 {
		return checker.Anomaly{}, false // the dirty value may have replaced the write
	}
	for i := len(r.writes) - 1; i >= 0 && r.writes[i].Call > age; i-- {
		w := r.writes[i]
		end, by := r.certainBy(w)
		if end > asked {
			continue
		}
		if r.seenAfter(w, asked) {
			return checker.Anomaly{}, false
		}
		return f.lost(key, older, w, by, proof), true
	}
	return checker.Anomaly{}, false
}

// seenAfter reports whether an operation that was called after the final reads saw a value that is
// not certainly older than w. Then the nodes were only behind.
func (r *register) seenAfter(w *history.Operation, asked int64) bool {
	return slices.ContainsFunc(r.observations, func(s observation) bool {
		age, _ := r.age(s.value)
		return s.op.Call > asked && age >= w.Call
	})
}

// lost describes a lost write. The nodes in older hold an older value, which proof shows.
func (f *finalReads) lost(
	key string, older []State, w, by *history.Operation, proof []*history.Operation,
) checker.Anomaly {
	a := proofs.Anomaly(f.h, checker.LostWrite, key, older[0].Op, append(slices.Clip(proof), w, by, older[0].Op)...)
	a.Message = fmt.Sprintf("Lost write: %s, but at the end %s.", proofs.Witnessed(w, by), holdings(key, older))
	a.Proof = "every node held a value that is older than this write, and no write of the old value was still open."
	if len(older) < len(f.last) {
		a.Proof = "no node held this write or a newer one: the others held a value that was never written."
	}
	return a
}

// holdings returns "n1, n2 and n3 held x = 12, which is older".
func holdings(key string, older []State) string {
	var order []string
	holders := make(map[string][]string)
	for _, s := range older {
		v := checker.ShowValue(s.State[key])
		if holders[v] == nil {
			order = append(order, v)
		}
		holders[v] = append(holders[v], s.Node)
	}
	for i, v := range order {
		order[i] = fmt.Sprintf("%s held %s = %s", checker.ShowList(holders[v]), checker.ShowKey(key), v)
	}
	return checker.ShowList(order) + ", which is older"
}
