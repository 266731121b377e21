# The leader hands over while it gets its messages late. It shows a lease that survives a transfer.
weight: 17
needs: [elections]
steps:
  - delay: {by: $lag(0.33), links: rest->leader}
    meanwhile: [{transfer: one-follower}]
