# For `schism hunt correct-postgres`, which must find nothing. docs/measurements.md has the results.
name: correct-postgres
description: PostgreSQL with synchronous replication, from which a hunt starts.
cluster:
  runtime: docker
  nodes: 3
  system: postgres
  options: {synchronous: true}
client:
  options: {isolation: serializable, reads: primary}
workload: {clients: 9, rate: 100/s, duration: 5s}
