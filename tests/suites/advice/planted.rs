//! Plants one weakness in each of 20 random sound designs. The table must rank it first, and its first change must remove it.

use netsplit_analysis::weak_points::{Cell, Part, State, Survey, Table};
use netsplit_scenario::editing;
use netsplit_session::weak_points::assignments;
use serde_json::{Value, json};

use super::weak_points::{cells, proposed, survey};

const DESIGN_COUNT: u64 = 20;

/// Plants a weakness at the node that it returns, whose failure then gives a cell this state.
type Planter = fn(&mut Design) -> (&'static str, State);

const PLANTERS: [Planter; 5] =
    [missing_timeout, shared_pool, lone_instance, asynchronous_failover, retry_without_idempotency];

struct Design {
    scenario: Value,
    rng_state: u64,
}

impl Design {
    /// A gateway in front of replicated services and a store. Every call has a timeout, and every read is retried.
    fn sound(seed: u64) -> Self {
        let mut design = Self { scenario: Value::Null, rng_state: seed };
        let rate = format!("{}/s", design.random_between(50, 80));
        let timeout = format!("{}0ms", design.random_between(8, 12));
        let read = json!({ "timeout": timeout, "retry": { "attempts": 2 } });
        design.scenario = json!({
            "v": 1, "duration": "12s",
            "requests": {
                "browse": { "weight": design.random_between(4, 6) },
                "search": { "weight": design.random_between(3, 4) },
                "save": { "weight": 2, "operation": "write" },
            },
            "nodes": {
                "users": { "kind": "client" },
                "gateway": { "kind": "service", "replicas": 3, "threads": 64, "handlers": {
                    "browse": [{ "call": "catalog" }], "search": [{ "call": "index" }], "save": [{ "call": "db" }],
                } },
                "catalog": design.service(),
                "index": design.service(),
                "db": { "kind": "store", "replication": { "mode": "leader-follower", "replicas": 3, "acknowledge": "semi-sync", "timeout": "1s" } },
            },
            "calls": {
                "users->gateway": { "timeout": "400ms", "retry": { "attempts": 2, "idempotent_only": true }, "outlier_detection": {} },
                "gateway->catalog": read, "gateway->index": read, "gateway->db": { "timeout": "200ms" },
            },
            "workload": { "users": { "loop": "open", "to": "gateway", "rate": rate, "mix": { "requests": ["browse", "search", "save"] } } },
            "slos": ["availability >= 90%"],
        });
        design
    }

    /// Returns a random number in `min..=max`, using Knuth's linear congruential generator.
    fn random_between(&mut self, min: u64, max: u64) -> u64 {
        self.rng_state = self
            .rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        min + (self.rng_state >> 33) % (max - min + 1)
    }

    fn service(&mut self) -> Value {
        let work = format!("exp({}ms)", self.random_between(1, 2));
        json!({ "kind": "service", "replicas": self.random_between(2, 3), "handlers": { "any": [{ "work": work }] } })
    }

    fn reader(&mut self) -> &'static str {
        ["catalog", "index"][self.random_between(0, 1) as usize]
    }
}

fn missing_timeout(design: &mut Design) -> (&'static str, State) {
    let victim = design.reader();
    design.scenario["calls"][format!("gateway->{victim}")] = json!({ "retry": { "attempts": 2 } });
    design.scenario["nodes"]["gateway"]["threads"] = json!(4);
    (victim, State::Spreads)
}

fn shared_pool(design: &mut Design) -> (&'static str, State) {
    design.scenario["nodes"]["gateway"]["threads"] = json!(3);
    design.scenario["nodes"]["partner"] =
        json!({ "kind": "service", "external": true, "handlers": { "any": [{ "wait": "5ms" }] } });
    design.scenario["nodes"]["gateway"]["handlers"]["search"] =
        json!([{ "call": "index" }, { "call": "partner" }]);
    design.scenario["calls"]["gateway->partner"] = json!({ "timeout": "2s" });
    ("partner", State::Spreads)
}

fn lone_instance(design: &mut Design) -> (&'static str, State) {
    let victim = design.reader();
    design.scenario["nodes"][victim]["replicas"] = json!(1);
    (victim, State::Fails)
}

fn asynchronous_failover(design: &mut Design) -> (&'static str, State) {
    let lag = format!("{}00ms", design.random_between(2, 5));
    let replication = &mut design.scenario["nodes"]["db"]["replication"];
    (replication["acknowledge"], replication["lag"]) = (json!("async"), json!(lag));
    ("db", State::LosesData)
}

fn retry_without_idempotency(design: &mut Design) -> (&'static str, State) {
    let work = format!("{}ms", design.random_between(15, 30));
    design.scenario["nodes"]["ledger"] =
        json!({ "kind": "service", "replicas": 3, "handlers": { "any": [{ "work": work }] } });
    design.scenario["nodes"]["gateway"]["handlers"]["save"] =
        json!([{ "call": "ledger" }, { "call": "db" }]);
    design.scenario["calls"]["gateway->ledger"] =
        json!({ "timeout": "100ms", "retry": { "attempts": 2 } });
    ("ledger", State::HarmsData)
}

/// Whether the first finding of a design is its weakness, and whether its first change removes that.
fn outcome(seed: u64) -> [bool; 2] {
    let mut design = Design::sound(seed);
    let (node, state) = PLANTERS[seed as usize % PLANTERS.len()](&mut design);
    let shows_weakness = |cell: &Cell| {
        let is_minor = cell.state == State::Fails && cell.share < 0.1;
        cell.incident.key.part == Part::Node(node.to_owned()) && cell.state == state && !is_minor
    };
    let planted = survey(design.scenario);
    let found = cells(&planted);
    let worst = Table::new(&found).worst().expect("a harm");
    let change = proposed(&planted, &found, 1).pop();
    println!("{seed} {node}: {} {:?}", worst.statement, change.as_ref().map(|it| &it.set));
    let is_removed = change.is_some_and(|change| {
        let mut changed = planted.design().clone();
        editing::change(&mut changed, &assignments(&change.set)).expect("the change applies");
        !cells(&Survey::new(&changed, 1).expect("it runs")).iter().any(shows_weakness)
    });
    [shows_weakness(worst), is_removed]
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_planted_weakness_ranks_first_and_the_first_change_removes_it() {
    let outcomes: Vec<_> = (0..DESIGN_COUNT).map(outcome).collect();
    let [first, removed] = [0, 1].map(|index| outcomes.iter().filter(|it| it[index]).count());
    println!("ranked first: {first}, removed: {removed}, of {DESIGN_COUNT}");
    assert!(first >= 18 && removed >= 15, "{outcomes:?}");
}
