// Package nats is the driver of NATS JetStream. All keys share one stream, and each key is a
// subject of it. One operation is one attempt through one server.
//
// A write is one message, and so is a delete. The offset of a record is its sequence in the stream.
// A poll, or a read of a set or list, asks the stream's leader for the messages of the key. A
// compare-and-set reads the last message, and publishes on condition that no other came after it.
// With the workload broker, clients share a durable consumer for each key, and take one message at
// a time. A message whose acknowledgement is lost is redelivered after 5 s.
//
// "Stream not found" counts as an empty read, because schism created the stream. But a new leader
// may give this answer just because it has not replayed its log yet. So the client first creates
// and deletes another stream, and asks again.
//
// An operation is a definite failure if there was no connection, or if the error is "no response
// from stream" or "wrong last sequence". After any other error, the message may be stored.
package nats
