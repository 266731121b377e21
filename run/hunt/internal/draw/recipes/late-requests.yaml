# Requests are held up until their clients have sent them again elsewhere. It shows writes that take
# effect twice, where nodes forward them.
weight: 3
needs: [retries]
steps:
  - cut: clients->$nodes
    meanwhile: [{wait: $attempt}, {wait: $beats(1)}]
