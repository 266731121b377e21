# A minority sleeps through writes and elections, and is needed as soon as it is back, because the
# leader fails. It shows old terms that block an election, and reads that a new leader serves too early.
weight: 20
needs: [elections]
steps:
  - kill: minority
    name: asleep
    meanwhile:
      - {until: written, within: $patience}
      - {kill: all, for: 10ms}
      - {until: written, within: $patience}
      - {kill: $(all|leader), for: 10ms}
      - {until: written, within: $patience}
      - delay: {by: $lag($(0.25|0.33)), links: all->all} # the news of the last commits dies on its way
        name: slow
        meanwhile:
          - wait: $beats(0.33)
          - kill: leader
            meanwhile:
              - {kill: all, for: 10ms}
              - {end: asleep}
              - {wait: $beats(3)}
              - {end: slow}
              - {until: written, within: $patience}
