a plain write that nothing undoes:
  fix: { nodes.stock.handlers.undo: [{ call: db }] }
  design:
    <<: &saga
      <<: &short
        v: 1
        duration: 6s
        warm_up: 0s
        cool_down: 3s
        workload: { users: { loop: open, to: app, rate: 10/s, mix: { reads: 0%, keys: 4 } } }
      slos: [all-or-compensated]
    nodes: &shop
      users: &client { kind: client }
      app: &orchestrator
        kind: orchestrator
        steps: [{ call: stock, endpoint: take, compensate: stock, compensate_endpoint: undo }, { call: pay }]
      stock: { kind: service, handlers: { take: [{ call: db }], undo: [{ work: 1ms }] } }
      pay: { kind: service, handlers: { any: [{ fail: { "400": 40% } }] } }
      db: &store { kind: store }

a write through a service and a router that nothing undoes:
  fix: { nodes.stock.handlers.undo: [{ call: db }] }
  design:
    <<: *saga
    nodes:
      <<: *shop
      db: { kind: service, handlers: { any: [{ call: ring }] } }
      ring: { kind: router, shards: [a, b] }
      a: *store
      b: *store

a write before an unknown outcome:
  fix: { nodes.app.compensate_unknown: true }
  design:
    <<: *saga
    nodes:
      <<: *shop
      app: { <<: *orchestrator, compensate_unknown: false }
      stock: { kind: service, handlers: { take: [{ call: db }, { fail: { "500": 40% } }], undo: [{ call: db }] } }
      db: { kind: table }

a step that hides its failed write:
  fix: { faults: [] }
  design:
    <<: *saga
    nodes:
      <<: *shop
      stock: { kind: service, handlers: { take: [{ try: [{ call: db }], else: [{ work: 1ms }] }], undo: [{ call: db }] } }
    faults: [{ fault: crash, target: db, at: 1s, duration: 1s }]

an inner saga that nothing undoes:
  fix: { nodes.stock.handlers.undo: [{ transaction: give, at: rows }] }
  design:
    <<: *saga
    nodes:
      <<: *shop
      db: { kind: orchestrator, steps: [{ transaction: take, at: rows, compensate: give }] }
      rows: &counter
        kind: database
        values: { left: 1000 }
        transactions: { take: [{ write: { left: left - 1 } }], give: [{ write: { left: left + 1 } }] }

an inner transfer whose compensation joins the same commit:
  fix:
    nodes.stock.handlers.undo: [{ call: refund }]
    nodes.refund: { kind: orchestrator, protocol: two-phase, steps: [{ credit: a }, { debit: b }] }
  design:
    <<: *saga
    workload: { users: { loop: closed, to: app, users: 1, think_time: 100ms, mix: { reads: 0% } } }
    nodes:
      <<: *shop
      stock: { kind: service, handlers: { take: [{ call: db }], undo: [{ call: db }] } }
      db: &transfer { kind: orchestrator, protocol: two-phase, steps: [{ debit: a }, { credit: b }] }
      a: &account { kind: participant }
      b: *account

an abandoned compensation:
  fix: { nodes.app.max_compensation_attempts: 100 }
  design:
    <<: *short
    nodes:
      users: *client
      app: { <<: *transfer, protocol: saga, timeout: 100ms, longest: 200ms, attempts: 1, max_compensation_attempts: 1 }
      a: *account
      b: *account
    faults: [{ fault: crash, target: b, at: 1s, duration: 1s }]
    slos: [all-or-compensated, money-conserved, nothing-stuck]

a coordinator that never returns:
  fix: { faults.0.duration: 500ms }
  design:
    <<: *short
    nodes: { users: *client, app: *transfer, a: *account, b: { kind: participant, work: 300ms } }
    faults: [{ fault: crash, target: app, at: 1s }]
    slos: [nobody-in-doubt]

a participant whose store loses a commit:
  fix: { faults: [] }
  design:
    <<: *short
    nodes:
      users: *client
      app: *transfer
      a: *account
      b: { kind: participant, store: log }
      log: &lagging { kind: store, replication: { mode: leader-follower, acknowledge: async, lag: 1s, heartbeat: 100ms, timeout: 300ms } }
    faults:
      - { fault: crash, target: "leader:log", at: 2s }
      - { fault: crash, target: b, at: 2s, duration: 1s }
    slos: [atomic, money-conserved]

a lost update:
  fix: { nodes.db.isolation: serializable }
  design:
    <<: *short
    nodes:
      users: *client
      app: { kind: service, handlers: { any: [{ transaction: sell, at: db }] } }
      db:
        kind: database
        isolation: read-committed
        values: { left: 1000, sold: 0 }
        transactions: { sell: [{ read: [left] }, { work: 50ms }, { write: { left: left - 1 } }, { write: { sold: sold + 1 } }] }
        invariants: [left + sold == 1000]
        final_invariants: [left + sold == 1000]
    slos: [serializable, rules-hold, adds-up]

write skew across two databases:
  fix: { nodes.a.isolation: serializable, nodes.b.isolation: serializable }
  design:
    <<: *short
    nodes:
      users: *client
      app: { kind: balancer, to: { left: 1, right: 1 } }
      left: { kind: orchestrator, protocol: two-phase, timeout: 100ms, attempts: 1, steps: [{ transaction: look, at: a }, { transaction: take, at: b }] }
      right: { kind: orchestrator, protocol: two-phase, timeout: 100ms, attempts: 1, steps: [{ transaction: take, at: a }, { transaction: look, at: b }] }
      a: &snapshots
        <<: *counter
        isolation: snapshot
        transactions: { look: [{ read: [left] }], take: [{ work: 50ms }, { write: { left: left - 1 } }] }
      b: *snapshots
    slos: [serializable]

a row without an outbox:
  fix: { nodes.db.outbox: { publish: saved, to: bus }, nodes.app.handlers.any: [{ call: db }] }
  design: &dual-write
    <<: *short
    nodes: &publisher
      users: *client
      app: { kind: service, handlers: { any: [{ call: db }, &publish { publish: saved, to: bus }] } }
      db: { kind: database }
      bus: { kind: broker, topics: { saved: { to: [sink], redelivery_delay: 100ms } } }
      sink: { kind: service, handlers: { any: [{ work: 1ms }] } }
    faults: [{ fault: crash, target: bus, at: 1s, duration: 1s }]
    slos: [rows-and-events]

a transaction behind a service, beside an audit event:
  fix: { faults: [] }
  design:
    <<: *dual-write
    nodes:
      <<: *publisher
      app: { kind: service, handlers: { any: [{ publish: seen, to: audit }, { call: data, endpoint: save }, *publish] } }
      data: { kind: service, handlers: { save: [{ transaction: take, at: db }] } }
      db: *counter
      audit: { kind: broker, topics: { seen: { to: [sink] } } }

a row behind a write-through cache:
  fix: { faults: [] }
  design:
    <<: *dual-write
    nodes: { <<: *publisher, db: { kind: cache, store: rows, write: through }, rows: *store }

a row whose caller has given up:
  fix: { faults: [] }
  design:
    <<: *dual-write
    calls: { app->db: { timeout: 100ms } }
    faults: [{ fault: pause, target: db, at: 1s, duration: 1s }]

an event whose row a failover loses:
  fix: { faults: [] }
  design:
    <<: *dual-write
    nodes: { <<: *publisher, db: *lagging }
    faults: [{ fault: crash, target: "leader:db", at: 2s }]

a phantom event that its subscriber stores:
  fix: { faults: [] }
  design:
    <<: *dual-write
    nodes:
      <<: *publisher
      app: { kind: service, handlers: { any: [*publish, { call: db }] } }
      sink: { kind: service, handlers: { any: [{ call: copy }] } }
      copy: { kind: table }
    faults: [{ fault: crash, target: db, at: 1s, duration: 1s }]

an acknowledgement before the work:
  fix: { nodes.bus.topics.saved.acknowledge: after }
  design:
    <<: *short
    nodes:
      <<: *publisher
      bus: { kind: broker, topics: { saved: { to: [sink], acknowledge: before, redelivery_delay: 50ms } } }
      sink: { kind: service, handlers: { any: [{ fail: { "503": 30% } }] } }
    slos: [no-event-lost, exactly-once]

a queue with a short visibility timeout:
  fix: { nodes.bus.topics.saved.delivery: log, calls: {} }
  design:
    <<: *short
    nodes:
      <<: *publisher
      bus: { kind: broker, topics: { saved: { to: [sink], delivery: queue, partitions: 8 } } }
      sink: { kind: service, handlers: { any: [{ work: exp(200ms) }] } }
    calls: &impatient { bus->sink: { timeout: 300ms } }
    slos: [no-event-twice, exactly-once, events-in-order]

a single ledger that charges twice:
  fix: { nodes.sink.rule: deduplicate }
  design:
    <<: *short
    nodes: { <<: *publisher, sink: &ledger { kind: ledger, reserve_on: saved } }
    calls: *impatient
    faults: [{ fault: pause, target: sink, at: 1s, duration: 1s }]
    slos: [money-conserved]

a rejection that releases nothing:
  fix: { nodes.funds.refuse: 0% }
  design:
    <<: *short
    nodes:
      <<: *publisher
      bus: { kind: broker, topics: { saved: { to: [sink, funds] } } }
      sink: *ledger
      funds: { <<: *ledger, refuse: 40% }
    slos: [orders-whole, money-conserved]

a handler that applies events twice:
  fix: { nodes.app.bug: 0% }
  design:
    <<: *short
    nodes: { users: *client, app: { kind: event-store, bug: 30% } }
    slos: [replay-equals-state]

one projection replica that is cut off:
  fix: { faults.0.duration: 1s }
  design:
    <<: *short
    nodes: { users: *client, app: { kind: event-store }, view: { kind: projection, follows: app, replicas: 2 } }
    faults: [{ fault: cut, from: [view/2], at: 1s }]
    slos: [projections-whole]

a shard that loses half of a transaction:
  fix: { faults: [] }
  design:
    <<: *short
    requests: { swap: { operation: write } }
    workload: { users: { loop: open, to: app, rate: 10/s, mix: { requests: [swap], keys: 2 } } }
    nodes:
      users: *client
      app: { kind: router, shards: [a, b], by: modulo, keys: 2, cross_shard_transactions: [swap] }
      a: *store
      b: { kind: store, fsync: 1s, replication: { mode: single, durability: memory } }
    faults: [{ fault: crash, scope: host, target: b, at: 2500ms, duration: 100ms }]
    calls: { app->b: { timeout: 200ms } }
    slos: [both-or-neither]

routers that disagree on a shard:
  fix: { nodes.stale.shards: [a, b] }
  design:
    <<: *short
    nodes:
      users: *client
      app: { kind: balancer, to: { fresh: 1, stale: 1 } }
      fresh: { kind: router, by: modulo, shards: [a, b] }
      stale: { kind: router, by: modulo, shards: [a, c] }
      a: *store
      b: *store
      c: *store
    slos: [one-shard-a-key]

all shards abroad:
  fix: { nodes.users.zones: [us/b] }
  design:
    <<: *short
    nodes: &abroad
      users: { kind: client, zones: [eu/a] }
      app: { kind: router, zones: [eu/a], shards: [a] }
      a: { kind: store, zones: [us/a] }
    slos: [data-at-home]

one replica abroad:
  fix: { nodes.a.zones: [eu/a, eu/b, eu/c] }
  design:
    <<: *short
    nodes: { <<: *abroad, a: { kind: store, zones: [eu/a, eu/b, us/a], replication: { mode: quorum } } }
    slos: [data-at-home]
