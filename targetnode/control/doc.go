// Package control is a node's HTTP interface for tests. Through it, a test can trigger faults
// inside the node: it arms failpoints, changes the node's clock, and controls its elections and the
// membership of the cluster.
//
// The interface must not be open in production, because any client that reaches it can crash the
// node.
//
// "schism node --listen-control HOST:PORT" opens it.
//
// # Requests
//
// All bodies are JSON. An unknown field or name is a 400 with an explanation.
//
//   - PUT /v1/failpoints/NAME {"action":"hold","key":"e"} arms a failpoint. docs/control.md has the
//     names.
//   - DELETE /v1/failpoints/NAME and DELETE /v1/failpoints disarm one or all, and release what they
//     hold.
//   - GET /v1/failpoints lists how each is armed, how often it matched and acted, and how many
//     requests it holds.
//   - GET /v1/announcements streams a line each time a failpoint is about to act.
//   - GET /v1/log?key=e lists the commands on that key which this node has fsynced.
//   - PUT /v1/clock {"rate":0.1,"offset":"0s"} sets the rate of the monotonic clock, which never
//     goes back, and the offset of the wall clock, which only a defect reads. An omitted field
//     stays as it is. GET shows both.
//   - POST /v1/transfer {"to":"n3"} hands leadership over. It is a 409 if that cannot begin now.
//   - PUT /v1/election {"hold":true} stops the election timer. GET shows the setting.
//   - POST /v1/campaign begins an election now.
//   - POST /v1/membership changes the members. GET lists those that this node knows: name, number,
//     address, role, and whether that is committed.
//
// # Failpoints
//
// These fields arm a failpoint:
//
//   - action: crash kills the process on the spot. hold blocks the path until the failpoint is
//     disarmed. sleep blocks it for the time in the field for. error fails as the I/O would: a disk
//     error stops the node, a connection breaks, a message is lost.
//   - hit is the match on which the failpoint first acts (default: 1). With every, it also acts on
//     all later ones.
//   - key: it acts only on commands for this key.
//   - peer: ae.before-send and ack.hold act only on the path to or from this node.
//   - index: ae.before-send still sends the entries up to this index, and empty appends that refer
//     to earlier entries. Without index, it sends the entries before the first one on key. With
//     neither, it sends none.
//
// ae.before-send and ack.hold count the matches of each peer separately, so they hold all peers
// unless peer names one. They also hold messages that are sent again, but no heartbeats.
//
// request.before-read knows the key only from the URL: POST /v1/op?key=e. If it is armed for a key,
// it also stops a write that the region leader forwards to the Raft leader, before it is appended.
//
// A failpoint announces itself before it acts, and waits up to 200 ms until the line has left the
// process. durable says whether the entry is fsynced at this node:
//
//	{"failpoint":"ack.hold","node":"n2","action":"hold","key":"e",
//	 "index":12,"term":3,"peer":"n1","durable":true,"hit":1}
//
// Entries that wait to be applied queue up, with the reads behind them. Meanwhile the node
// continues to lead or follow. Once a failpoint starts to crash a node, every other path blocks at
// its next failpoint. So nothing is acknowledged or answered while the announcement is on its way.
//
// # Membership
//
// A cluster begins with the nodes of --peers. Later, nodes join and leave one at a time. Each
// change is an entry of the log, so it survives restarts and snapshots. The leader answers with the
// new membership once the change is committed. Other answers:
//
//   - 400: the change is invalid.
//   - 409: this node does not lead, another change is under way, the learner does not answer or
//     lacks more than 1000 entries, or a removal would cost the quorum.
//   - 504: the change may still happen. GET shows whether it did.
//
// To add a node:
//
//   - Send {"add":"n4","addr":"HOST:PORT"}, with the address at which the others reach it. It
//     receives the log but does not count for a quorum. The answer has its number, such as 4.
//   - Start it with --join 4 and the --peers of the others. Those nodes need not exist any more. If
//     nodes need different addresses for it, as behind proxies, start them with --reach
//     n4=HOST:PORT.
//   - Send {"promote":"n4"} to give it a vote.
//
// {"remove":"n1"} removes a node. A leader that removes itself steps down. The answer is 409 if too
// few of the remaining voters have answered recently to form a quorum, as with etcd's
// strict-reconfig-check. A membership is in effect as soon as its entry is appended (Raft thesis,
// §4.1), so after such a removal nothing could be committed, not even the removal itself.
// "force":true removes the node anyway. The others no longer talk to a removed node, and its number
// is never used again. A new node with an empty disk may take its name.
package control
