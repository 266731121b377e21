# The leader fails while the followers' fsyncs are slow. It shows reads at a new leader that has not
# committed anything yet.
weight: 5
needs: [elections]
steps:
  - slow-disk: {at: followers, by: $beats(0.22)}
    # It cannot wait for the next leader: to guess that takes a write, and all writes may time out.
    meanwhile: [{$failure: leader, for: $beats(6)}]
