# A ticket shop whose payment provider can hold all threads.
v: 1
title: Tickets
duration: 12s
requests: { browse: { weight: 3 }, buy: { weight: 1, operation: write } }
nodes:
  users: { kind: client }
  api:
    kind: service
    label: Orders
    replicas: 2
    threads: 8
    handlers: { browse: [{ work: exp(5ms) }, { call: db }], buy: [{ call: psp }, { call: db }] }
  db: { kind: store, label: Ledger, replication: { mode: leader-follower, replicas: 2 } }
  psp: { kind: service, label: Payments, external: true }
calls:
  users->api: { timeout: 2s }
  api->db: { timeout: 300ms }
workload:
  users: { loop: open, to: api, rate: 40/s }
slos: [availability >= 99%]
