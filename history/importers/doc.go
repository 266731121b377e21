// Package importers reads the histories of other tools, such as Jepsen, so that schism can judge
// runs that it did not record. It never guesses: input that it cannot understand is an error with
// the line number, and it counts the events that it leaves out.
//
// docs/import.md has the formats and the main rules. These apply to rarer cases:
//
//   - Errors: an operation that the model lacks, a completion without an invocation, a second
//     completion, an answer about another key or value, a completion that is older than its
//     invocation, an :index that goes back, and a :process or :time in only some events.
//   - Values that cannot be a pair rule keys out, such as a write of 1 or a cas [1 2]. Without such
//     evidence, a cas [1 [2 3]] may be on the key 1, or from 1 to the pair, and is an error. For
//     scan and watch, a pair in place of a row or a revision has a key.
//   - If the times only jitter against the order of the lines, both orders are checked. The verdict
//     is unknown if they differ.
//   - Values are nil, booleans, numbers, strings, keywords, and vectors or lists of them. Reads of
//     set and set-full may return a set. In JSON, "ok" and ":ok" both mean :ok, and "key" names the
//     key.
//   - Some tools copy the answer of a read into its invocation. Only the answer counts.
//   - Maps, sets, ratios and tagged values are errors as values. So are :a and ":a" in one history,
//     and the keys 3 and "3". Two spellings of a value cause no error if the history is valid with
//     them as different values, because it is then also valid with them as equal ones.
//   - A transaction may spell out its operations, omit :f, or have :read or :write there. An
//     invoked read may be [:r key].
//   - In JSON, the field "0" of a bank's balances is the account 0. A balance of nil is an account
//     that does not exist.
//   - A token in the answer to an acquire is ignored if the acquire named no owner.
//   - A drain counts as one dequeue for each value, all open from its call to its answer. A drain
//     without an answer is an error, because it is unknown how much it took. A drain may also log
//     each of its dequeues, as Jepsen's test of RabbitMQ does.
//   - In a log, lines of other loggers are counted and skipped. If it has events of jepsen.util or
//     jepsen.print, only those count. Lines without a prefix continue the error of the operation
//     before them. If that has none, they are refused, because they may be the rest of its value.
//   - The size of the text is known before any of it is kept, unless it comes uncompressed from a
//     pipe.
//
// Without :process, the operations must not overlap. With only completions, as in Elle's examples,
// any two may have overlapped. The checks of sessions refuse such histories. Only processes, times
// and indexes may be spelled 7.0, 7e0 or "7".
//
// # Kafka
//
//   - A poll must continue where the last poll of its process ended. An :assign keeps the position
//     in the keys that it names again. After a :subscribe there is no position.
//   - The polls after the last :assign with :seek-to-beginning? are the final reads. A record is
//     lost if they end with a poll that gets nothing, and none of them got it. It is also lost if
//     no poll at all has it, although one has a later record.
//   - An ok [[:poll]] got nothing. But Maelstrom writes its final polls so to history.edn, whatever
//     they got. Records that this file never shows in a poll are listed as not judged. They make
//     the verdict unknown unless the final consumers stopped early, as they do when they have
//     caught up.
//
// These verdicts differ from Jepsen's on purpose:
//
//   - If no poll has an acknowledged record, and nothing proves its loss, the verdict is unknown.
//     Jepsen says :unseen.
//   - If the final reads lack a record that an earlier poll got, that is a lost-write or a
//     skipped-record. Jepsen accepts it.
//   - If a send gets a lower offset than one that another process saw before it began, that is
//     out-of-order. Jepsen accepts it.
//   - A consumer may skip or repeat records after a poll that did not succeed, because that poll
//     may have moved it. Jepsen rejects that.
//   - Cycles of transactions are not checked. Sends of a failed transaction must not be read.
//
// # Porcupine
//
// Results show times only if they count from 1970, in milliseconds, microseconds or nanoseconds. If
// one operation ends at the very time that another begins, they overlap, as in Porcupine. Results
// name an operation by its index, from 0. Puts with a version are judged as a cas-register with the
// values [version, value].
//
// # Reports of etcd
//
//   - A transaction counts as the puts, deletes and reads of the branch that it took. Without an
//     answer, any change of either branch may have happened.
//   - A range reads each key that it returned, and each key that it should have returned. With
//     KeysOnly, a key counts as a read of the acknowledged put with its revision, if there is one.
//   - A delete that found nothing is a read of nil. The end of a lease may delete the keys that had
//     it.
//   - The file of one client among several is refused, because it lacks the writes of the others.
//   - A request with an unknown field is an error, unless that field is empty.
//   - Results count the operations from 0, through the folders in the order of their names.
package importers
