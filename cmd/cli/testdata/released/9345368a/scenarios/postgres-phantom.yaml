# Transactions insert rows, and select all rows of a name through a secondary index. The variants
# differ in the isolation level that the clients ask for.
name: postgres-phantom
description: >-
  At repeatable read, two transactions of PostgreSQL can each insert a row that the other one looked
  for and did not find. This is documented. At serializable, predicate locks prevent it.
source: https://www.postgresql.org/docs/15/transaction-iso.html
cluster:
  runtime: docker
  nodes: 1
  system: postgres
workload:
  name: predicate
  clients: 8
  keys: 3
  duration: 5s
  timeout: 5s
isolation: serializable
require: {ok-rate: 5/s} # fewer transactions may not meet
variants:
  anomaly:
    client: {options: {isolation: repeatable-read}}
    expect: {verdict: invalid, anomalies: [G2]}
  control:
    client: {options: {isolation: serializable}}
