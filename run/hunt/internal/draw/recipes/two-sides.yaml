# A minority is cut off whose nodes still reach each other, with the leader or without it. It shows
# answers that count twice, and nodes that count although they have no vote.
weight: 8
needs: [four-nodes]
steps:
  - {partition: [[leader, $(minority|one)], rest], for: $beats(5)}
