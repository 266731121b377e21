# Every kind of anomaly, the worst first. AnomalyKind in anomalykind.go explains the fields, and
# anomalies.go has a constant for each name.

- name: lost-write
  title: Lost write
  about: an acknowledged write is gone, although nothing overwrote it
  heading: A write was lost
  conclusion: The acknowledged value is gone.
  contradicts: missing-value
  forbidden-by: every-level
  more: |-
    The write was acknowledged, but later reads, or the states of the nodes at the end, show an
    older value. Or an element of a queue was never dequeued, yet the queue is empty. Or a list kept
    growing without an element that a transaction had appended. Or a counter stays too low until the
    end. Typical causes: the system acknowledges a write before a majority has it on disk, a restart
    truncates the log, or a node without all committed entries wins an election.
  example:
    model: append
    events: |
      1 append x 1
      1 ok
      1 append x 2
      1 ok
      2 append x 3
      2 ok
      3 read x
      3 ok [1,3]

- name: resurrected
  title: Resurrected
  about: a deleted value is there again
  heading: A deleted value returned
  conclusion: The deleted value is back.
  more: |-
    A delete was acknowledged, but a later read or scan shows the value, or the nodes hold it at the
    end. Typical causes: a restart or a compaction drops the marker of the delete before the value,
    a replica that missed the delete repairs the others, or the read was stale.
  example:
    model: delete-register
    events: |
      1 write x 1
      1 ok
      1 delete x
      1 ok
      2 read x
      2 ok 1

- name: offset-conflict
  title: Offset conflict
  about: one offset of a log, or one revision of a key, has two values
  heading: One offset has two values
  conclusion: The log has forked.
  contradicts: nothing
  more: |-
    Two senders or consumers saw different values at the same place. Typical cause: a leader
    acknowledges or serves a record that a majority does not have, and the next leader uses its
    offset again.
  example:
    model: log
    events: |
      1 send x 7
      1 ok 0
      2 poll x 0
      2 ok [[0,8]]
      3 send x 8
      3 ok 0

- name: skipped-record
  title: Skipped record
  about: a consumer of a log or a watch missed a record, and got a later one
  heading: A consumer missed a record
  conclusion: An earlier record is missing.
  contradicts: nothing
  more: |-
    The record exists: its sender got this offset or revision, or another consumer got the record.
    Typical causes: the record was lost, or a compaction dropped it and the system did not say so.
  example:
    model: watch
    events: |
      1 delete x
      1 ok 5
      1 write x 7
      1 ok 6
      2 watch x 5
      2 ok [[6,7]]

- name: out-of-order
  title: Out of order
  about: a consumer got a record again or after a later one, or a sender's offsets went back
  heading: Records came out of order
  conclusion: Offsets only grow.
  contradicts: nothing
  more: |-
    Typical causes: a consumer resumes at a node that is behind, or a new leader continues from an
    older end of the log.
  example:
    model: log
    events: |
      1 send x 7
      1 ok 0
      2 poll x 1
      2 ok [[0,7]]

- name: diverged
  title: Diverged
  about: the final reads of the nodes differ
  heading: The nodes disagree
  conclusion: The final reads differ.
  contradicts: nothing
  more: |-
    The system may answer with old values, but its nodes must agree at the end. They did not,
    although all faults were over and they had time. Typical cause: a node passes on each change
    only once, and a fault lost it. Found by each check that allows stale reads.

- name: duplicate-apply
  title: Duplicate apply
  about: one write or append took effect twice
  conclusion: One operation took effect twice.
  contradicts: nothing
  forbidden-by: every-level
  more: |-
    An element is in a list more often than it was appended, or a counter is too high. Or one node
    showed a value of a register, then another one, and then the first one again, while its only
    write was open. If a refused write or an old copy explains the history too, the anomaly is
    non-linearizable, and its message names this cause as a possible one. Typical cause: a client, a
    proxy or a follower retries after a lost answer, and the system treats the retry as a new
    operation. Sessions prevent it: each operation carries a client number and a sequence number,
    and the state machine drops duplicates.
  example:
    model: append
    events: |
      1 append x 1
      1 ok
      2 read x
      2 ok [1,1]

- name: duplicate-id
  title: Duplicate id
  about: a generator returned one id twice
  conclusion: Each id is returned only once.
  contradicts: nothing
  more: |-
    Two operations got the same id. Typical causes: a new leader continues from a counter that was
    not on disk, or two nodes that cannot reach each other take ids from the same range.
  example:
    model: unique-ids
    events: |
      1 generate ids
      1 ok 7
      2 generate ids
      2 ok 7

- name: dirty-read
  title: Dirty read
  about: a client or node saw a value whose write had definitely failed
  conclusion: No operation can have written it.
  contradicts: failed-write
  forbidden-by: every-level
  more: |-
    The writer got an answer that proves that the write was refused. Yet a reader saw the value, or
    a node's own state had it at the end. A write with an unknown outcome never counts as failed.
  example:
    model: register
    events: |
      1 write x 1
      1 fail
      2 read x
      2 ok 1

- name: split-brain
  title: Split brain
  about: two nodes acknowledged writes as leaders of one term, or two clients held one lock
  heading: Two leaders in one term
  conclusion: One term has one leader at most.
  contradicts: earlier-holder
  more: |-
    Leaders: both nodes reported that they led the same term, before their write was sent and after
    it was answered. Typical cause: a node votes twice in a term, because it forgot its vote in a
    restart or never checked it. This anomaly only covers leadership; other checks find the damage
    to the data. Locks (workload mutex): a client acquired a lock while another one held it. Typical
    causes: the first acquire was acknowledged and then lost, or the lock expired while its holder
    was still using it.
  example:
    model: mutex
    events: |
      1 acquire x "a"
      1 ok
      2 acquire x "b"
      2 ok

- name: fractured
  title: Fractured
  about: two nodes hold different states at the same applied index
  heading: The nodes disagree
  conclusion: The nodes hold different states.
  contradicts: other-node
  more: |-
    At the end of a run, when all nodes have caught up, schism reads the state of each node.
    Replicas that applied the same log must have the same state. If they differ, either the log
    forked, or applying it is not deterministic.

- name: stale-read
  title: Stale read
  about: a read returned a value that had been overwritten before the read began
  more: |-
    A write was acknowledged, then a read began, and it returned the old value. Typical cause: a
    leader that is cut off with a minority answers from its own state, without checking that it
    still leads. The read-index protocol or a leader lease prevents it.
  example:
    model: register
    events: |
      1 write x 1
      1 ok
      2 read x
      2 ok null

- name: reordered
  title: Reordered
  about: two reads of a list contradict each other about the order of elements
  more: |-
    A list only grows at its end, so each read must be a prefix of every later read. If not, nodes
    applied the same appends in different orders, or a node lost state.
  example:
    model: append
    events: |
      1 append x 1
      2 append x 2
      3 read x
      3 ok [1,2]
      4 read x
      4 ok [2,1]

- name: incompatible-order
  title: Incompatible order
  about: no order of the appends to a list explains the reads
  contradicts: missed-append
  forbidden-by: every-level
  more: |-
    Of two reads of a list, neither is a prefix of the other; or the appends of one transaction are
    incomplete or in the wrong order. So at least one read returned something that was never in the
    real list.
  example:
    model: list-append
    events: |
      1 txn - [["append","x",1]]
      1 ok
      2 txn - [["append","x",2]]
      2 ok
      3 txn - [["r","x",null]]
      3 ok [["r","x",[1,2]]]
      4 txn - [["r","x",null]]
      4 ok [["r","x",[2,1]]]

- name: G1a
  title: Aborted read (G1a)
  about: a transaction read a value from an aborted transaction
  contradicts: missed-append
  forbidden-by: read-committed
  more: |-
    Also called aborted read. The writer was definitely aborted, yet a committed transaction saw its
    value. A transaction with an unknown outcome never counts as aborted.
  example:
    model: list-append
    events: |
      1 txn - [["append","x",1]]
      1 fail
      2 txn - [["r","x",null]]
      2 ok [["r","x",[1]]]

- name: G1b
  title: Intermediate read (G1b)
  about: a transaction read a value that its writer overwrote before committing
  contradicts: missed-append
  forbidden-by: read-committed
  more: |-
    Also called intermediate read. The reader saw a state from the middle of another transaction,
    which wrote the key again later.
  example:
    model: list-append
    events: |
      1 txn - [["append","x",1],["append","x",2]]
      1 ok
      2 txn - [["r","x",null]]
      2 ok [["r","x",[1]]]

- name: internal
  title: Internal
  about: a transaction contradicts itself
  contradicts: missed-append
  forbidden-by: every-level
  more: |-
    It did not see its own write, or saw it too early, or read one key twice with different results
    and no write of its own in between. Levels weaker than snapshot isolation allow the last case.
  example:
    model: rw-register
    events: |
      1 txn - [["w","x",1],["r","x",null]]
      1 ok [["w","x",1],["r","x",null]]

- name: negative-balance
  title: Negative balance
  about: a read of a bank shows an account with a balance below zero
  conclusion: The account was overdrawn.
  contradicts: nothing
  more: |-
    Each transfer checks that there is enough money, so no account can be overdrawn. Typical cause:
    two transfers saw the same balance, and each withdrew from it. schism check --negative-balances
    allows it.
  example:
    model: bank
    events: |
      1 read x
      1 ok {"0":14,"1":-4}

- name: lost-update
  title: Lost update
  about: two transactions read the same version of a key, and both overwrote it
  contradicts: missed-append
  forbidden-by: snapshot-isolation
  more: |-
    One of the updates is lost, because the other one did not take it into account. Typical cause:
    reads take no lock, and writes do not check that the version is still the one that was read.
  example:
    model: list-append
    events: |
      1 txn - [["r","x",null],["append","x",1]]
      2 txn - [["r","x",null],["append","x",2]]
      1 ok [["r","x",[]],["append","x",1]]
      2 ok [["r","x",[]],["append","x",2]]
      3 txn - [["r","x",null]]
      3 ok [["r","x",[1,2]]]

- name: G0
  title: Dirty write (G0)
  about: "two transactions overwrote each other: their writes interleave"
  contradicts: missed-append
  forbidden-by: every-level
  more: |-
    A cycle of writes only: T1 writes x before T2 does, and T2 writes y before T1 does. Every
    isolation level forbids it. Typical causes: locks that are released before the transaction ends,
    or shards that apply the parts of two transactions in different orders.
  example:
    model: list-append
    events: |
      1 txn - [["append","x",1],["append","y",1]]
      2 txn - [["append","x",2],["append","y",2]]
      1 ok
      2 ok
      3 txn - [["r","x",null],["r","y",null]]
      3 ok [["r","x",[1,2]],["r","y",[2,1]]]

- name: G1c
  title: Circular information flow (G1c)
  about: a cycle of transactions that saw or overwrote each other's writes
  contradicts: missed-append
  forbidden-by: read-committed
  more: |-
    Each transaction of the cycle must come after the one before it, which no order can satisfy. If
    the cycle also needs session order or real-time order, only the levels that promise this order
    forbid it.
  example:
    model: list-append
    events: |
      1 txn - [["append","x",1],["r","y",null]]
      2 txn - [["append","y",1],["r","x",null]]
      1 ok [["append","x",1],["r","y",[1]]]
      2 ok [["append","y",1],["r","x",[1]]]

- name: missing-cause
  title: Missing cause
  about: a transaction saw an effect, but not a write that came before it
  contradicts: missed-append
  forbidden-by: causal-consistency
  more: |-
    Under causal consistency, a transaction sees everything that its dependencies saw. These are the
    earlier transactions of its client, and those whose writes it read. Typical cause: a client
    moved to a replica that had the answer to a question, but not the question. Stronger levels
    report this as G-single, or as another cycle.
  example:
    model: rw-register
    isolation: causal-consistency
    events: |
      1 txn - [["w","x",1]]
      1 ok
      2 txn - [["r","x",null],["w","y",1]]
      2 ok [["r","x",1],["w","y",1]]
      3 txn - [["r","y",null],["r","x",null]]
      3 ok [["r","y",1],["r","x",null]]

- name: G-single
  title: Read skew (G-single)
  about: a cycle in which exactly one transaction missed a write
  contradicts: missed-append
  forbidden-by: snapshot-isolation
  more: |-
    Also called read skew: the transaction read one key from before another transaction's write, and
    another key from after it. If the cycle needs real-time order, this is a stale read: the write
    was acknowledged before the reader began.
  example:
    model: rw-register
    events: |
      1 txn - [["w","x",1],["w","y",1]]
      2 txn - [["r","x",null],["r","y",null]]
      2 ok [["r","x",1],["r","y",null]]
      1 ok

- name: G-nonadjacent
  title: Long fork (G-nonadjacent)
  about: a cycle in which transactions missed writes, but never two in a row
  contradicts: missed-append
  forbidden-by: snapshot-isolation
  more: |-
    Long fork is an example: of two writes, one reader sees only the first, and another reader only
    the second. Snapshot isolation and all stronger levels forbid every cycle in which missed writes
    never follow each other directly (Cerone and Gotsman).
  example:
    model: rw-register
    events: |
      1 txn - [["w","x",1]]
      2 txn - [["w","y",1]]
      3 txn - [["r","x",null],["r","y",null]]
      3 ok [["r","x",1],["r","y",null]]
      4 txn - [["r","x",null],["r","y",null]]
      4 ok [["r","x",null],["r","y",1]]
      1 ok
      2 ok

- name: G2-item
  title: Write skew (G2-item)
  about: a cycle in which two transactions in a row missed a write
  contradicts: missed-append
  forbidden-by: serializable
  more: |-
    Write skew is an example: each of two transactions read what the other one was about to write,
    and both committed.
  example:
    model: rw-register
    events: |
      1 txn - [["r","x",null],["w","y",1]]
      2 txn - [["r","y",null],["w","x",1]]
      1 ok [["r","x",null],["w","y",1]]
      2 ok [["r","y",null],["w","x",1]]

- name: G2
  title: Write skew over a predicate (G2)
  about: a cycle in which two transactions in a row missed a row that meets their condition
  contradicts: missed-append
  forbidden-by: serializable
  more: |-
    Each of two transactions looks for rows, finds none of the other one, and inserts a row that the
    other one should have found. Such a row is called a phantom. Repeatable read allows this, and
    serializable does not.
  example:
    model: predicate
    events: |
      1 txn - [["r","x",null],["append","y",1]]
      2 txn - [["r","y",null],["append","x",2]]
      1 ok [["r","x",null],["append","y",1]]
      2 ok [["r","y",null],["append","x",2]]

- name: read-your-writes
  title: Read your writes
  about: a client did not see its own acknowledged write
  heading: A session went back
  conclusion: The client had seen more before.
  more: |-
    Its write was acknowledged, but its next read returned the old value. Typical causes: the read
    went to a replica that was behind, or the write was lost. Found by the check sessions.
  example:
    model: register
    check: sessions
    events: |
      1 write x 1
      1 ok
      1 read x
      1 ok null

- name: monotonic-reads
  title: Monotonic reads
  about: a client read an older value than it had read before
  heading: A session went back
  conclusion: The client had seen more before.
  more: |-
    The session of one client went back in time: its second read lacks something that its first read
    showed. Typical causes: different replicas answered, and one was behind; or a node lost state.
    Found by the check sessions, which does not compare different clients. If two readers merely
    contradict each other, the later one is reported.
  example:
    model: register
    check: sessions
    events: |
      1 write x 1
      1 ok
      2 read x
      2 ok 1
      2 read x
      2 ok null

- name: monotonic-writes
  title: Monotonic writes
  about: a client's later write is visible without its earlier one, or before it
  heading: A session went back
  conclusion: A later write is visible without it.
  contradicts: missing-first
  more: |-
    Found by the check sessions on lists, where reads show the order of writes. On registers the
    same bug shows as monotonic-reads. Typical cause: two writes of one client take different
    routes, and the later one arrives first.
  example:
    model: append
    check: sessions
    events: |
      1 append x 1
      1 ok
      1 append x 2
      1 ok
      2 read x
      2 ok [2]

- name: writes-follow-reads
  title: Writes follow reads
  about: a write is visible, but not the value that its client had read before
  heading: A session went back
  conclusion: A later write is visible without it.
  contradicts: missing-first
  more: |-
    One client read a value and then wrote. Another client saw this write, but not the value, or saw
    them in the wrong order: an answer without its question. Found by the check sessions on lists,
    where reads show the order of writes. On registers the same bug shows as monotonic-reads.
  example:
    model: append
    check: sessions
    events: |
      1 append x 1
      1 ok
      2 read x
      2 ok [1]
      2 append x 2
      2 ok
      3 read x
      3 ok [2]

- name: non-linearizable
  title: Not linearizable
  about: no order of the operations explains both their times and their values
  more: |-
    The proof is a minimal set of operations; every possible order of them was tried. This is the
    general name, used when no more specific anomaly fits.
  example:
    model: register
    events: |
      2 read x
      2 ok 1
      1 write x 1
      1 ok

- name: malformed-answer
  title: Malformed answer
  about: an answer arrived in full, but the client cannot understand it
  heading: An answer made no sense
  conclusion: The answer cannot be understood.
  contradicts: nothing
  more: |-
    For example it was not JSON, had a value of the wrong type, or answered a different request.
    Every run checks this, whatever checks the scenario lists. Truncated answers, timeouts and the
    error page of a proxy do not count. Typical causes: a buffer that is too small or shared by two
    requests, or a value that the encoder does not escape.

- name: crashed-node
  title: Crashed node
  about: the process of a node exited by itself
  heading: A node crashed
  conclusion: Nothing had ordered the node to stop.
  contradicts: nothing
  more: |-
    The process of a node exited, although no fault ended it. A segmentation fault, an abort or a
    panic counts also at its first start, and while it joins. A node that runs but does not serve is
    no-recovery. The report has the end of its log, and the run directory has all of it. The verdict
    is unknown instead if the cause may be damaged files, a failing disk, a wrong clock, an outside
    signal, a port that is taken, or a host that is out of memory or disk space. A scenario allows
    exits with expect: {exits: [n1]}.

- name: no-recovery
  title: No recovery
  about: long after the last fault, the cluster or a node still does not serve or follow
  heading: The system did not recover
  conclusion: All faults were over.
  contradicts: nothing
  more: |-
    All faults were over, and the system had twice the time of its start, of its slowest time-out
    and of the longest fault: usually two minutes. Still no node served writes, or none served
    reads; or one node ran, but was not ready, did not follow the leader, never held new writes
    again, or did not serve although every node did before the faults. Typical causes: a leader that
    waits forever for a transfer or a snapshot, a connection that is never opened again, or a
    deadlock. Hunts always look for it. Other runs do if their checks include recovery, or if they
    would else be unknown. A scenario allows more time with timeouts: {slowest: 5m}, and slow starts
    with ready: {within: 5m}.

- name: wrong-members
  title: Wrong members
  about: a node lists other members than the cluster has, or a change of members was undone
  heading: A node has wrong members
  conclusion: All faults were over.
  contradicts: nothing
  more: |-
    The node had caught up, but it listed a node that was removed, lacked one that was added, or
    took a voter for a learner. It counts other majorities than the rest of the cluster, so two
    leaders are possible. Or the system acknowledged a change of the members, and later undid it.
    Typical causes: a snapshot, a restart, an upgrade or a new leader loses a change of the members.

- name: stuck-change
  title: Stuck change
  about: a cluster that serves its clients can no longer change its members
  heading: The members cannot be changed any more
  conclusion: No other fault was active.
  contradicts: nothing
  more: |-
    The system refused or ignored the removal of a follower for as long as it may need to recover:
    usually two minutes. It served writes, no other fault or change was under way, and earlier in
    the run it had removed that node from as many members. An operator could no longer replace a
    dead machine. The typical cause is a leader that waits for an earlier change, although that
    was undone. Only the check recovery looks for it.

- name: stuck-follower
  title: Stuck follower
  about: a node follows the leader but never catches up
  heading: A node never caught up
  more: |-
    For 20 s without any fault, during a run or at its end, the node answered and followed the
    leader, but applied no entry, while a majority had applied more. Typical causes: the leader
    waits forever for the answer to a lost message, the apply loop died, or a snapshot is never
    sent. If the node may just be slow or unreachable, the verdict is unknown instead.

- name: unavailable
  title: Unavailable
  about: no operation succeeded for too long, although clients asked a connected majority
  heading: Unavailable for too long
  conclusion: From here on no client was served for too long.
  contradicts: nothing
  more: |-
    It counts the time in which clients sent operations to nodes that could reach a majority, and
    none succeeded. Time in which no node can reach a majority does not count. A scenario sets the
    limit with limits: unavailable. Without one, the check recovery finds it if a connected, healthy
    majority serves nothing under load for far longer than its measured failover. Hunts always run
    that check.

- name: disruption
  title: Disruption
  about: the leader changed more often than the scenario allows
  heading: A leader was disturbed
  more: |-
    Checked only if the scenario sets limits: leader-changes. Typical cause: a node that was cut off
    comes back with a higher term and deposes a leader that all nodes could reach. PreVote and
    CheckQuorum together prevent it.

- name: term-inflation
  title: Term inflation
  about: a node's term rose further than the scenario allows
  heading: The term rose too far
  more: |-
    Checked only if the scenario sets limits: term-growth. Typical cause: a follower that hears no
    leader starts one election after the other, each in a new term, although it can never win.
    PreVote prevents it.
