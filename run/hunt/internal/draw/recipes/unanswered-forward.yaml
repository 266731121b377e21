# One follower hears late from the leader, which then fails. It shows forwarded writes that commit,
# and that the follower sends again to the next leader.
weight: 6
needs: [elections]
steps:
  - delay: {by: $beats(0.5), links: leader->one-follower}
    name: late
    meanwhile: [{$(kill|$failure): leader, for: $beats(2.5)}]
