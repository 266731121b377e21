package checker

import "slices"

// AnomalyKind describes one kind of anomaly to users.
type AnomalyKind struct {
	Name       string
	Title      string // the first words of a message
	About      string // one line
	More       string // paragraphs for `schism explain`
	Heading    string // heading of a report if this is its worst anomaly; empty: "Not linearizable", or the broken level
	Conclusion string // last sentence of its proof in a report; empty: "No order of these operations allows it."
	// Contradicts says which operation makes the wrong one impossible. A report draws an arrow between
	// the two.
	Contradicts Contradicted
	ForbiddenBy Strength // the weakest levels of isolation that forbid it; stronger ones do too
	Example     Example
}

// Strength says how much a level of isolation forbids.
type Strength uint8

// The strengths of isolation. Package txn names the levels.
const (
	NoLevel Strength = iota // the anomaly is not one of transactions
	EveryLevel
	ReadCommitted
	CausalConsistency
	SnapshotIsolation
	Serializable
)

// Contradicted is a kind of operation that a wrong operation contradicts.
type Contradicted uint8

// What anomalies contradict.
const (
	OtherValue    Contradicted = iota // one that wrote or read another value before the wrong one began
	MissingValue                      // one that wrote a value before the wrong one began, which is gone
	MissingFirst                      // the first one of a session whose second one is visible
	MissedAppend                      // a transaction that appended an element before the wrong one began
	FailedWrite                       // the write of the value, which had failed
	OtherNode                         // a read of another node at the end
	EarlierHolder                     // one that acquired the same lock
	Nothing                           // none: the wrong operation is proof enough
)

// Example is a short history that shows an anomaly. A test judges it.
type Example struct {
	Model string // the model that judges it
	Check string // one of the model's checks; empty: the usual one
	// Isolation is the level that forbids the anomaly under this name. Empty: the strictest one.
	Isolation string
	// Events has a line for each event: the number of the client, the operation or its outcome, the
	// key, and the value.
	Events string
}

// AnomalyNames returns all names in alphabetical order.
func AnomalyNames() []string {
	var names []string
	for _, k := range anomalies() {
		names = append(names, k.Name)
	}
	slices.Sort(names)
	return names
}

// KindOf returns the kind of an anomaly by its name.
func KindOf(name string) AnomalyKind {
	all := anomalies()
	if at := slices.IndexFunc(all, func(k AnomalyKind) bool { return k.Name == name }); at >= 0 {
		return all[at]
	}
	return AnomalyKind{Name: name, Title: name}
}
