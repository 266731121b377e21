// Package liveness measures how well a system served its clients during faults: times without a
// success, leaders and their terms. It uses the roles that the observer recorded, which no safety
// check reads. No system promises a certain speed in general, so it reports an anomaly only if the
// scenario states a limit, or how long a failover takes.
//
// # Outages
//
// With timeouts.failover, the check reports a long outage of a connected, healthy majority under
// load. docs/verdicts.md says how long. With large values, the system gets the time of a recovery.
//
// A majority is connected if its nodes reach each other and hear no other node. It is healthy while
// no fault does more than stop nodes, cut links, or lower the load to one operation a second or
// more. Each new fault begins a new count. The system must have served a write before, and clients
// must have asked each node of the majority. A stall of the machine makes the run unknown if it may
// have spoiled the elections.
//
// A node may refuse to write from a disk error until its restart. If the others are a majority,
// they must go on without it. With several such nodes, or another node away, the run is unknown.
package liveness
