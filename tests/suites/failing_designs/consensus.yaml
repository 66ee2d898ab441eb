a majority that forgets its log:
  fix: { faults.1.wipe_disk: false }
  design:
    <<: &short
      v: 1
      duration: 6s
      warm_up: 0s
      cool_down: 1s
      calls: { users->db: { timeout: 300ms } }
      workload: { users: { loop: open, to: db, rate: 10/s, mix: { reads: 0%, keys: 2 } } }
    nodes:
      users: &client { kind: client }
      db: { kind: store, replication: { mode: raft, first_leader: 1, election_timeout: 300ms, election_spread: 300ms, heartbeat: 100ms } }
    faults:
      - { fault: cut, from: [db/3], to: [db/1], at: 1500ms }
      - { fault: crash, target: db/2, wipe_disk: true, at: 3s, duration: 100ms }
      - { fault: cut, from: [db/3], to: [db/2], at: 1500ms, duration: 1500ms }
      - { fault: crash, target: db/1, at: 3s }
    slos: [leader-completeness, state-machine-safety]

two members that join at once:
  fix: { nodes.db.replication.transition: joint }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: store, replication: { mode: raft, replicas: 5, members: ["1", "2", "3"], transition: direct, learners: true } }
    faults:
      - { fault: set, at: 3s, path: nodes.db.replication.members, value: ["1", "2", "3", "4", "5"] }
      - { fault: cut, at: 3s, duration: 2s, from: ["leader:db", db/4, db/5] }
    slos: [one-majority]

a paused leader:
  fix: { nodes.db.detector.timeout: 4s }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: cluster, replicas: 3, interval: 300ms, grace: 0s, detector: { by: timeout, timeout: 1s } }
    faults: [{ fault: pause, target: db/1, at: 2s, duration: 2s }]
    slos: [one-leader]

an expired lease:
  fix: { nodes.rows.fencing: true }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: service, handlers: { any: [{ locked: locks, do: [{ work: exp(100ms) }, &add { transaction: add, at: rows }] }] } }
      locks: &locks { kind: locks, lease: 50ms }
      rows: &rows { kind: database, rows: 2, values: { n: 0 }, fencing: false, transactions: { add: [{ write: { n: n + 1 } }] } }
    slos: [mutual-exclusion]

an unfenced write through a service:
  fix: { nodes.files.handlers.any: [{ read: blobs }] }
  design:
    <<: *short
    nodes:
      users: *client
      db: { kind: service, handlers: { any: [{ locked: locks, do: [{ work: exp(100ms) }, { call: files }, *add] }] } }
      files: { kind: service, handlers: { any: [{ call: blobs }] } }
      blobs: { kind: store }
      locks: *locks
      rows: { <<: *rows, fencing: true }
    slos: [mutual-exclusion]
