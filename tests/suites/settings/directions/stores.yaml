a database has followers:
  at: nodes.db.replication
  design: &store
    duration: 12s
    warm_up: 1s
    cool_down: 2s
    nodes:
      users: { kind: client }
      db: { kind: store, replication: { mode: leader-follower, replicas: 3, lag: 300ms } }
    calls: { users->db: { timeout: 1s } }
    workload: { users: { loop: open, to: db, rate: 50/s, mix: { reads: 50%, keys: 5 } } }
  cases:
    - { given: &crash { faults: [{ fault: crash, target: "leader:db", at: 3s }] }, set: { timeout: 5s }, lowers: availability }
    - { given: *crash, set: { replicas: 1 }, lowers: availability }
    - { given: *crash, set: { calls.users->db.failover_wait: 5s }, raises: availability }
    - { given: { <<: *crash, workload.users.mix.keys: 1000 }, set: { acknowledge: sync }, lowers: writes_lost }
    - { set: { heartbeat: 20ms }, raises: messages }
    - { set: { reads: any }, raises: stale_reads }
    - { given: { reads: any }, set: { leader_reads: false }, raises: stale_reads }
    - { given: { reads: bounded, bound: 2s }, set: { bound: 100ms }, lowers: stale_reads }
    - { given: { reads: bounded, bound: 2s }, set: { versions: 0 }, lowers: stale_reads }
    - { given: { reads: own-writes, workload.users.users: 2 }, set: { wait: 500ms }, raises: mean }
    - { given: { acknowledge: sync, lag: 0s, replicas: 2, faults: [{ fault: crash, target: db/2, at: 3s }] }, set: { min_in_sync_replicas: 2 }, lowers: availability }
    - { given: { workload.users.mix.keys: 1000, faults: [{ fault: cut, from: [db/1, users], at: 3s, duration: 5s }] }, set: { fencing: true }, lowers: writes_lost }

a single store restarts:
  at: nodes.db
  design:
    <<: *store
    nodes: { users: { kind: client }, db: { kind: store, fsync: exp(30ms), replication: { mode: single } } }
  cases:
    - { set: { replication.durability: memory }, lowers: mean }
    - { given: { replication.durability: memory, faults: [{ fault: crash, target: db, at: 5s, duration: 1s }] }, set: { flush_interval: 3s }, raises: writes_lost }
    - { given: &retries { calls.users->db: { timeout: 50ms, retry: { attempts: 3 } } }, set: { replication.idempotency: {} }, lowers: duplicates }
    - { given: { <<: *retries, kind: database }, set: { idempotency: {} }, lowers: duplicates }

a Raft cluster:
  at: nodes.db.replication
  design:
    <<: *store
    nodes: { users: { kind: client }, db: { kind: store, replication: { mode: raft, replicas: 3, first_leader: 1 } } }
  cases:
    - { given: &leader { faults: [{ fault: crash, target: db/1, at: 3s }] }, set: { election_timeout: 2s }, raises: leaderless }
    - { given: *leader, set: { election_spread: 5s }, raises: leaderless }
    - { given: { <<: *leader, election_timeout: 1s, election_spread: 1s }, set: { sticky_followers: true }, raises: leaderless }
    - { set: { heartbeat: 10ms }, raises: messages }
    - { set: { announce_commits: true }, raises: messages }
    - { given: &far { network.latency: 30ms, election_timeout: 1s }, set: { in_flight: 1 }, raises: mean }
    - { given: { <<: *far, faults: &follower [{ fault: crash, target: db/3, at: 2s, duration: 5s }] }, set: { batch: 1 }, raises: messages }
    - { given: *far, set: { reads: lease }, lowers: mean }
    - { given: { <<: *far, reads: lease }, set: { drift_bound: 100 }, raises: mean }
    - { given: *far, set: { follower_requests: forward }, raises: mean }
    - { given: { faults: *follower, snapshot_after: 1000 }, set: { snapshot_after: 10 }, raises: snapshots_installed }
    - { given: { faults: [{ fault: cut, from: [db/3], at: 3s, duration: 3s }] }, set: { pre_vote: true }, lowers: terms }
    - { given: { check_quorum: true, election_timeout: 1s, faults: [{ fault: cut, from: [db/1], to: [db/2], at: 3s }] }, set: { ignore_candidates: true }, lowers: leaderless }
    - { given: { faults: [{ fault: cut, from: [db/1], to: [db/2, db/3], at: 3s }], calls.users->db: { timeout: 5s } }, set: { check_quorum: true }, raises: availability }
    - given:
        { <<: &joining { replicas: 5, members: [1, 2, 3] }, batch: 1, in_flight: 1, network.latency: 2ms,
          faults: [{ fault: crash, target: db/3, at: 0s }, { fault: set, path: nodes.db.replication.members, value: [1, 2, 3, 4], at: 8s }] }
      set: { learners: false }
      raises: p99
    - given:
        <<: *joining
        faults:
          - { fault: cut, from: [db/1, db/4, db/5], to: [db/2, db/3], at: 5s }
          - { fault: set, path: nodes.db.replication.members, value: [1, 2, 3, 4, 5], at: 5.01s }
        learners: false
      set: { transition: direct }
      raises: two_majorities

a Paxos cluster:
  at: nodes.db.replication
  design:
    <<: *store
    nodes: { users: { kind: client }, db: { kind: store, fsync: exp(5ms), replication: { mode: paxos } } }
  cases:
    - { set: { backoff: 500ms }, lowers: messages }
    - { set: { proposers: 1 }, lowers: contested }
    - { given: { mode: multi-paxos, replicas: 5, commit_quorum: 3, election_quorum: 4 }, set: { commit_quorum: 5 }, raises: mean }
    - { given: { mode: multi-paxos, faults: [{ fault: crash, target: "leader:db", at: 3s }] }, set: { election_quorum: 3 }, lowers: availability }

a quorum store:
  at: nodes.db.replication
  design:
    <<: *store
    nodes:
      users: { kind: client }
      db: { kind: store, read: exp(5ms), write: exp(30ms), replication: { mode: quorum, replicas: 3, read: 2, write: 2, coordinators: 1 } }
  cases:
    - { set: { write: 3 }, raises: mean }
    - { set: { read: 3 }, raises: mean }
    - { set: { read_before_write: true }, raises: mean }
    - { set: { write_back: true }, raises: mean }
    - { set: { read_all_replicas: false }, lowers: messages }
    - { set: { timeout: 20ms }, lowers: availability }
    - { given: { nodes.db.concurrency: 1 }, set: { nodes.db.replication.nodes: 9 }, lowers: mean }
    - { given: { nodes.db.zones: [eu/a, us/a], nodes.users.zone: eu/a, replicas: 4, faults: [{ fault: crash, target: db/3, at: 0s }] }, set: { local: true }, lowers: availability }
    - { given: &behind { workload.users.mix.keys: 100, faults: [{ fault: crash, target: db/3, at: 2s, duration: 4s }] }, set: { anti_entropy: 500ms }, lowers: lacking }
    - { given: *behind, set: { read_repair: false }, raises: lacking }
    - { given: *behind, set: { coordinator_hints: true }, lowers: lacking }
    - { given: { <<: *behind, write: 3, coordinators: 0 }, set: { spares: 1 }, raises: availability }
    - { given: { <<: *behind, write: 3, coordinators: 0, spares: 1 }, set: { patience: 500ms }, raises: mean }
    - { given: { <<: *behind, write: 3, coordinators: 0, spares: 1 }, set: { handoff: 60s }, raises: lacking }
    - { given: { <<: *behind, write: 3, down_after: 500ms }, set: { fail_fast: true }, lowers: mean }
    - { given: &dead { read_all_replicas: false, faults: [{ fault: crash, target: db/1, at: 2s }] }, set: { down_after: 1s }, raises: availability }
    - { given: *dead, set: { speculate_after: 50ms }, raises: availability }
    - { given: &weak { read: 1, write: 1, workload.users.users: 2 }, set: { sessions: true }, lowers: stale_reads }
    - { given: *weak, set: { dependencies: true }, lowers: stale_reads }

every replica takes writes:
  at: nodes.db.replication
  design:
    <<: *store
    nodes: { users: { kind: client }, db: { kind: store, replication: { mode: multi-leader, replicas: 3, lag: 100ms } } }
  cases:
    - { given: { data: counter }, set: { conflicts: crdt }, lowers: updates_lost }
    - { given: { faults: [{ fault: cut, from: [db/3], to: [db/1, db/2], at: 2s, duration: 2s }], workload.users.mix.keys: 100 }, set: { exchange: 60s }, raises: stale_reads }
    - { given: { faults: [{ fault: clock, target: db/1, offset: 2s, at: 0s }] }, set: { hybrid_clock: true }, lowers: stale_reads }
    - { given: { faults: [{ fault: latency, from: [db/1], to: [db/3], add: 1s, at: 0s }], exchange: 60s }, set: { causal: true }, raises: stale_reads }

transactions contend for rows:
  at: nodes.db
  design:
    <<: *store
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { read: [{ transaction: ab, at: db }], write: [{ transaction: ba, at: db }] } }
      db:
        kind: database
        isolation: read-committed
        values: { a: 0, b: 0 }
        transactions:
          ab: [{ read: [a] }, { work: 10ms }, { write: { a: a + 1 } }, { work: 10ms }, { write: { b: b + 1 } }]
          ba: [{ read: [b] }, { work: 10ms }, { write: { b: b + 1 } }, { work: 10ms }, { write: { a: a + 1 } }]
    calls: {}
    workload: { users: { loop: open, to: app, rate: 15/s, mix: { reads: 50% } } }
  cases:
    - { set: { isolation: serializable }, lowers: anomalies }
    - { set: { deadlock_timeout: 200ms }, raises: mean }

the holder of a lock is slower than its lease:
  at: nodes.db
  design:
    <<: *store
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ locked: locks, do: [{ wait: exp(50ms) }, { transaction: add, at: db }] }] } }
      locks: { kind: locks, lease: 50ms }
      db: { kind: database, values: { n: 0 }, transactions: { add: [{ write: { n: n + 1 } }] } }
    calls: {}
    workload: { users: { loop: open, to: app, rate: 15/s, mix: { reads: 0%, keys: 1 } } }
  cases:
    - { set: { fencing: true }, lowers: lock_violations }

a router adds a shard:
  at: nodes.db
  design:
    <<: *store
    nodes:
      users: { kind: client }
      db: { kind: router, shards: [a, b], active: 1 }
      a: { kind: store }
      b: { kind: store }
    faults: [{ fault: set, path: nodes.db.active, value: 2, at: 2s }]
  cases:
    - { set: { pace: 500/s }, lowers: rebalancing }
