// Package sql is what the drivers of SQL databases have in common: the tables, the statement for
// each operation, and which errors are definite. A Dialect is what differs. Each operation is one
// transaction on one connection, and nothing is tried twice.
//
// The workloads set, scan and predicate use one row per element, and all others one row per key.
// Before COMMIT, the dialect of MySQL checks that the isolation level is in effect and that the
// server is writable, because a replica lets root write. If not, it rolls back.
//
// An operation is a definite failure if there was no connection, if a statement before COMMIT
// failed, or if COMMIT returned one of these rollback errors:
//
//   - PostgreSQL and CockroachDB: the SQLSTATE class 40, except 40003.
//   - MariaDB, MySQL and Percona Server: 40001.
//
// After any other error of COMMIT, the transaction may have been committed. This includes 40000 of
// MySQL Group Replication, and all errors of other servers, such as YugabyteDB and TiDB.
package sql
