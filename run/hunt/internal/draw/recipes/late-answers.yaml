# The leader gets its answers late, and then the others no longer hear it. It shows leases that
# begin when an answer arrives, and not when the request left.
weight: 17
needs: [elections, free-clients]
steps:
  - delay: {by: $beats(0.75), links: rest->leader}
    name: late
    meanwhile:
      - one-way: {from: nodes of late, to: rest}
        meanwhile: [{until: leader changed, within: $patience}, {wait: $beats(0.33)}]
