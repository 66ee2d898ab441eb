//! The guarantees of each event delivery mode under each kind of fault: a table, tested over random seeds.
//!
//! A guarantee must hold on every seed; `NETSPLIT_SEEDS=100` tries more. A `Broken` cell must fail on some seed. A shop publishes orders
//! to the payment consumer group, which publishes an event to shipping for each. Every other seed replicates the broker three times.

use netsplit_core::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// The default number of seeds on which every guarantee must hold.
const SEEDS: u32 = 6;

/// The number of seeds within which a `Broken` cell must show a violation.
const VIOLATION_SEEDS: u32 = 60;

/// The expected status of a guarantee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Guarantee {
    /// The guarantee holds on every seed.
    Kept,
    /// Some seed violates the guarantee.
    Broken,
    /// Not guaranteed, but violations are too rare to require.
    Unspecified,
}

use Guarantee::{Broken, Kept, Unspecified};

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
/// durable repeats it. Only transactions make a consumer's output atomic with its acknowledgement.
#[rustfmt::skip]
const TABLE: [(Faults, &str, [Guarantee; MODES.len()]); 40] = [
    //                                at most   at least  idempotent  transactional
    (Faults::None,         NO_LOSS,      [Kept,    Kept,     Kept,       Kept]),
    (Faults::None,         PAID_ONCE,       [Kept,    Kept,     Kept,       Kept]),
    (Faults::None,         LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::None,         SHIPPED_ONCE,  [Kept,    Kept,     Kept,       Kept]),
    (Faults::None,         IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (Faults::Consumer,     NO_LOSS,      [Broken,  Kept,     Kept,       Kept]),
    (Faults::Consumer,     PAID_ONCE,       [Kept,    Unspecified,   Unspecified,     Unspecified]),
    (Faults::Consumer,     LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::Consumer,     SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Kept]),
    (Faults::Consumer,     IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (Faults::Rebalance,    NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Rebalance,    PAID_ONCE,       [Kept,    Broken,   Broken,     Broken]),
    (Faults::Rebalance,    LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::Rebalance,    SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (Faults::Rebalance,    IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Broker,       NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Broker,       PAID_ONCE,       [Broken,  Broken,   Broken,     Broken]),
    (Faults::Broker,       LOGGED_ONCE, [Broken,  Broken,   Kept,       Kept]),
    (Faults::Broker,       SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Kept]),
    (Faults::Broker,       IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Acknowledged, NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Acknowledged, PAID_ONCE,       [Kept,    Broken,   Broken,     Broken]),
    (Faults::Acknowledged, LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::Acknowledged, SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (Faults::Acknowledged, IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Confirmed,    NO_LOSS,      [Kept,    Kept,     Kept,       Kept]),
    (Faults::Confirmed,    PAID_ONCE,       [Kept,    Kept,     Kept,       Kept]),
    (Faults::Confirmed,    LOGGED_ONCE, [Broken,  Broken,   Kept,       Kept]),
    (Faults::Confirmed,    SHIPPED_ONCE,  [Kept,    Kept,     Kept,       Kept]),
    (Faults::Confirmed,    IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
    (Faults::Slow,         NO_LOSS,      [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Slow,         PAID_ONCE,       [Kept,    Broken,   Broken,     Broken]),
    (Faults::Slow,         LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::Slow,         SHIPPED_ONCE,  [Unspecified,  Broken,   Broken,     Kept]),
    (Faults::Slow,         IN_ORDER,   [Unspecified,  Kept,     Kept,       Kept]),
    (Faults::Poison,       NO_LOSS,      [Broken,  Kept,     Kept,       Kept]),
    (Faults::Poison,       PAID_ONCE,       [Kept,    Kept,     Kept,       Kept]),
    (Faults::Poison,       LOGGED_ONCE, [Kept,    Kept,     Kept,       Kept]),
    (Faults::Poison,       SHIPPED_ONCE,  [Broken,  Broken,   Broken,     Broken]),
    (Faults::Poison,       IN_ORDER,   [Kept,    Kept,     Kept,       Kept]),
];

/// Kinds of faults.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Faults {
    None,
    /// A process of payment crashes and restarts.
    Consumer,
    /// A payment instance pauses until its partitions are reassigned.
    Rebalance,
    /// The broker crashes, or the process that leads it.
    Broker,
    /// Acknowledgements of payment are lost.
    Acknowledged,
    /// The broker's publish confirmations are lost.
    Confirmed,
    /// Payment exceeds the broker's acknowledgement timeout.
    Slow,
    /// Some orders are poison messages, which payment always fails.
    Poison,
}

impl Faults {
    /// Faults of this kind at random moments, one after another.
    fn draw(self, dice: &mut Dice, is_replicated: bool) -> Vec<Value> {
        let starts = [500, 1300, 2100].map(|start| start + dice.between(0, 300));
        let fault_at = |start: u32| {
            let lasts = dice.between(100, 450);
            let process = format!("payment/{}", dice.between(1, 2));
            let broker = if is_replicated {
                "leader:events"
            } else {
                "events"
            };
            let mut fault = match self {
                Self::None | Self::Poison => return None,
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
            fault["lasts"] = json!(format!("{lasts}ms"));
            Some(fault)
        };
        starts.into_iter().filter_map(fault_at).collect()
    }
}

fn scenario(mode: DeliveryMode, faults: Faults, seed: u32) -> Document {
    let is_replicated = seed.is_multiple_of(2);
    let drawn = faults.draw(&mut Dice::new(u64::from(seed)), is_replicated);
    let copies = json!({ "heartbeat": "20ms", "timeout": "100ms", "lag": "200ms" });
    let before = mode == DeliveryMode::AtMostOnce;
    let deliveries = (faults == Faults::Poison).then_some(3);
    let poison = json!({ "fail": { "400": if deliveries.is_some() { "5%" } else { "0%" } } });
    let tell = json!({ "publish": "paid", "to": "events", "transactional": mode == DeliveryMode::Transactional });
    let publisher = json!({ "timeout": "100ms", "retry": { "attempts": 12, "base": "20ms", "backoff": "exponential", "cap": "100ms" } });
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
                "replicated": is_replicated.then_some(copies),
                "topics": {
                    "order": {
                        "to": ["payment"],
                        "parallel": 4,
                        "pause": "50ms",
                        "acknowledge": if before { "before" } else { "after" },
                        "deliveries": deliveries,
                        "group": { "session": "100ms" }
                    },
                    "paid": { "to": ["shipping"], "pause": "50ms" }
                }
            },
            "payment": {
                "kind": "service",
                "replicas": 2,
                "registers": { "at": "events", "every": "30ms" },
                "handlers": { "order": [poison, { "work": "exp(3ms)" }, tell, { "work": "exp(3ms)" }] }
            },
            "shipping": { "kind": "service", "handlers": { "paid": [{ "work": "1ms" }] } }
        },
        "calls": {
            "shop->events": publisher,
            "payment->events": publisher,
            "events->payment": { "timeout": "150ms" }
        },
        "network": {
            "latency": "exp(1ms)",
            "links": links
        },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "60/s", "mix": { "reads": "0%", "keys": 20 } } },
        "faults": drawn,
        "objectives": GUARANTEES.map(|want| json!({ "want": want })),
    }))
}

/// Problems of one column of the table under one kind of fault.
fn column_problems(
    mode: DeliveryMode,
    faults: Faults,
    guarantees: &[(&str, Guarantee)],
) -> Vec<String> {
    let mut shown: Vec<String> = Vec::new();
    let mut wrong = Vec::new();
    let seeds = netsplit_tests::seeds(SEEDS);
    let is_shown = |shown: &[String], want: &str| shown.iter().any(|violated| violated == want);
    for seed in 1..=seeds.max(VIOLATION_SEEDS) {
        let mut open = guarantees.iter();
        let is_open = open.any(|(want, guarantee)| *guarantee == Broken && !is_shown(&shown, want));
        if seed > seeds && !is_open {
            break;
        }
        for (want, says) in labs::broken(&labs::run(&scenario(mode, faults, seed), seed)) {
            // A restarted broker also redelivers to shipping, which no transaction covers.
            if faults == Faults::Broker
                && says.contains("duplicate output: 0; with missing output: 0")
                && says.contains("lost: 0")
            {
                continue;
            }
            let (_, guarantee) = guarantees
                .iter()
                .find(|(known, _)| *known == want)
                .expect("it is one of them");
            if *guarantee == Kept && !is_shown(&shown, &want) {
                wrong.push(format!(
                    "{mode:?} under {faults:?}, seed {seed}, {want}: {says}"
                ));
            }
            shown.push(want);
        }
    }
    let unseen = guarantees
        .iter()
        .filter(|(want, guarantee)| *guarantee == Broken && !is_shown(&shown, want));
    let unseen =
        unseen.map(|(want, _)| format!("{mode:?} under {faults:?}: nothing breaks {want}"));
    wrong.into_iter().chain(unseen).collect()
}

#[test]
fn every_delivery_mode_keeps_its_guarantees() {
    let mut problems = Vec::new();
    for rows in TABLE.chunk_by(|row, next| row.0 == next.0) {
        for (column, mode) in MODES.into_iter().enumerate() {
            let guarantees: Vec<_> = rows
                .iter()
                .map(|(_, want, cells)| (*want, cells[column]))
                .collect();
            problems.extend(column_problems(mode, rows[0].0, &guarantees));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_partition_is_reassigned_from_an_unresponsive_owner() {
    let pause = json!({ "fault": "pause", "target": "payment/1", "at": "1s", "lasts": "3s" });
    for seed in 1..=netsplit_tests::seeds(SEEDS) {
        let mut document = scenario(DeliveryMode::AtLeastOnce, Faults::None, seed);
        // No call times out, so only session expiry can release the owner's partitions.
        for (path, value) in [
            ("calls.events->payment.timeout", json!("60s")),
            ("faults", json!([pause])),
            ("objectives", json!([{ "want": "event_p99 <= 2s" }])),
        ] {
            document.set(path, value).expect("it is there");
        }
        let broken = labs::broken(&labs::run(&document, seed));
        assert!(broken.is_empty(), "seed {seed}: {broken:?}");
    }
}
