workers take jobs from a queue:
  at: nodes.bus.topics.jobs
  design: &queue
    duration: 20s
    warm_up: 0s
    cool_down: 5s
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ publish: jobs, to: bus }] } }
      bus: { kind: broker, topics: { jobs: { to: [worker], delivery: queue, max_deliveries: 5 } } }
      worker: { kind: service, replicas: 4, threads: 1, handlers: { any: [{ work: exp(100ms) }] } }
    workload: { users: { loop: open, to: app, rate: 25/s, mix: { keys: 10 } } }
  cases:
    - { set: { prefetch: 20 }, raises: event_mean }
    - { set: { parallel: 2 }, raises: event_mean }
    - { set: { delivery: log }, raises: event_mean }
    - { set: { visibility_timeout: 200ms }, raises: events_twice }
    - { given: &failing { faults: [{ fault: errors, target: worker, ratio: 20%, at: 0s }] }, set: { deliveries: 1 }, raises: dead_letters }
    - { given: *failing, set: { pause: 10ms }, lowers: event_mean }
    - { given: &crash { faults: [{ fault: crash, target: worker, at: 2s, duration: 5s }] }, set: { acknowledge: before }, raises: events_lost }
    - { given: *crash, set: { retention: 1s }, raises: events_lost }
    - { given: { faults: [{ fault: crash, target: bus, at: 5s, duration: 1s }], nodes.worker.replicas: 1 }, set: { nodes.bus.keeps: memory }, raises: events_lost }
    - { given: { calls.app->bus: { timeout: 20ms, retry: { attempts: 3 } }, nodes.bus.fsync: exp(10ms) }, set: { nodes.bus.idempotent: true }, lowers: published_twice }
    - { given: { nodes.worker.replicas: 1, nodes.worker.autoscale: { period: 1s, lag: 100 } }, set: { nodes.worker.autoscale.lag: 2 }, lowers: event_mean }

a member of a consumer group restarts:
  at: nodes.bus.topics.jobs.group
  design:
    <<: *queue
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ publish: jobs, to: bus }] } }
      bus: { kind: broker, topics: { jobs: { to: [worker], partitions: 8, consumer_group: { session: 5s } } } }
      worker: { kind: service, replicas: 4, registers: { at: bus, every: 1s }, handlers: { any: [{ work: exp(20ms) }] } }
    faults: [{ fault: crash, target: worker/1, at: 4s, duration: 1s }]
  cases:
    - { set: { session: 9s }, raises: event_mean }
    - { set: { static_membership: true }, lowers: event_mean }
    - { set: { rebalance: cooperative }, lowers: event_mean }
    - { given: { faults: [] }, set: { max_poll_interval: 50ms }, raises: rebalances }
    - { given: { faults: [] }, set: { sends: when asked }, raises: event_mean }

a replicated broker loses a replica:
  at: nodes.bus.replicated
  design:
    <<: *queue
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 500, handlers: { any: [{ publish: jobs, to: bus }] } }
      bus: { kind: broker, replicated: { timeout: 2s }, topics: { jobs: { to: [worker], partitions: 8 } } }
      worker: { kind: service }
    calls: { app->bus: { timeout: 300ms } }
    faults: [{ fault: crash, target: bus/1, at: 4s }]
  cases:
    - { set: { timeout: 6s }, lowers: availability }
    - { given: { faults: [] }, set: { heartbeat: 50ms }, raises: messages }
    - { set: { replicas: 2 }, lowers: availability }
    - { set: { minimum: 3 }, lowers: availability }
    - { given: { faults.0.target: bus/2 }, set: { acknowledge: leader }, raises: availability }
    - { given: { faults: [{ fault: cut, from: [bus/1], to: [bus/2], at: 2s }] }, set: { lag: 1s }, raises: availability }
    - { given: { replicas: 2, minimum: 1, faults: [{ fault: crash, target: bus/2, at: 1s, duration: 5s }, { fault: crash, target: bus/1, at: 5s }] }, set: { unclean: true }, raises: availability }

an outbox publishes each write:
  at: nodes.db.outbox
  design:
    <<: *queue
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ call: db }] } }
      db: { kind: database, outbox: { publish: jobs, to: bus } }
      bus: { kind: broker, topics: { jobs: { to: [worker] } } }
      worker: { kind: service }
  cases:
    - { set: { poll: 1s }, raises: outbox_p99 }
    - { set: { relays: 3 }, raises: events_repeated }

a ledger reserves stock:
  at: nodes.stock
  design:
    <<: *queue
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ publish: jobs, to: bus }] } }
      bus: { kind: broker, topics: { jobs: { to: [stock] }, reserved: { to: [mail] } } }
      stock: { kind: ledger, reserve_on: jobs, publishes: { to: bus, taken: reserved } }
      mail: { kind: service }
  cases:
    - { set: { tells.poll: 1s }, raises: chain_p99 }
    - given:
        nodes.bus.topics: { jobs: { to: [stock, pay] }, reserved: { to: [mail] }, declined: { to: [stock] } }
        nodes.pay: { kind: ledger, reserve_on: jobs, refuse: 50%, publishes: { to: bus, refused: declined } }
        returns: [declined]
        work: exp(50ms)
      set: { rule: state }
      lowers: phantoms

a projection follows an event store:
  at: nodes.view
  design:
    duration: 12s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { read: [{ call: view }], write: [{ call: log }] } }
      log: { kind: event-store, replay: 5ms }
      view: { kind: projection, follows: log }
    workload: { users: { loop: open, to: app, rate: 60/s, mix: { reads: 30%, keys: 10 } } }
  cases:
    - { set: { poll: 1s }, raises: projection_lag }
    - { given: { network.latency: 20ms }, set: { batch: 1 }, raises: projection_lag }
    - { given: { faults: [{ fault: crash, scope: host, target: log, at: 2s, duration: 100ms }], nodes.log.replay: 0s }, set: { timeout: 5s }, raises: projection_lag }
    - { given: { keeps: memory, apply: 10ms, faults: [{ fault: crash, target: view, at: 6s, duration: 100ms }] }, set: { checkpoint: 5s }, lowers: rebuilt }
    - { given: &restart { faults: [{ fault: crash, target: log, at: 6s, duration: 100ms }] }, set: { nodes.log.snapshots: 20 }, lowers: replay_time }
    - { given: { nodes.log.snapshots: 20, nodes.log.bug: 20%, faults: [{ fault: set, path: nodes.log.bug, value: 0%, at: 4s }, { fault: crash, target: log, at: 6s, duration: 100ms }] }, set: { nodes.log.trusts: any }, raises: wrong_states }

a step of a saga hangs:
  at: nodes.saga
  design:
    duration: 20s
    warm_up: 0s
    cool_down: 8s
    nodes:
      users: { kind: client }
      saga: { kind: orchestrator, timeout: 200ms, attempts: 3, steps: [{ debit: a }, { credit: b }] }
      a: { kind: participant }
      b: { kind: participant }
    workload: { users: { loop: open, to: saga, rate: 10/s } }
    faults: [{ fault: crash, scope: host, target: b, at: 2s, duration: 4s }]
  cases:
    - { set: { attempts: 8 }, lowers: sagas_compensated }
    - { set: { timeout: 1s }, lowers: sagas_compensated }
    - { set: { longest: 200ms }, raises: sagas_compensated }
    - { set: { limit: 300ms }, raises: sagas_compensated }
    - { set: { compensations: 1 }, raises: torn_sagas }
    - { given: { faults.0: { fault: pause, target: b, at: 2s, duration: 4s } }, set: { compensate_unknown: false }, raises: torn_sagas }
    - { given: { faults: [], at_once: true, timeout: 2s, nodes.a.refuse: 50%, nodes.b.work: 500ms }, set: { wait_for_running_steps: true }, raises: mean }
    - { given: { faults.0.target: saga/1, calls.users->saga: { timeout: 1s, retry: { attempts: 3 } } }, set: { copies: 3 }, raises: availability }
