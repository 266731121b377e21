# For `schism hunt correct-etcd`, which must find nothing. docs/measurements.md has the results.
name: correct-etcd
description: The newest etcd with its default settings, from which a hunt starts.
cluster: {runtime: docker, system: etcd, version: 3.7.5}
workload: {clients: 20, rate: 150/s, duration: 5s}
