# A leader shuts down gracefully while its last writes are not committed. It shows requests that it
# acknowledges or refuses as it exits, and snapshots of entries that the next leader replaces.
weight: 4
needs: [elections]
steps:
  - delay: {by: $lag(0.75), links: $(rest->leader|rest->leader|leader->rest)}
    name: apart
    at-once: true
    meanwhile:
      - wait: $lag(0.5)
      - {shutdown: nodes of apart, meanwhile: [{end: apart}, {wait: $beats($(0.33|2.5))}]}
