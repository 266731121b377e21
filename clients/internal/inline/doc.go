// Package inline executes the requests that a scenario describes: those of clients, and those that
// ask a node for the leader and its state. docs/clients.md has the syntax, and protocol.go the
// table of their kinds.
//
// A description may be wrong, so an answer only counts as a result if the description says so. All
// other answers leave the outcome unknown, and none is blamed on the system.
//
// These rules of the protocols keep a broken connection from passing as an answer:
//
//   - An HTTP answer without Content-Length or chunks ends with its connection. It counts only if
//     it is a whole JSON object or list without a line end after it, or if the node still serves a
//     connection afterwards.
//   - A gRPC status that follows a message is no answer. The client sends no deadline, and never
//     repeats a call.
//   - An answer in JSON over TCP ends with its value, with or without a line end. The client
//     answers the server's echo and ping with their parameters, and its other requests with an
//     error.
//
// These rules keep a condition from matching too much:
//
//   - mismatch, absent and ok match an error only if they name its status.
//   - A condition that requires no content, such as 200 or .kvs == null, does not match a body that
//     begins with Err or has a text in a field error.
//   - fail matches 502, 504, a time-out, a cancellation or lost leadership only if it names them.
//   - In gRPC, only a status from the server is an answer. A broken connection or a time-out never
//     matches Unavailable or DeadlineExceeded.
//
// An import of a .proto file is looked for among the named files, and in the folders above the file
// that imports it. An import that only defines options may be missing.
package inline
