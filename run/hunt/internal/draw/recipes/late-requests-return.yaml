# Requests to the leader are held up while another node leads, and arrive when it leads again. It
# shows writes that take effect twice, where only the leader serves.
weight: 4
needs: [retries, elections]
steps:
  - cut: clients->leader
    name: held
    meanwhile:
      - wait: $beats(0.33)
      - transfer: one-follower
      - wait: $attempt
      - wait: $beats(1)
      - transfer: nodes of held
