//! A random broker with its publishers and subscribers: services, outboxes and ledgers.

use serde_json::{Value, json};

use super::{ArchitectureBuilder, ZONES};
use crate::dice::Dice;

/// The name of the broker.
const BROKER: &str = "events";

/// The topics: events from services, and replies from the ledger.
const TOPICS: [&str; 2] = ["news", "answers"];

impl ArchitectureBuilder {
    /// May add publishers and subscribers, without a cycle of events. Returns the faults to inject into them.
    pub(super) fn add_pub_sub(&mut self) -> Vec<Value> {
        let names = self.nodes.keys();
        let services: Vec<_> = names.filter(|name| name.starts_with("service")).cloned().collect();
        if services.is_empty() || self.rng.chance(0.3) {
            return Vec::new();
        }
        let subscriber = self.rng.pick(&services);
        for topic in TOPICS {
            let steps = json!([{ "work": self.random_duration() }]);
            self.nodes[&subscriber]["handlers"][topic] = steps;
        }
        let publisher = self.rng.pick(&services);
        self.add_publish_steps(&publisher);
        let event_topic = self.random_topic(&[&subscriber, "stock"]);
        let reply_topic = self.random_topic(&[&subscriber]);
        // Some subscribers publish a transactional reply. This is decided without a random draw, so that later draws are unaffected.
        if event_topic["parallel"].as_u64().is_some_and(|parallel| parallel % 2 == 0) {
            let reply_step = json!({ "publish": "answers", "to": BROKER, "transactional": true });
            let steps = self.nodes[&subscriber]["handlers"]["news"].as_array_mut();
            steps.expect("a list").push(reply_step);
        }
        let stock = self.random_stock_ledger();
        self.nodes.insert("stock".to_owned(), stock);
        let mut broker = json!({
                "kind": "broker",
                "topics": { "news": event_topic, "answers": reply_topic },
                "keeps": self.rng.pick(&["disk", "memory"]),
                "concurrency": self.rng.between(1, 10),
                "queue": self.random_queue_limit(),
                "work": self.random_duration(),
                "fsync": self.random_duration(),
                "zone": self.rng.pick(&ZONES),
        });
        add_broker_features(&mut broker);
        self.nodes.insert(BROKER.to_owned(), broker);
        let crash = |dice: &mut Dice, target: &str| {
            let start = dice.between(0, 1500);
            let duration = dice.between(1, 600);
            json!({ "fault": "crash", "at": format!("{start}ms"), "lasts": format!("{duration}ms"), "target": target })
        };
        let targets = [BROKER, "stock", &subscriber];
        let count = self.rng.between(0, 3) as usize;
        let targets = targets.into_iter().take(count);
        targets.map(|target| crash(&mut self.rng, target)).collect()
    }

    /// Makes a service's handlers publish events, directly or through an outbox.
    fn add_publish_steps(&mut self, service: &str) {
        let publish_step = json!({ "publish": "news", "to": BROKER });
        let step = if self.rng.chance(0.5) {
            let table = json!({
                "kind": "table",
                "outbox": publish_step,
                "concurrency": self.rng.between(1, 8),
                "queue": self.random_queue_limit(),
                "write": self.random_duration(),
                "fsync": self.random_duration(),
            });
            self.nodes.insert("rows".to_owned(), table);
            json!({ "call": "rows" })
        } else {
            publish_step
        };
        let handlers = self.nodes[service]["handlers"].as_object_mut();
        for (operation, steps) in handlers.into_iter().flatten() {
            if !TOPICS.contains(&operation.as_str()) {
                steps.as_array_mut().expect("a list").push(step.clone());
            }
        }
    }

    fn random_topic(&mut self, subscribers: &[&str]) -> Value {
        json!({
            "to": subscribers,
            "delivery": self.rng.pick(&["log", "queue"]),
            "parallel": self.rng.between(1, 9),
            "acknowledge": self.rng.pick(&["before", "after"]),
            "deliveries": self.rng.pick(&[Value::Null, json!(1), json!(3)]),
            "pause": self.rng.pick(&["1ms", "100ms"]),
        })
    }

    fn random_stock_ledger(&mut self) -> Value {
        json!({
            "kind": "ledger",
            "takes": "news",
            "rule": self.rng.pick(&["trust", "deduplicate", "sequence", "state", "replay"]),
            "refuse": "30%",
            "tells": { "to": BROKER, "taken": "answers", "refused": "answers" },
            "work": self.random_duration(),
            "fsync": self.random_duration(),
        })
    }
}

/// Gives some brokers deduplication, retention or replication, without a random draw.
fn add_broker_features(broker: &mut Value) {
    let concurrency = broker["concurrency"].as_u64().unwrap_or_default();
    broker["idempotent"] = json!(concurrency.is_multiple_of(2));
    if concurrency % 3 == 1 {
        broker["topics"]["news"]["retention"] = json!("150ms");
    }
    if concurrency % 3 == 2 && broker["keeps"] == "disk" {
        let replicated = json!({ "heartbeat": "20ms", "timeout": "100ms", "lag": "200ms" });
        broker["replicated"] = replicated;
    }
}
