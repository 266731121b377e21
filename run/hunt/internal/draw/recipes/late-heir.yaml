# The leader hands over to a follower that lags. It shows a new leader that lacks some writes.
weight: 4
needs: [elections]
steps:
  - delay: {by: $lag(0.17), links: rest->one-follower}
    name: lag
    meanwhile: [{wait: $beats(0.33)}, {transfer: nodes of lag}]
