//! Checks the stress test against random healthy designs. Each has one planted weakness, which must rank first.
//!
//! By default, the test samples one design per kind of weakness. With `--full`, it checks 100 designs.

use netsplit_analysis::guidance::Weakness;
use serde_json::{Value, json};

use super::stress::with_report;
use crate::sample::{Sample, property_test};

/// Requests per second.
const REQUEST_RATE: u64 = 60;

/// A design whose weakness is planted at the service `victim`.
struct Design {
    scenario: Value,
    /// The service that calls the victim.
    caller: String,
    rng_state: u64,
}

/// The expected weakness, its target, and the title prefix of the test that must not be reported as harmless.
type ExpectedFinding = (Weakness, String, &'static str);

const WEAKNESS_INJECTORS: [fn(&mut Design) -> ExpectedFinding; 8] = [
    inject_single_instance,
    inject_rare_endpoint,
    inject_unresponsive_zone,
    inject_slow_dependency,
    inject_thread_bottleneck,
    inject_cpu_bottleneck,
    inject_pool_bottleneck,
    inject_worker_bottleneck,
];

impl Design {
    /// A tree of replicated services whose callers retry on another replica.
    fn healthy(seed: u64) -> Self {
        let scenario = json!({
            "v": 1, "duration": "19s", "cool_down": "3s",
            "nodes": { "users": { "kind": "client" } },
            "requests": { "browse": { "does": "read", "share": 98 }, "pay": { "does": "read", "share": 2 } },
            "workload": { "users": { "loop": "open", "to": "s0", "rate": format!("{REQUEST_RATE}/s"), "mix": { "requests": ["browse", "pay"] } } },
            "objectives": [{ "want": "availability >= 99%" }, { "want": "p99 <= 800ms" }],
        });
        let mut design = Self { scenario, caller: "users".to_owned(), rng_state: seed };
        for index in 0..design.random_between(1, 4) {
            design.add_service(&format!("s{index}"));
            design.caller = format!("s{}", design.random_between(0, index));
        }
        design.add_service("victim");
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

    fn add_service(&mut self, name: &str) {
        let replicas = self.random_between(3, 4);
        let work = format!("exp({}ms)", self.random_between(1, 4));
        self.scenario["nodes"][name] = json!({
            "kind": "service", "replicas": replicas, "concurrency": 100, "handlers": { "any": [{ "work": work }] },
        });
        self.scenario["calls"][format!("{}->{name}", self.caller)] =
            json!({ "retry": { "attempts": 3 } });
        if self.caller != "users" {
            self.caller_steps().push(json!({ "call": name }));
        }
    }

    fn caller_steps(&mut self) -> &mut Vec<Value> {
        let steps = &mut self.scenario["nodes"][&self.caller]["handlers"]["any"];
        steps.as_array_mut().expect("a handler is a list")
    }

    fn set_victim_field(&mut self, field: &str, value: Value) {
        self.scenario["nodes"]["victim"][field] = value;
    }

    fn victim_route(&self) -> String {
        format!("{}->victim", self.caller)
    }

    /// Sets the victim's work so that one server in each replica of `owner` saturates at 2.2 to 3.4 times the load.
    fn saturate(&mut self, owner: &str) {
        let servers = self.scenario["nodes"][owner]["replicas"].as_u64().expect("a count");
        let work =
            format!("{}us", servers * 10_000_000 / REQUEST_RATE / self.random_between(22, 34));
        self.set_victim_field("handlers", json!({ "any": [{ "work": work }] }));
    }
}

fn inject_single_instance(design: &mut Design) -> ExpectedFinding {
    design.set_victim_field("replicas", json!(1));
    (Weakness::SinglePointOfFailure, "victim".to_owned(), "victim crashes")
}

fn inject_rare_endpoint(design: &mut Design) -> ExpectedFinding {
    let steps = json!(design.caller_steps());
    design.caller_steps().pop();
    design.scenario["nodes"][&design.caller]["handlers"]["pay"] = steps;
    inject_single_instance(design)
}

fn inject_unresponsive_zone(design: &mut Design) -> ExpectedFinding {
    // Retries would survive refused connections, but there is no timeout.
    let nodes = design.scenario["nodes"].as_object_mut().expect("an object");
    for (name, node) in nodes.iter_mut().filter(|(name, _)| *name != "users") {
        node["zones"] = if name == "victim" {
            json!(["home/d", "home/e", "home/d"])
        } else {
            json!(["home/a", "home/b", "home/c"])
        };
    }
    let calls = design.scenario["calls"].as_object_mut().expect("an object");
    for (_, call) in calls.iter_mut().filter(|(name, _)| !name.ends_with("victim")) {
        call["timeout"] = json!("200ms");
        call["eject"] = json!({ "failures": 1, "lasts": "30s", "most": "50%" });
    }
    (Weakness::Zone, "home/d".to_owned(), "Zone home/d")
}

fn inject_slow_dependency(design: &mut Design) -> ExpectedFinding {
    let work = format!("{}ms", design.random_between(90, 200));
    design.set_victim_field("handlers", json!({ "any": [{ "work": work }] }));
    (Weakness::SlowDependency, "victim".to_owned(), "victim is")
}

fn inject_thread_bottleneck(design: &mut Design) -> ExpectedFinding {
    design.set_victim_field("concurrency", json!(1));
    design.saturate("victim");
    (Weakness::Bottleneck, "victim".to_owned(), "The load")
}

fn inject_cpu_bottleneck(design: &mut Design) -> ExpectedFinding {
    design.set_victim_field("cpu", json!({ "cores": 1 }));
    design.saturate("victim");
    (Weakness::Bottleneck, "victim".to_owned(), "The load")
}

fn inject_pool_bottleneck(design: &mut Design) -> ExpectedFinding {
    let route = design.victim_route();
    design.scenario["calls"][&route]["connections"] = json!({ "size": 1, "pause": "10ms" });
    design.saturate(&design.caller.clone());
    (Weakness::Bottleneck, route, "The load")
}

fn inject_worker_bottleneck(design: &mut Design) -> ExpectedFinding {
    design.caller_steps().pop();
    design.caller_steps().push(json!({ "publish": "jobs", "to": "bus" }));
    design.scenario["nodes"]["bus"] = json!({
        "kind": "broker", "replicated": { "heartbeat": "50ms", "lag": "200ms", "timeout": "200ms" },
        "topics": { "jobs": { "to": ["victim"], "delivery": "queue", "parallel": 64, "deliveries": 20, "pause": "10ms" } },
    });
    let route = design.victim_route();
    let calls = design.scenario["calls"].as_object_mut().expect("an object");
    calls.remove(&route);
    let retry = json!({ "retry": { "attempts": 10, "backoff": "exponential", "base": "20ms", "cap": "100ms" } });
    calls.insert(format!("{}->bus", design.caller), retry);
    inject_thread_bottleneck(design)
}

fn a_planted_weakness_ranks_first_and_is_never_harmless(sample: Sample) {
    let design_count = if netsplit_tests::is_full() { 100 } else { WEAKNESS_INJECTORS.len() };
    let mut misranked_designs = Vec::new();
    for (seed, plant) in
        sample.select((0..).zip(WEAKNESS_INJECTORS.iter().cycle().take(design_count)))
    {
        let mut design = Design::healthy(seed);
        let (weakness, target, title) = plant(&mut design);
        with_report(design.scenario, |report, simulator| {
            assert!(
                !report.survived.iter().any(|survived| survived.starts_with(title)),
                "design {seed}"
            );
            let top_finding = &report.findings[0];
            if (top_finding.weakness, &top_finding.target) != (weakness, &target) {
                misranked_designs.push(format!(
                    "design {seed}: {}: {:?}",
                    top_finding.title, top_finding.evidence
                ));
            } else if weakness == Weakness::Bottleneck {
                let (fix, _) = top_finding.fix(simulator).expect("more capacity helps");
                let (path, _) = &fix.advice.fix[0];
                assert!(path.contains(&format!(".{target}.")), "design {seed}: {path}");
            }
        });
    }
    println!("ranked first: {} of {design_count}", design_count - misranked_designs.len());
    assert!(20 * misranked_designs.len() <= design_count, "{misranked_designs:#?}");
}
property_test!(a_planted_weakness_ranks_first_and_is_never_harmless);
