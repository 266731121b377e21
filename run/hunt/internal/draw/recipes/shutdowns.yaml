# Busy nodes shut down gracefully. It shows wrong answers to the requests in flight, and a state
# that is saved before the last write has ended.
set: {workload: {write-once: 10%}}
times: 6
steps:
  - load: 300/s
    name: busy
    meanwhile:
      - wait: 200ms
      - {shutdown: $($nodes|all), meanwhile: [{end: busy}]}
