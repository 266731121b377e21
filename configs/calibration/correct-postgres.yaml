# For `schism hunt correct-postgres`, which must find nothing. docs/measurements.md has the results.
name: correct-postgres
description: PostgreSQL with synchronous replication, from which a hunt starts.
cluster:
  runtime: docker
  system: postgres
  options: {synchronous: true}
client:
  options: {isolation: serializable, reads: primary}
