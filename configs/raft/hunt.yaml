# For `schism hunt hunt`: the bundled store with the settings that decide which of its bugs can show.
# Add one with --set cluster.options.defects=[never-fsyncs]; `schism zoo list` shows all.
name: hunt
description: The bundled store and its settings, from which a hunt starts.
cluster:
  system: raft-kv
  options: {election-timeout: 300ms, control: true}
vary:
  cluster.options.snapshot-entries: [2, 50, 1000]
  cluster.options:
    - {reads: read-index}
    - {reads: lease}
    - {reads: lease, clock-error: 0.5} # the hunt makes clocks as wrong as this allows
  cluster.options.pre-vote: [true, false]
  workload: # clients without a retry stay at a node that is cut off
    - {retry: none}
    - {retry: same-identity, clients: 20, once: 10}
