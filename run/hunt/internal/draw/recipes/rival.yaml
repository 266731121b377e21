# Only the link between the leader and one follower is cut, so the follower asks the others for
# votes. It shows votes that a lease forbids.
weight: 2
needs: [elections]
steps:
  - {cut: leader<->one-follower, for: $beats(5)}
