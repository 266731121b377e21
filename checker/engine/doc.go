// Package engine decides whether the objects of a history are linearizable. An object is
// linearizable if each operation can take effect at one moment between its call and its return, so
// that every answer fits.
//
// The engine takes the steps that are the same for every kind of object. A model, such as
// checker/register for registers, implements its own steps as a Key.
//
// # The steps
//
//  1. Normalize. Failed operations are left out, but a failed cas that reports the value it found
//     stays, as a read. An operation without an answer is left out if it changes nothing, and
//     otherwise stays open forever.
//  2. Use the model's near-linear check if it applies, which mostly needs unique values. Its result
//     is exact. Its source file states its theorem, and for each condition a history that needs it.
//  3. Otherwise look for a part that is already invalid: a value that was read more often than it
//     can have been written, the prefix before the first repeated value, one register of a group, a
//     count that is out of reach of the adds, or a queue value that no dequeue can have taken.
//  4. Otherwise search, with limits on time and memory, and without the operations that no other
//     can have observed. Porcupine takes turns with the model's search. If both give up, the result
//     is unknown, and says how far they got.
//  5. Explain. An anomaly has a name, the operations that no order fits, and a sentence. A smaller
//     anomaly never hides a loss. If the proof takes longer than a second, the verdict comes first.
//
// # The searches
//
// An unanswered write may take effect at any later time, so a thousand of them have more orders
// than any search can try. But unanswered writes of one value are interchangeable, so both searches
// only count them. A key is invalid only if the search discarded no state, or if its last events
// fit no order whatever came before.
//
// register/frontier.go walks through the events of a register, a lock or a string, and keeps a few
// of the states that it can be in. At a dead end it backtracks and keeps more. The order that it
// finds is executed, so a bug in the search cannot cause a wrong valid.
//
// objects/ordersearch.go searches counters, queues and groups of registers. It first tries the
// order in which no unanswered change took effect. Porcupine begins at the other end.
//
// On small keys that were decided without a search, Porcupine gives a second opinion. If the two
// differ, the key is unknown.
package engine
