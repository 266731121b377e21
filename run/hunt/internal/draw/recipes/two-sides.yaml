# A minority is cut off whose nodes still reach each other, with the leader or without it. It shows
# answers that count twice.
weight: 8
needs: [five-nodes]
steps:
  - {partition: [[leader, $(minority|one)], rest], for: $beats(5)}
