// Package txn decides whether a history of transactions keeps an isolation level. It finds out
// which version followed which, which transactions saw it and which did not. It reports an anomaly
// if these dependencies form a cycle that the level forbids. If the level promises the order of
// each client or of real time, that order counts too.
//
// Sources: Adya, "Weak Consistency" (MIT, 1999), for the names and the dependency graph; Cerone and
// Gotsman, "Analysing Snapshot Isolation" (J. ACM, 2018), for snapshot isolation; Daudjee and Salem
// (VLDB 2006) for its strong variants; Kingsbury and Alvaro, "Elle" (VLDB 2020), for inferring all
// this from the answers that clients got.
//
// [Isolations] is the table of levels, with the anomalies that each forbids. The comments of
// [ListAppend] and [RWRegister] prove what valid means.
//
// # Lists
//
// The longest read of a list shows the order of its appends. An acknowledged append that no read
// shows comes after all of these. An unanswered transaction counts once any transaction saw one of
// its writes. Cycles of data dependencies alone are reported first.
//
// # Registers
//
// Reads of a register do not show in which order it was written. The package first finds the
// dependencies that hold in every order, and solver.go decides the rest. A transaction has two
// events, its snapshot and its commit; at the serializable levels it has one. The solver starts
// from the order of the calls, and changes it until no rule is broken. It learns from
// contradictions like a SAT solver.
//
// The solver is not trusted: replay.go executes the order that it found. If there is none,
// transactions are removed as long as the rest still has no order. The few that are left are the
// proof.
//
// # Causal consistency
//
// causes.go decides it by a theorem of Biswas and Enea, in polynomial time if no value recurs.
// Transactions share most of their pasts (pasts.go), so the new client after each time-out costs
// little memory. With recurring values, it first tries strong-session-snapshot-isolation, which
// promises more, and then the writers that each read may have seen.
package txn
