# The design in the README's picture. Only bookings call the payment provider, but its outage also stalls parcel tracking.
v: 1
title: "Parcel service: the payment provider hangs"
duration: 40s
requests:
  track: { weight: 14 }
  quote: { weight: 4 }
  book: { weight: 2, operation: write }
nodes:
  customers: { kind: client, label: Customers }
  edge: { kind: balancer, label: Edge proxy, to: api }
  api:
    kind: service
    label: Public API
    threads: 24
    handlers: { track: [{ call: tracking }], quote: [{ call: pricing }], book: [{ call: booking }] }
  tracking:
    kind: service
    label: Tracking
    handlers: { any: [{ work: exp(2ms) }, { cached: cache, load: [{ read: scans-db }] }] }
  pricing: { kind: service, label: Pricing, handlers: { any: [{ work: exp(15ms) }] } }
  booking:
    kind: service
    label: Booking
    threads: 32
    handlers: { any: [{ call: payments }, { call: orders-db }] }
  payments: { kind: service, label: Payment provider, external: true, threads: 200, handlers: { any: [{ wait: exp(200ms) }] } }
  orders-db: { kind: store, label: Orders DB, replication: { mode: leader-follower, replicas: 2 } }
  cache: { kind: cache, label: Redis, hit_ratio: 80% }
  scanners: { kind: client, label: Depot scanners }
  ingest: { kind: service, label: Scan ingest, handlers: { any: [{ publish: scans, to: kafka }] } }
  kafka: { kind: broker, label: Kafka, topics: { scans: { to: [writer], partitions: 4 } } }
  writer: { kind: service, label: Scan writer, handlers: { any: [{ call: scans-db }] } }
  scans-db: { kind: store, label: Scans DB, read: exp(3ms), write: exp(5ms) }
calls:
  customers->edge: { timeout: 10s }
  booking->payments: { timeout: 5s, label: charge card }
workload:
  customers: { loop: open, to: edge, rate: 100/s, mix: { requests: [track, quote, book] } }
  scanners: { loop: open, to: ingest, rate: 80/s, mix: { reads: 0% } }
faults:
  - { name: hang, fault: pause, target: payments, at: 15s, duration: 8s }
slos: [p99 of track <= 300ms, availability >= 95%, event_p99 <= 2s]
positions:
  customers: [0, 0]
  edge: [200, 0]
  api: [400, 0]
  booking: [600, 0]
  payments: [800, 0]
  pricing: [600, -100]
  orders-db: [800, -100]
  tracking: [600, 100]
  cache: [800, 100]
  scanners: [0, 200]
  ingest: [200, 200]
  kafka: [400, 200]
  writer: [600, 200]
  scans-db: [800, 200]
