# A node restarts during a short cut, so the others see no connection close, as after a reboot. It
# shows nodes that still rely on what its old process knew, such as that it leads.
weight: 2
set: {}
times: 8 # a round needs no failover, so it is short even on a slow system
steps:
  - partition: [$(one|$nodes), rest]
    name: silent
    at-once: true
    meanwhile: [{kill: nodes of silent, for: 10ms}] # the bugs of a power loss would end the run first
