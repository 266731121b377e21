# The followers get writes, but the leader does not hear their answers, and then fails. It shows
# writes that commit although the leader has refused them.
weight: 5
needs: [elections]
steps:
  - one-way: {from: rest, to: leader}
    name: deaf
    meanwhile: [{$(kill|$failure): nodes of deaf, for: $beats(2.5)}]
