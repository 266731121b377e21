# All answers to some nodes are later than an election time-out. It shows votes that count in a
# later round than their own.
weight: 4
needs: [three-nodes]
steps:
  - {delay: {by: $beats($(1.1|1.4|1.7|2|2.4)), links: rest->$nodes}, for: $beats(5)}
