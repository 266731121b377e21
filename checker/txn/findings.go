package txn

// finding is an anomaly that is not described in words yet.
type finding struct {
	name      string
	key       int32
	focus     int32    // the step that shows it
	other     int32    // a step that it contradicts, or none
	differing [2]int32 // the steps that appended the first elements in which two lists differ
	loss      loss     // of a lost append
	detail    detail   // which of several ways to break the rule
}

type detail uint8

const (
	noDetail detail = iota
	ownWriteMissing
	ownWriteTooEarly
	ownWriteNotLast
	readsDiffer
	ownWritesReordered
)

// findings has the first finding of each name, and the number of keys that have one. "First" goes
// by the step, so the result does not depend on which goroutine finds it.
type findings struct {
	first map[string]finding
	keys  map[string]int
}

// add adds a finding. Call it at most once for each key and name.
func (f *findings) add(one finding) {
	if f.first == nil {
		f.first, f.keys = make(map[string]finding), make(map[string]int)
	}
	f.keys[one.name]++
	if first, known := f.first[one.name]; !known || one.focus < first.focus {
		f.first[one.name] = one
	}
}

func (f *findings) merge(o *findings) {
	for name, one := range o.first {
		n := o.keys[name]
		f.add(one)
		f.keys[name] += n - 1
	}
}

// addKey adds all findings on one key.
func (f *findings) addKey(found keyFindings) {
	for _, one := range found {
		f.add(one)
	}
}

// keyFindings collects the first finding of each name on one key.
type keyFindings []finding

func (k *keyFindings) add(one finding) {
	for i := range *k {
		if (*k)[i].name == one.name {
			if one.focus < (*k)[i].focus {
				(*k)[i] = one
			}
			return
		}
	}
	*k = append(*k, one)
}
