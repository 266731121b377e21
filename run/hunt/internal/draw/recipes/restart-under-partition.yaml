# All nodes restart in turn while one is cut off. It shows shutdowns and starts that wait for a node
# which cannot answer.
needs: [three-nodes]
set: {}
times: 2
steps:
  - partition: [$(leader|one), rest]
    meanwhile: [{wait: $beats($(0.33|2.5))}, {rolling-restart: all}]
