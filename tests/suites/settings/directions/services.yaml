a service is overloaded:
  at: nodes.app
  design: &service
    duration: 10s
    warm_up: 0s
    cool_down: 1s
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 1, handlers: { any: [{ work: exp(25ms) }] } }
    calls: { users->app: { timeout: 500ms } }
    workload: { users: { loop: open, to: app, rate: 60/s } }
  cases:
    - { set: { replicas: 3 }, raises: availability }
    - { set: { concurrency: 4 }, raises: availability }
    - { given: { concurrency: 16, cpu: { cores: 1 } }, set: { cpu.cores: 4 }, raises: availability }
    - { set: { queue: 3 }, raises: availability }
    - { set: { queueing.order: lifo }, raises: availability }
    - { given: { queueing.codel: { target: 2s } }, set: { queueing.codel.target: 5ms }, lowers: wasted }
    - { given: { queueing.codel: {} }, set: { queueing.codel.interval: 10s }, raises: wasted }
    - { given: { nodes.app: { kind: limiter, limit: { by: token-bucket, rate: 10/s } } }, set: { limit.rate: 50/s }, raises: availability }

an autoscaler meets more load:
  at: nodes.app.autoscale
  design:
    duration: 12s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 1, autoscale: { max: 20, period: 1s, target: 20% }, handlers: { any: [{ work: exp(40ms) }] } }
    workload: { users: { loop: open, to: app, rate: 50/s } }
  cases:
    - { set: { max: 2 }, lowers: peak_replicas }
    - { given: { target: 80%, nodes.app.replicas: 1 }, set: { min: 15 }, raises: peak_replicas }
    - { set: { period: 8s }, lowers: peak_replicas }
    - { given: { workload.users.rate: 10/s }, set: { target: 80% }, lowers: peak_replicas }
    - { given: { nodes.app.replicas: 7 }, set: { tolerance: 100% }, lowers: peak_replicas }
    - { given: &pods { behavior.up: { pods: 1, period: 5s } }, set: { behavior.up.pods: 3 }, raises: peak_replicas }
    - { given: *pods, set: { behavior.up.period: 1s }, raises: peak_replicas }
    - { given: *pods, set: { behavior.up.percent: 300% }, raises: peak_replicas }
    - { given: { behavior.up: { pods: 1, percent: 300%, period: 5s } }, set: { behavior.up.select: min }, lowers: peak_replicas }
    - { given: { behavior: {}, nodes.app.replicas: 7 }, set: { behavior.up.tolerance: 100% }, lowers: peak_replicas }
    - { given: { behavior: {}, nodes.app.replicas: 20 }, set: { behavior.down.window: 1s }, lowers: final_replicas }

a replica hangs, and has probes:
  at: nodes.app
  design:
    duration: 15s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app: { kind: service, replicas: 2, handlers: { any: [{ work: exp(5ms) }] } }
    calls: { users->app: { timeout: 200ms } }
    workload: { users: { loop: open, to: app, rate: 30/s } }
    faults: [{ fault: pause, target: app/1, at: 2s, duration: 6s }]
  cases:
    - { given: &ready { readiness: &probe { period: 500ms, timeout: 100ms } }, set: { readiness.period: 2s }, lowers: availability }
    - { given: *ready, set: { readiness.failures: 8 }, lowers: availability }
    - { given: *ready, set: { readiness.timeout: 2s }, lowers: availability }
    - { given: *ready, set: { readiness.check: tcp }, lowers: availability }
    - { given: { <<: *ready, replicas: 1 }, set: { readiness.successes: 8 }, lowers: availability }
    - { given: { <<: *ready, replicas: 1, faults.0.fault: crash }, set: { readiness.delay: 4s }, lowers: availability }
    - { given: &live { liveness: *probe }, set: { liveness.period: 5s }, lowers: liveness_restarts }
    - { given: *live, set: { liveness.failures: 30 }, lowers: liveness_restarts }
    - { given: *live, set: { liveness.timeout: 10s }, lowers: liveness_restarts }
    - { given: *live, set: { liveness.check: tcp }, lowers: liveness_restarts }
    - { given: { <<: *live, startup: { takes: 3s, probe: false }, faults: &restart [{ fault: crash, target: app/1, at: 1s, duration: 100ms }] }, set: { liveness.delay: 4s }, lowers: liveness_restarts }
    - { given: { <<: *live, startup: { takes: 3s }, faults: *restart }, set: { startup.probe: false }, raises: liveness_restarts }
    - { given: &booting { startup: { takes: 3s, period: 500ms, back_off: 500ms }, faults: *restart }, set: { startup.failures: 10 }, lowers: restarts }
    - { given: *booting, set: { startup.period: 2s }, lowers: restarts }
    - { given: *booting, set: { startup.delay: 3s }, lowers: restarts }
    - { given: *booting, set: { startup.back_off: 10s }, lowers: restarts }
    - { given: *booting, set: { startup.longest: 500ms }, raises: restarts }

a new version is rolled out:
  at: nodes.app
  design:
    duration: 25s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app:
        kind: service
        replicas: 4
        rollout: { max_surge: 1, max_unavailable: 0 }
        shutdown: { delay: 1s }
        startup: { boot_time: 1s, period: 200ms, failures: 50 }
        handlers: { any: [{ wait: 300ms }] }
    calls: { users->app: { timeout: 1s } }
    workload: { users: { loop: open, to: app, rate: 30/s } }
    faults: [{ fault: rollout, target: app, at: 1s }]
  cases:
    - { set: { rollout.max_surge: 4 }, lowers: rollout_time }
    - { set: { rollout.max_unavailable: 3 }, lowers: rollout_time }
    - { set: { rollout.wait_for_exit: true }, raises: rollout_time }
    - { given: { rollout: {} }, set: { rollout.strategy: recreate }, lowers: availability }
    - { set: { shutdown.delay: 0s }, lowers: availability }
    - { given: { shutdown.delay: 200ms, handlers.any: [{ wait: 800ms }] }, set: { shutdown.grace: 300ms }, raises: aborted_at_shutdown }
    - { given: &bad { faults.0.errors: 50%, rollout: { strategy: canary, canary: 1, analysis: { interval: 4s } } }, set: { rollout.canary: 3 }, lowers: availability }
    - { given: *bad, set: { rollout.analysis.interval: 12s }, lowers: availability }
    - { given: *bad, set: { rollout.analysis.max_error_rate: 90% }, lowers: rollbacks }
    - { given: *bad, set: { rollout.analysis.min_requests: 100 }, lowers: availability }
    - { given: { rollout: { strategy: canary, analysis: { interval: 2s } } }, set: { rollout.analysis.checks: 4 }, raises: rollout_time }

a popular cache entry expires:
  at: nodes.cache
  design:
    duration: 20s
    warm_up: 0s
    nodes:
      users: { kind: client }
      app: { kind: service, threads: 400, handlers: { any: [{ cached: cache, load: [{ call: db }] }] } }
      cache: { kind: cache, ttl: 4s, warm: true }
      db: { kind: store, read: 300ms }
    calls: { users->app: { timeout: 1s }, app->cache: { timeout: 50ms }, app->db: { connections: { size: 3 } } }
    workload: { users: { loop: open, to: app, rate: 50/s, mix: { reads: 100%, keys: 1 } } }
  cases:
    - { set: { coalesce: true }, raises: availability }
    - { set: { eagerness: 2 }, raises: availability }
    - { given: { warm: false }, set: { eagerness: 2 }, raises: availability }
    - { set: { ttl: 60s }, raises: hit_ratio }
    - { given: { coalesce: true }, set: { lease: 20ms }, raises: store_peak }
    - { given: { warm: false, workload.users.mix.keys: 20, nodes.db.read: 1ms }, set: { jitter: 90% }, lowers: hit_ratio }
    - { given: { workload.users.mix.keys: 20, nodes.db.read: 1ms }, set: { capacity: 5 }, lowers: hit_ratio }
    - { given: { nodes.db.read: 1ms, faults: [{ fault: crash, target: cache, at: 5s }] }, set: { nodes.app.handlers.any.0.on_error: fail }, lowers: availability }
    - { given: { nodes.app.handlers.any: [{ call: cache }], calls: {}, store: db, write: behind, delay: 100ms, workload.users.mix: { reads: 0% }, faults: [{ fault: crash, target: cache, at: 5s, duration: 1s }] }, set: { delay: 3s }, raises: writes_lost }

a member of a cluster crashes:
  at: nodes.members
  design:
    duration: 25s
    warm_up: 0s
    nodes:
      users: { kind: client }
      members: { kind: cluster, interval: 500ms }
    workload: { users: { loop: open, to: members, rate: 1/s } }
    faults: [{ fault: crash, target: members/3, at: 10s }]
  cases:
    - { set: { interval: 100ms }, raises: member_messages }
    - { set: { grace: 3s }, raises: detection }
    - { given: { detector.by: timeout }, set: { detector.timeout: 6s }, raises: detection }
    - { set: { detector.by: phi }, lowers: detection }
    - { given: &phi { detector: { by: phi } }, set: { detector.phi: 2 }, lowers: detection }
    - { given: *phi, set: { detector.least_deviation: 500ms }, raises: detection }
    - { given: { <<: *phi, faults: [{ fault: pause, target: members/3, at: 2s, duration: 1s }, { fault: crash, target: members/3, at: 10s }] }, set: { detector.window: 3 }, lowers: detection }
    - { given: { detector: { by: probe } }, set: { detector.failures: 8 }, raises: detection }
    - { given: { detector: { by: probe, failures: 1, timeout: 100ms }, faults.0: { fault: loss, from: [members/3], ratio: 30%, at: 0s } }, set: { detector.successes: 10 }, lowers: false_suspicions }
    - { given: { detector: { by: swim, timeout: 100ms }, faults.0: { fault: cut, from: [members/1], to: [members/2], at: 1s } }, set: { detector.helpers: 0 }, raises: false_alarms }
    - { given: { detector: { by: swim, timeout: 100ms }, replicas: 3, duration: 200s, faults.0: { fault: outages, target: members/3, mttf: 3s, mttr: 5s, at: 0s } }, set: { detector.in_turn: false }, raises: detection }
