a callee fails a third of its requests:
  at: calls.app->api
  design: &service
    duration: 10s
    warm_up: 0s
    cool_down: 2s
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 500, handlers: { any: [{ call: api }] } }
      api: { kind: service, threads: 500, handlers: { any: [{ wait: exp(20ms) }] } }
    workload: { users: { loop: open, to: app, rate: 50/s } }
    faults: [{ fault: errors, target: api, ratio: 33%, at: 0s }]
  cases:
    - { set: { fallback: static }, raises: availability }
    - { set: { retry.attempts: 3 }, raises: availability }
    - { given: &retries { retry: { attempts: 4 } }, set: { retry.on: [timeout] }, lowers: availability }
    - { given: *retries, set: { retry.backoff: exponential }, raises: mean }
    - { given: *retries, set: { retry.idempotent_only: true }, lowers: availability }
    - { given: &backoff { retry: { attempts: 4, backoff: exponential } }, set: { retry.base: 10ms }, lowers: mean }
    - { given: *backoff, set: { retry.cap: 100ms }, lowers: mean }
    - { given: *backoff, set: { retry.factor: 3 }, raises: mean }
    - { given: *backoff, set: { retry.jitter: full }, lowers: mean }
    - { given: *backoff, set: { retry.backoff_on: [timeout] }, lowers: mean }
    - { given: { deadline: 500ms, retry: { attempts: 2, backoff: exponential, base: 1s } }, set: { retry.wait_for_deadline: true }, raises: mean }
    - { given: &budget { retry: { attempts: 4, budget: { ratio: 5%, minimum: 0 } } }, set: { retry.budget.ratio: 50% }, raises: availability }
    - { given: *budget, set: { retry.budget.minimum: 20 }, raises: availability }
    - { given: { <<: *budget, faults.0.at: 6s }, set: { retry.budget.window: 200ms }, lowers: availability }
    - { given: &active { retry: { attempts: 4, active: { share: 0%, minimum: 0 } } }, set: { retry.active.minimum: 5 }, raises: availability }
    - { given: *active, set: { retry.active.share: 100% }, raises: availability }
    - { given: &tokens { retry: { attempts: 4, tokens: {} } }, set: { retry.tokens.most: 500 }, raises: availability }
    - { given: *tokens, set: { retry.tokens.ratio: 2 }, raises: availability }
    - { given: &breaker { breaker: { failures: 2, open: 300ms } }, set: { breaker.enabled: false }, raises: availability }
    - { given: *breaker, set: { breaker.failures: 10 }, raises: availability }
    - { given: *breaker, set: { breaker.open: 3s }, lowers: availability }
    - { given: *breaker, set: { breaker.successes: 8 }, lowers: availability }
    - { given: { breaker: { failures: 2, open: 300ms, successes: 3 } }, set: { breaker.failed_probes: 10 }, raises: availability }
    - { given: { breaker: { failures: 2, open: 300ms, successes: 3 } }, set: { breaker.growth: 10 }, lowers: availability }
    - { given: { breaker: { failures: 2, open: 300ms, successes: 3, growth: 10 } }, set: { breaker.longest: 300ms }, raises: availability }
    - { given: { <<: [*breaker, *retries] }, set: { breaker.counts: calls }, raises: availability }
    - { given: &rate { breaker: { rate: { failures: 20% } } }, set: { breaker.rate.failures: 80% }, raises: availability }
    - { given: *rate, set: { breaker.rate.minimum: 200 }, raises: availability }
    - { given: { <<: *rate, faults.0.at: 6s }, set: { breaker.rate.window: 1s }, lowers: availability }
    - { given: { <<: *rate, faults.0.at: 6s }, set: { breaker.rate.calls: 20 }, lowers: availability }
    - { given: &throttle { limit: { by: throttle, multiplier: 1 } }, set: { limit.multiplier: 3 }, raises: availability }

a callee is slow for a while:
  at: calls.app->api
  design: { <<: *service, faults: [{ fault: latency, from: [api], add: 250ms, at: 2s, duration: 3s }] }
  cases:
    - { set: { timeout: 200ms }, lowers: p99 }
    - { given: { timeout: 200ms, retry: { attempts: 4 } }, set: { deadline: 250ms }, lowers: p99 }
    - { given: { breaker: {} }, set: { breaker.slow: 200ms }, lowers: availability }
    - { given: { breaker: { slow: 200ms, rate: { slow: 100% } } }, set: { breaker.rate.slow: 10% }, lowers: availability }
    - { given: { timeout: 200ms, faults.0.duration: 1s, nodes.api.handlers.any: [{ wait: 150ms }], breaker: { open: 1s, successes: 20 } }, set: { breaker.probes: 20 }, raises: availability }
    - { given: { bulkhead: { permits: 10 } }, set: { bulkhead.permits: 40 }, raises: availability }
    - { given: { bulkhead: { permits: 10 } }, set: { bulkhead.queue: 100 }, raises: availability }
    - { given: { bulkhead: { permits: 10, queue: 100 } }, set: { bulkhead.wait: 10ms }, lowers: availability }
    - { given: { bulkhead: { permits: 100 } }, set: { bulkhead.instance_permits: [5] }, lowers: availability }
    - { given: { timeout: 100ms, bulkhead: { permits: 10 }, retry: { attempts: 3, backoff: exponential, base: 1s, on: [timeout] } }, set: { bulkhead.counts: calls }, lowers: availability }
    - { given: &aimd { limit: { by: aimd, initial: 5, max: 50, slow: 200ms } }, set: { limit.slow: 2s }, raises: availability }
    - { given: *aimd, set: { limit.min: 5 }, raises: availability }
    - { given: { limit: { by: aimd, initial: 5 } }, set: { limit.max: 5 }, lowers: availability }
    - { given: { limit: { by: aimd, initial: 1 } }, set: { limit.initial: 50 }, raises: availability }

a callee has a long tail:
  at: calls.app->api
  design:
    <<: *service
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 500, handlers: { any: [{ call: api }] } }
      api: { kind: service, replicas: 3, handlers: { any: [{ work: "mix(96%: exp(5ms), 4%: 400ms)" }] } }
    faults: []
  cases:
    - { given: { hedge: { after: 300ms } }, set: { hedge.after: 30ms }, lowers: mean }
    - { given: { hedge: {} }, set: { hedge.budget: 0% }, raises: mean }
    - { given: { hedge: { after: 300ms, budget: 50% } }, set: { hedge.quantile: 90% }, lowers: mean }
    - { given: { hedge: { after: 1ms, budget: 100% } }, set: { hedge.tied: true }, lowers: wasted }
    - { given: { nodes.api.concurrency: 1 }, set: { balance: least-outstanding }, lowers: mean }

a callee is overloaded:
  at: calls.app->api
  design: &overloaded
    <<: *service
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 500, handlers: { any: [{ call: api }] } }
      api: { kind: service, threads: 1, handlers: { any: [{ work: 25ms }] } }
    calls: { app->api: { timeout: 300ms } }
    faults: []
  cases:
    - { set: { cancel: true }, lowers: wasted }
    - { set: { propagate: true }, lowers: wasted }
    - { given: &bucket { limit: { by: token-bucket, rate: 20/s, burst: 1 } }, set: { limit.rate: 35/s }, raises: goodput }
    - { given: *bucket, set: { limit.burst: 10 }, raises: goodput }
    - { given: *bucket, set: { limit.wait: 200ms }, raises: goodput }
    - { given: { limit: { by: token-bucket, rate: 5/s, burst: 1 }, workload.users.users: 4 }, set: { limit.per_user: true }, raises: goodput }
    - { given: { limit: { by: token-bucket, rate: 20/s } }, set: { limit.by: leaky-bucket }, raises: mean }
    - { given: { limit: { by: leaky-bucket, rate: 20/s } }, set: { limit.queue: 2 }, lowers: mean }
    - { given: &window { limit: { by: fixed-window, limit: 5 } }, set: { limit.limit: 10 }, raises: goodput }
    - { given: *window, set: { limit.window: 2s }, lowers: goodput }
    - { given: { limit: { by: token-bucket, rate: 1000/s }, nodes.api: { kind: limiter, limit: { by: fixed-window, limit: 40 } }, retry: { attempts: 2 } }, set: { retry.retry_after: false }, lowers: mean }

one of three replicas is down for a while:
  at: calls.app->api
  design: &replicated
    duration: 12s
    warm_up: 0s
    cool_down: 1s
    nodes:
      users: { kind: client }
      app: { kind: balancer, to: api }
      api: { kind: service, replicas: 3, handlers: { any: [{ wait: exp(20ms) }] } }
    workload: { users: { loop: open, to: app, rate: 60/s } }
    faults: [{ fault: crash, target: api/3, at: 2s, duration: 5s }]
  cases:
    - { set: { backups: 1 }, raises: availability }
    - { given: { balance: weighted, weights: [1, 1, 1] }, set: { weights: [5, 5, 1] }, raises: availability }
    - { given: { retry: { attempts: 2 } }, set: { retry.host: same }, lowers: availability }
    - { given: { retry: { attempts: 2 } }, set: { retry.redispatch: 2 }, lowers: availability }
    - { given: { balance: random, retry: { attempts: 2, reselect: 1 } }, set: { retry.reselect: 10 }, raises: availability }
    - { given: { retry: { attempts: 2 }, nodes.api.handlers.any: [{ wait: 700ms }] }, set: { retry.after_reset: false }, lowers: availability }
    - { given: &checked { health_check: { interval: 500ms } }, set: { health_check.interval: 100ms }, raises: availability }
    - { given: *checked, set: { health_check.fall: 8 }, lowers: availability }
    - { given: *checked, set: { health_check.panic: 90% }, lowers: availability }
    - { given: { <<: *checked, nodes.api.concurrency: 1, nodes.api.handlers.any: [{ work: 30ms }] }, set: { health_check.rise: 20 }, raises: mean }
    - { given: { <<: *checked, faults.0.fault: pause, timeout: 200ms }, set: { health_check.check: http }, raises: availability }
    - { given: { <<: *checked, faults.0.scope: host, timeout: 200ms }, set: { health_check.check_timeout: 50ms }, raises: availability }
    - { given: { faults.0.fault: pause, health_check: { interval: 200ms, check: http } }, set: { health_check.shutdown_sessions: true }, lowers: p99 }
    - { given: &ejecting { eject: { lasts: 300ms } }, set: { eject.lasts: 5s }, raises: availability }
    - { given: *ejecting, set: { eject.failures: 20 }, lowers: availability }
    - { given: *ejecting, set: { eject.always_one: false }, lowers: availability }
    - { given: *ejecting, set: { eject.half_open: true }, raises: availability }
    - { given: *ejecting, set: { eject.interval: 5s }, raises: availability }
    - { given: *ejecting, set: { eject.longest: 300ms }, lowers: availability }
    - { given: *ejecting, set: { eject.on: [timeout] }, lowers: availability }
    - { given: *ejecting, set: { eject.panic: 90% }, lowers: availability }
    - { given: { eject: { always_one: false } }, set: { eject.most: 50% }, raises: availability }
    - { given: { eject: {}, faults.0: &errors { fault: errors, target: api/3, ratio: 30%, at: 0s } }, set: { eject.window: 10s }, raises: availability }
    - { given: { eject: { failures: 1 }, faults.0: *errors }, set: { eject.retried_only: true }, lowers: availability }
    - { given: { balance: consistent-hash, workload.users.mix.keys: 1, nodes.api.concurrency: 1, faults: [] }, set: { balance_factor: 1.25 }, lowers: mean }
    - { given: { bulkhead: { permits: 100, queue: 100, instance_permits: [2, 2, 2] }, faults.0.fault: pause }, set: { bulkhead.sticky: true }, raises: mean }

callers reconnect to a replica that was down:
  at: calls.app->api
  design:
    <<: *replicated
    duration: 20s
    nodes:
      users: { kind: client }
      app: { kind: service, replicas: 4, handlers: { any: [{ call: api }] } }
      api: { kind: service }
    calls: { app->api: { timeout: 200ms, reconnect: { base: 500ms, factor: 3, jitter: 0% } } }
    faults: [{ fault: crash, target: api, at: 1s, duration: 3s }]
  cases:
    - { set: { reconnect.base: 10s }, lowers: availability }
    - { set: { reconnect.cap: 500ms }, raises: availability }
    - { set: { reconnect.factor: 1 }, raises: availability }
    - { given: { faults.0.duration: 2.2s, nodes.app.replicas: 30 }, set: { reconnect.jitter: 80% }, raises: availability }
    - { given: { faults: [{ fault: crash, target: api, at: 1s, duration: 1s }, { fault: cut, from: [api], at: 1.2s, duration: 9s }], reconnect.factor: 1 }, set: { reconnect.timeout: 200ms }, raises: availability }

a service has a connection pool:
  at: calls.app->db
  design:
    duration: 10s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 500, handlers: { any: [{ call: db }, { wait: 50ms }] } }
      db: { kind: store, read: exp(20ms), write: exp(20ms) }
    calls: { app->db: { connections: { size: 20 } } }
    network: { latency: 10ms }
    workload: { users: { loop: open, to: app, rate: 40/s } }
  cases:
    - { set: { connections.size: 2 }, raises: mean }
    - { set: { connections.reuse: false }, raises: mean }
    - { set: { connections.idle: 10ms }, raises: mean }
    - { set: { connections.lifetime: 100ms }, raises: mean }
    - { given: { connections.idle: 10ms }, set: { connections.least: 20 }, lowers: mean }
    - { given: { connections.reuse: false }, set: { connections.tls: tls-1.2 }, raises: mean }
    - { given: { connections.reuse: false }, set: { connections.connect_timeout: 5ms }, lowers: availability }
    - { given: { connections.size: 2 }, set: { connections.streams: 10 }, lowers: mean }
    - { given: { connections.size: 2 }, set: { connections.wait: 10ms }, lowers: availability }
    - { given: { connections.size: 4 }, set: { connections.hold: true }, raises: mean }
    - { given: { connections.size: 2, nodes.db: { kind: service, replicas: 3, handlers: { any: [{ wait: exp(20ms) }] } } }, set: { connections.per_instance: true }, lowers: mean }
    - { given: { nodes.db.connections.most: 2 }, set: { connections.pause: 10ms }, raises: connections_refused }
    - { given: { nodes.db.connections.most: 2 }, set: { nodes.db.connections.most: 50 }, lowers: connections_refused }
    - { given: { nodes.db.connections.most: 50, nodes.app.startup: {}, faults: [{ fault: restart, target: app, at: 2s }] }, set: { connections.initial: 20 }, raises: connections_most }

a replica moves to another address:
  at: calls.app->api
  design:
    duration: 15s
    nodes:
      users: { kind: client }
      app: { kind: service, handlers: { any: [{ call: api }] } }
      api: { kind: service, replicas: 2, registers: { at: registry, every: 500ms } }
      registry: { kind: registry, ttl: 2s }
    calls: { app->api: { timeout: 100ms, discovery: { registry: registry, refresh: 200ms } } }
    workload: { users: { loop: open, to: app, rate: 30/s } }
    faults: [{ fault: crash, target: api/1, at: 3s }]
  cases:
    - { set: { discovery.refresh: 10s }, lowers: availability }
    - { set: { nodes.registry.ttl: 8s }, lowers: availability }
    - { given: { faults: [] }, set: { nodes.api.registers.every: 6s }, raises: wrongly_delisted }
    - { given: { calls.app->api: { timeout: 100ms, dns: { ttl: 100ms } }, faults: [{ fault: set, at: 3s, path: nodes.api.replicas, value: 1 }] }, set: { dns.ttl: 100s }, lowers: availability }
