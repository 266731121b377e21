debian: {mariadb-server: "1:10.11"}
bugs:
  early-read:
    aside: true
    signs:
      - anomalies: [reordered, stale-read, non-linearizable, lost-write, incompatible-order, G-single, G-nonadjacent]
        with: [any-restart]
