threads that wait for a paused dependency:
  fix: { calls: { app->db: { bulkhead: { permits: 2 } } } }
  design:
    <<: &short
      v: 1
      duration: 16s
      warm_up: 0s
      cool_down: 1s
      workload: { users: { loop: open, to: app, rate: 20/s } }
    nodes: &chain
      users: &client { kind: client }
      app: { kind: service, replicas: 2, threads: 3, handlers: { any: [{ call: db }] } }
      db: &worker { kind: service, replicas: 3, handlers: { any: [{ work: 20ms }] } }
    faults: [{ fault: pause, target: db, at: 2s, duration: 1500ms }]
    slos: [contained]

one replica that waits behind a slow link:
  fix: { calls: { app->db: { timeout: 50ms } } }
  design:
    <<: *short
    duration: 5s
    nodes: *chain
    faults: [{ fault: latency, from: [app/1], to: [db], add: 1s, at: 2s, duration: 1s }]
    slos: [contained]

a dependency that stays down:
  fix: { faults.0.duration: 1s }
  design:
    <<: *short
    duration: 8s
    nodes: *chain
    faults: [{ fault: crash, target: db, at: 2s }]
    slos: [recovers]

users who hang on a lost host:
  fix: { calls: { users->app: { timeout: 500ms } } }
  design:
    <<: *short
    duration: 8s
    nodes: { users: *client, app: *worker }
    workload: &closed { users: { loop: closed, to: app, users: 8, think_time: exp(200ms) } }
    faults: [{ fault: crash, scope: host, target: app/1, at: 2s, duration: 400ms }]
    slos: [recovers]

# A user's cycle grows from 220 ms to 600 ms, or with the fix to 222 ms.
users who get a third of their responses:
  fix: { faults.0.factor: 1.1 }
  design:
    <<: *short
    nodes: { users: *client, app: *worker }
    workload: *closed
    faults: [{ fault: slow, target: app, factor: 20, at: 2s }]
    slos: [recovers]

a boot that outlasts its probe:
  fix: { nodes.app.startup.failures: 20 }
  design:
    <<: *short
    duration: 30s
    nodes: { users: *client, app: { kind: service, startup: { boot_time: 3s, period: 500ms, failures: 2 } } }
    workload: { users: { loop: open, to: app, rate: 1/s } }
    faults: [{ fault: restart, target: app/1, at: 2s }]
    slos: [no-crash-loop]

a forged request that gets a degraded response:
  fix: { nodes.app.authenticate: {} }
  design:
    <<: *short
    duration: 4s
    requests: { forged: { operation: write, forged: true } }
    nodes: { <<: *chain, db: { kind: service, authenticate: {} } }
    calls: { app->db: { fallback: static } }
    workload: { users: { loop: open, to: app, rate: 10/s, mix: { requests: [forged] } } }
    faults: [{ fault: crash, target: db, at: 2s }]
    slos: [no-forgery]

an open service that is down beside a guarded one:
  inconclusive: true
  design:
    <<: *short
    duration: 4s
    requests: { forged: { operation: write, forged: true } }
    nodes: { users: *client, others: *client, app: { kind: service, authenticate: {} }, admin: *worker }
    workload:
      users: &forgers { loop: open, to: app, rate: 10/s, mix: { requests: [forged] } }
      others: { <<: *forgers, to: admin }
    faults: [{ fault: crash, target: admin, at: 0s }]
    slos: [no-forgery]

a crash that keeps a killed replica from its second kill:
  inconclusive: true
  design:
    <<: *short
    duration: 3s
    nodes: { users: *client, app: { kind: service, out_of_memory: { requests: 5 }, handlers: { any: [{ work: 1ms }] } } }
    workload: { users: { loop: open, to: app, rate: 10/s, arrivals: constant } }
    faults: [{ fault: slow, target: app, factor: 1000, at: 1s }, { fault: crash, target: app, at: 1800ms }]
    slos: [no-crash-loop]
