//! Tests a table of the guarantees that each event delivery mode gives under each kind of fault, over random seeds.
//!
//! A shop publishes orders to the payment consumer group, which publishes one event per order to shipping. On even seeds, the broker has three
//! replicas. A `Kept` guarantee must hold on every seed (`NETSPLIT_SEEDS=100` runs more), and a `Broken` one must fail on some seed.

use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// The default number of seeds on which every guarantee must hold.
const SEEDS: u32 = 6;

/// The number of seeds within which a `Broken` cell must show a violation.
const VIOLATION_SEEDS: u32 = 60;

/// The expected status of a guarantee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum GuaranteeStatus {
    /// The guarantee holds on every seed.
    Kept,
    /// Some seed violates the guarantee.
    Broken,
    /// The guarantee may be violated, but too rarely for the test to require a violation.
    Unspecified,
}

use GuaranteeStatus::{Broken, Kept, Unspecified};

/// The delivery modes, in column order: at-most-once, at-least-once, idempotent publishers, and transactional
/// read-process-write.
const MODES: [DeliveryMode; 4] = [
    DeliveryMode::AtMostOnce,
    DeliveryMode::AtLeastOnce,
    DeliveryMode::Idempotent,
    DeliveryMode::Transactional,
];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum DeliveryMode {
    AtMostOnce,
    AtLeastOnce,
    Idempotent,
    Transactional,
}

/// Every order reaches payment or the dead-letter queue.
const NO_LOSS: &str = "no-event-lost";

/// No order is paid twice.
const PAID_ONCE: &str = "no-event-twice";

/// No order is in the log twice.
const LOGGED_ONCE: &str = "published_twice <= 0";

/// Each order leads to one event for shipping. A dead-lettered order leads to none.
const SHIPPED_ONCE: &str = "exactly-once";

/// A customer's orders are paid in sequence.
const IN_ORDER: &str = "events-in-order";

const GUARANTEES: [&str; 5] = [NO_LOSS, PAID_ONCE, LOGGED_ONCE, SHIPPED_ONCE, IN_ORDER];

/// Guarantees by kind of fault (row) and delivery mode (column).
///
/// An at-most-once consumer may still be handling a timed-out event when the next arrives. A broker that crashes before a delivery is
/// durable repeats it. Only transactions make a consumer's output atomic with its acknowledgement. Without idempotent publishers,
/// a retried publish is stored twice, and both copies are processed.
#[rustfmt::skip]
const GUARANTEE_TABLE: [(FaultCategory, &str, [GuaranteeStatus; MODES.len()]); 45] = [
    //                                at most   at least  idempotent  transactional
    (FaultCategory::None,         NO_LOSS,      [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::None,         PAID_ONCE,       [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::None,         LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::None,         SHIPPED_ONCE,  [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::None,         IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Consumer,     NO_LOSS,      [Broken,  Kept,     Kept,       Kept]),
    (FaultCategory::Consumer,     PAID_ONCE,       [Kept,    Unspecified,   Unspecified,     Unspecified]),
    (FaultCategory::Consumer,     LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Consumer,     SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Kept]),
    (FaultCategory::Consumer,     IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Rebalance,    NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Rebalance,    PAID_ONCE,       [Kept,    Broken,   Broken,     Broken]),
    (FaultCategory::Rebalance,    LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Rebalance,    SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (FaultCategory::Rebalance,    IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Broker,       NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Broker,       PAID_ONCE,       [Broken,  Broken,   Broken,     Broken]),
    (FaultCategory::Broker,       LOGGED_ONCE, [Broken,  Broken,   Kept,       Kept]),
    (FaultCategory::Broker,       SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Kept]),
    (FaultCategory::Broker,       IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Follower,     NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Follower,     PAID_ONCE,    [Unspecified,  Unspecified, Unspecified, Unspecified]),
    (FaultCategory::Follower,     LOGGED_ONCE,  [Unspecified,  Unspecified, Kept,     Kept]),
    (FaultCategory::Follower,     SHIPPED_ONCE, [Unspecified,  Unspecified, Unspecified, Kept]),
    (FaultCategory::Follower,     IN_ORDER,     [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Acknowledged, NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Acknowledged, PAID_ONCE,       [Broken,  Broken,   Broken,     Broken]),
    (FaultCategory::Acknowledged, LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Acknowledged, SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (FaultCategory::Acknowledged, IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Confirmed,    NO_LOSS,      [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Confirmed,    PAID_ONCE,       [Broken,  Broken,   Kept,       Kept]),
    (FaultCategory::Confirmed,    LOGGED_ONCE, [Broken,  Broken,   Kept,       Kept]),
    (FaultCategory::Confirmed,    SHIPPED_ONCE,  [Broken,  Broken,   Kept,       Kept]),
    (FaultCategory::Confirmed,    IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Slow,         NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Slow,         PAID_ONCE,       [Kept,    Broken,   Broken,     Broken]),
    (FaultCategory::Slow,         LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Slow,         SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (FaultCategory::Slow,         IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (FaultCategory::Poison,       NO_LOSS,      [Broken,  Kept,     Kept,       Kept]),
    (FaultCategory::Poison,       PAID_ONCE,       [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Poison,       LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (FaultCategory::Poison,       SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Broken]),
    (FaultCategory::Poison,       IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
];

/// Kinds of faults.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum FaultCategory {
    None,
    /// A payment instance crashes and restarts.
    Consumer,
    /// A payment instance pauses until its partitions are reassigned.
    Rebalance,
    /// The broker crashes. If it is replicated, its leader crashes.
    Broker,
    /// A follower of a replicated broker fails its leader's requests. Payment's publish then stalls, which can exceed the acknowledgement timeout.
    Follower,
    /// The payment service's acknowledgements are lost.
    Acknowledged,
    /// The broker's publish confirmations are lost.
    Confirmed,
    /// Payment exceeds the broker's acknowledgement timeout.
    Slow,
    /// Some orders are poison messages, which payment always fails.
    Poison,
}

impl FaultCategory {
    /// Generates consecutive faults of this kind at random times.
    fn generate(self, rng: &mut Dice, is_replicated: bool) -> Vec<Value> {
        let starts = [500, 1300, 2100].map(|start| start + rng.between(0, 300));
        let fault_at = |start: u32| {
            let duration_ms = rng.between(100, 450);
            let process = format!("payment/{}", rng.between(1, 2));
            let broker = if is_replicated { "leader:events" } else { "events" };
            let mut fault = match self {
                Self::None | Self::Poison => return None,
                Self::Follower if !is_replicated => return None,
                Self::Follower => {
                    json!({ "fault": "errors", "target": "events/2", "share": "80%" })
                }
                Self::Consumer => json!({ "fault": "crash", "target": process }),
                Self::Rebalance => json!({ "fault": "pause", "target": process }),
                Self::Broker => json!({ "fault": "crash", "target": broker }),
                Self::Slow => json!({ "fault": "slow", "target": "payment", "factor": 60 }),
                Self::Acknowledged => {
                    json!({ "fault": "loss", "from": ["payment"], "to": ["events"], "one_way": true, "share": "30%" })
                }
                Self::Confirmed => {
                    json!({ "fault": "loss", "from": ["events"], "to": ["shop"], "one_way": true, "share": "30%" })
                }
            };
            fault["at"] = json!(format!("{start}ms"));
            fault["lasts"] = json!(format!("{duration_ms}ms"));
            Some(fault)
        };
        starts.into_iter().filter_map(fault_at).collect()
    }
}

fn scenario(mode: DeliveryMode, faults: FaultCategory, seed: u32) -> Document {
    let is_replicated = seed.is_multiple_of(2);
    let fault_list = faults.generate(&mut Dice::new(u64::from(seed)), is_replicated);
    let replication = json!({ "heartbeat": "20ms", "timeout": "100ms", "lag": "200ms" });
    let acknowledges_first = mode == DeliveryMode::AtMostOnce;
    let max_deliveries = (faults == FaultCategory::Poison).then_some(3);
    let poison = json!({ "fail": { "400": if max_deliveries.is_some() { "5%" } else { "0%" } } });
    let publish_step = json!({ "publish": "paid", "to": "events", "transactional": mode == DeliveryMode::Transactional });
    let publish_policy = json!({ "timeout": "100ms", "retry": { "attempts": 12, "base": "20ms", "backoff": "exponential", "cap": "100ms" } });
    let mut links = json!({ "events->payment": { "transport": "datagram" }, "shop->events": { "transport": "datagram" } });
    if is_replicated {
        links["events->events"] = json!({ "latency": "exp(5ms)" });
    }
    labs::document(json!({
        "v": 1,
        "duration": "5s",
        "warm_up": "0s",
        "cool_down": "1500ms",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "publish": "order", "to": "events" }] } },
            "events": {
                "kind": "broker",
                "idempotent": mode >= DeliveryMode::Idempotent,
                "replicated": is_replicated.then_some(replication),
                "topics": {
                    "order": {
                        "to": ["payment"],
                        "parallel": 4,
                        "pause": "50ms",
                        "acknowledge": if acknowledges_first { "before" } else { "after" },
                        "deliveries": max_deliveries,
                        "group": { "session": "100ms" }
                    },
                    "paid": { "to": ["shipping"], "pause": "50ms" }
                }
            },
            "payment": {
                "kind": "service",
                "replicas": 2,
                "registers": { "at": "events", "every": "30ms" },
                "handlers": { "order": [poison, { "work": "exp(3ms)" }, publish_step, { "work": "exp(3ms)" }] }
            },
            "shipping": { "kind": "service", "handlers": { "paid": [{ "work": "1ms" }] } }
        },
        "calls": {
            "shop->events": publish_policy,
            "payment->events": publish_policy,
            "events->payment": { "timeout": "150ms" }
        },
        "network": {
            "latency": "exp(1ms)",
            "links": links
        },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "60/s", "mix": { "reads": "0%", "keys": 20 } } },
        "faults": fault_list,
        "objectives": GUARANTEES.map(|want| json!({ "want": want })),
    }))
}

/// Runs one delivery mode under one kind of fault and describes each result that contradicts the table.
fn column_problems(
    mode: DeliveryMode,
    faults: FaultCategory,
    guarantees: &[(&str, GuaranteeStatus)],
) -> Vec<String> {
    let mut violations: Vec<String> = Vec::new();
    let mut mismatches = Vec::new();
    let seeds = netsplit_tests::seeds(SEEDS);
    let was_violated =
        |violations: &[String], want: &str| violations.iter().any(|violated| violated == want);
    for seed in 1..=seeds.max(VIOLATION_SEEDS) {
        let mut cells = guarantees.iter();
        let needs_violation =
            cells.any(|(want, guarantee)| *guarantee == Broken && !was_violated(&violations, want));
        if seed > seeds && !needs_violation {
            break;
        }
        for (want, message) in labs::broken(&labs::run(&scenario(mode, faults, seed), seed)) {
            // A restarted broker also redelivers to shipping, which no transaction covers.
            if faults == FaultCategory::Broker
                && message.contains("duplicate output: 0; with missing output: 0")
                && message.contains("lost: 0")
            {
                continue;
            }
            let (_, guarantee) =
                guarantees.iter().find(|(name, _)| *name == want).expect("it is one of them");
            if *guarantee == Kept && !was_violated(&violations, &want) {
                mismatches
                    .push(format!("{mode:?} under {faults:?}, seed {seed}, {want}: {message}"));
            }
            violations.push(want);
        }
    }
    let never_violated = guarantees
        .iter()
        .filter(|(want, guarantee)| *guarantee == Broken && !was_violated(&violations, want));
    let never_violated =
        never_violated.map(|(want, _)| format!("{mode:?} under {faults:?}: nothing breaks {want}"));
    mismatches.into_iter().chain(never_violated).collect()
}

#[test]
fn every_delivery_mode_keeps_its_guarantees() {
    let mut problems = Vec::new();
    for rows in GUARANTEE_TABLE.chunk_by(|row, next| row.0 == next.0) {
        for (column, mode) in MODES.into_iter().enumerate() {
            let guarantees: Vec<_> =
                rows.iter().map(|(_, want, cells)| (*want, cells[column])).collect();
            problems.extend(column_problems(mode, rows[0].0, &guarantees));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_partition_is_reassigned_from_an_unresponsive_owner() {
    let pause = json!({ "fault": "pause", "target": "payment/1", "at": "1s", "lasts": "3s" });
    for seed in 1..=netsplit_tests::seeds(SEEDS) {
        let mut document = scenario(DeliveryMode::AtLeastOnce, FaultCategory::None, seed);
        // No call times out, so only session expiry can release the owner's partitions.
        for (path, value) in [
            ("calls.events->payment.timeout", json!("60s")),
            ("faults", json!([pause])),
            ("objectives", json!([{ "want": "event_p99 <= 2s" }])),
        ] {
            document.set(path, value).expect("it is there");
        }
        let violations = labs::broken(&labs::run(&document, seed));
        assert!(violations.is_empty(), "seed {seed}: {violations:?}");
    }
}
