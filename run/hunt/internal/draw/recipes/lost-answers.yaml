# Writes take effect, but their answers are held up, and the nodes crash. It shows nodes that forget
# which writes they have applied, when clients send them again.
weight: 4
needs: [retries]
steps:
  - cut: $nodes->clients
    name: mute
    meanwhile:
      - wait: $beats(0.33)
      - {$crash: $(nodes of mute|all), for: 10ms}
      - wait: $beats(1)
