# Connections between the nodes break again and again, while all nodes stay up. It shows forwarded
# writes that are sent again, and followers that skip a lost message or wait for it forever.
weight: 4
needs: [three-nodes]
set: {workload: {name: append, mix: {read: 1, append: 2}, keys: 1, timeout: 5s}}
times: 12
steps:
  - disconnect: {links: $(rest->$follower|$nodes->all|all->$nodes|all<->all)}
    for: $beats($(0.75|0.75|2.5))
