// Package redis is the driver of Redis. One operation is one attempt at one server.
//
// Each operation is one command, or one script for compare-and-set and locks. It is a definite
// failure if there was no connection, if the server is a replica, or if it answers with an error
// that Redis only sends before it executes a command, such as READONLY, NOREPLICAS or LOADING.
// After any other error, a time-out or a broken connection, a write may have taken effect. This
// includes the errors of proxies, and TIMEOUT of RedisRaft.
package redis
