// Package etcd is the driver of etcd. It uses the JSON gateway that every member has, so that one
// operation is one HTTP request to one member: etcd's own client library retries and changes
// members.
//
// Each operation but a watch is one transaction. A list or set has one key per element under the
// prefix NAME/, in order of creation.
//
// An operation is a definite failure if there was no connection, or if etcd answers "invalid
// argument", "too many requests" or "raft proposal dropped". After any other error, a write may
// have taken effect. That includes "database space exceeded", which etcd can report for a write
// that it applied.
//
// After a member has restarted, each client must log in again, and its first operation gets the
// error "invalid auth token".
//
// One watch opens a stream, takes events for at most 340 ms, and closes it.
package etcd
