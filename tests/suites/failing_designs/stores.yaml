lagging replicas:
  fix: { nodes.db.replication: { mode: single }, faults: [] }
  design:
    v: 1
    duration: 6s
    warm_up: 0s
    cool_down: 1s
    nodes:
      users: &client { kind: client }
      db: { kind: store, replication: { mode: multi-leader, lag: 100ms } }
    calls: { users->db: { balance: random } }
    workload: &sessions
      users: { loop: closed, to: db, users: 3, think_time: exp(25ms), mix: { reads: 75%, keys: 4 } }
    faults: [{ fault: latency, from: [db/1], to: [db/2, db/3], add: 500ms, at: 1s }]
    slos: [linearizable, sequential, causal-reads, read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads]

followers that are cut off:
  fix: { nodes.db.replication.reads: leader }
  design:
    <<: &short { v: 1, duration: 4s, warm_up: 0s, cool_down: 1s, workload: *sessions }
    nodes:
      users: *client
      db: { kind: store, replication: { mode: leader-follower, lag: 0s, reads: any, timeout: 10s } }
    faults: [{ fault: cut, from: [db/1], to: [db/2, db/3], at: 2s, duration: 1s }]
    slos: &fresh [read-your-writes, monotonic-reads]

two stores behind a balancer:
  fix: { nodes.db.to.green: 0 }
  design:
    <<: *short
    nodes:
      users: *client
      db: &balancer { kind: balancer, to: { blue: 1, green: 1 } }
      blue: &store { kind: store }
      green: *store
    slos: *fresh

a switch to an empty store:
  fix: { faults: [] }
  design:
    <<: *short
    nodes: { users: *client, db: { kind: balancer, to: { blue: 1, green: 0 } }, blue: *store, green: *store }
    faults: [{ fault: set, at: 2s, path: nodes.db.to.green, value: 1000 }]
    slos: *fresh

pools with two stores each:
  fix: { nodes.green.handlers.any: [{ call: a }, { call: b }] }
  design:
    <<: *short
    nodes:
      users: *client
      db: *balancer
      blue: { kind: service, handlers: { any: [{ call: a }, { call: b }] } }
      green: { kind: service, handlers: { any: [{ call: c }, { call: d }] } }
      a: *store
      b: *store
      c: *store
      d: *store
    slos: [read-your-writes]

a branch that reads a store without the writes:
  fix: { nodes.db.handlers.write: [{ call: a }, { call: b }], workload.users.users: 1 }
  design:
    <<: *short
    nodes:
      users: *client
      db:
        kind: service
        handlers:
          read: [{ branch: [{ weight: 1, do: [{ call: a }] }, { weight: 1, do: [{ call: b }] }] }]
          write: [{ branch: [{ weight: 1, do: [{ call: a }] }, { weight: 1, do: [{ call: b }] }] }]
      a: *store
      b: *store
    slos: *fresh

a late write beside a fallback:
  # A write that the fallback replaces is not owed.
  fix: { nodes.db.handlers.write: [{ try: [{ call: ads }, { call: a }], else: [{ work: 1ms }] }] }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: service, handlers: { read: [{ call: a }], write: [{ async: [[{ call: a }]] }, { try: [{ call: ads }], else: [{ work: 1ms }] }] } }
      a: *store
      ads: { kind: service }
    faults:
      - { fault: crash, target: ads, at: 1s }
      - { fault: errors, target: a, ratio: 50%, at: 2s, duration: 1s }
    slos: [read-your-writes]

an asynchronous failover:
  fix: { nodes.db.replication.acknowledge: sync }
  design:
    <<: *short
    duration: 6s
    nodes:
      users: *client
      db: { kind: store, replication: { mode: leader-follower, acknowledge: async, lag: 300ms, timeout: 1s } }
    faults: [{ fault: crash, target: db/1, at: 2s }]
    slos: [nothing-lost]

a single store that acknowledges from memory:
  fix: { nodes.db.replication.durability: fsync }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: store, fsync: 300ms, replication: { mode: single, durability: memory } }
    faults: [{ fault: crash, scope: host, target: db, at: 2s, duration: 500ms }]
    slos: [nothing-lost]

a quorum replica that stays cut off:
  fix: { faults: [] }
  design:
    <<: *short
    nodes: { users: *client, db: { kind: store, replication: { mode: quorum } } }
    calls: { users->db: { timeout: 100ms } }
    faults: [{ fault: cut, from: [db/3], at: 1500ms }]
    slos: [complete]

leaders that stay apart:
  fix: { faults: [] }
  design:
    <<: *short
    duration: 6s
    nodes: { users: *client, db: { kind: store, replication: { mode: multi-leader, lag: 0s, exchange: 500ms } } }
    faults: [{ fault: cut, from: [db/3], to: [db/1, db/2], at: 1500ms }]
    slos: [converges]

a write that overtakes its cause:
  fix: { nodes.db.replication.causal: true }
  design:
    <<: *short
    nodes: { users: *client, db: { kind: store, replication: { mode: multi-leader, lag: 0s, causal: false } } }
    faults: [{ fault: latency, from: [db/1], to: [db/3], add: 300ms, at: 1500ms, duration: 1s }]
    slos: [causal]

a counter under last-write-wins:
  fix: { nodes.db.replication.conflicts: crdt }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: store, replication: { mode: multi-leader, replicas: 2, data: counter, conflicts: last-write-wins, lag: 200ms } }
    slos: [updates-kept]

a lossy counter beside a sound store:
  inconclusive: true
  design:
    <<: *short
    nodes:
      users: *client
      db: &both { kind: service, handlers: { any: [{ call: a }, { call: b }] } }
      a: *store
      b: { kind: store, replication: { mode: multi-leader, replicas: 2, data: counter, conflicts: last-write-wins, lag: 200ms } }
    slos: [nothing-lost, read-your-writes]

an erased Paxos store beside a sound store:
  inconclusive: true
  fix: { faults: [] }
  design:
    <<: *short
    nodes: { users: *client, db: *both, a: *store, b: { kind: store, replication: { mode: paxos } } }
    faults: [{ fault: crash, target: b, wipe_disk: true, at: 2s }]
    slos: [nothing-lost]
