//! The designs under test: the system of each node kind in `composition.json`, and the variants and policies of `designs.json`.

use netsplit_scenario::scenario::{self, Document};
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::read_fixture;
use crate::sample::Sample;

/// A lightly loaded system that is measured from 30 s to 40 s.
#[derive(Clone)]
pub(super) struct Design {
    pub(super) name: String,
    pub(super) document: Document,
    /// The path of the node or call under test.
    pub(super) path_under_test: String,
}

fn object_entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn expect_str(value: &Value) -> &str {
    value.as_str().expect("a string")
}

impl Design {
    fn new(name: &str, variant: &Value, composition: &Value) -> Self {
        let mut scenario = composition["scenario"].clone();
        let system = expect_str(&variant["system"]);
        for (section, source) in [("nodes", "systems"), ("calls", "calls")] {
            for (name, value) in object_entries(&composition[source][system]) {
                scenario[section][name] = value.clone();
            }
        }
        let mut document = labs::document(scenario);
        let timing = json!({
            "duration": "42s", "warm_up": "30s", "cool_down": "2s", "workload.users.rate": "20/s", "workload.users.users": 10,
        });
        for (path, value) in object_entries(&timing).chain(object_entries(&variant["set"])) {
            document.set(path, value.clone()).expect("a valid path");
        }
        if system == "saga" {
            // With the defaults, a distributed deadlock lasts for 31 s.
            for (path, value) in
                [("nodes.saga.timeout", json!("150ms")), ("nodes.saga.attempts", json!(2))]
            {
                document.set(path, value).expect("a valid path");
            }
        }
        if system != "discovered" {
            document.set("nodes.registry", Value::Null).expect("a valid path");
        }
        let mut design = Self {
            name: name.to_owned(),
            document,
            path_under_test: expect_str(&variant["focus"]).to_owned(),
        };
        for route in design.route_names() {
            let timeout = if route.starts_with("users") { "1s" } else { "500ms" };
            for policy in [json!({ "timeout": timeout }), json!({ "cancel": true })] {
                design.document =
                    design.with_policy_keys(&route, &policy).unwrap_or(design.document);
            }
        }
        design
    }

    /// Returns the node under test, or the callee of the call under test.
    pub(super) fn node_under_test(&self) -> &str {
        let part = self.path_under_test.split('.').nth(1);
        part.and_then(|part| part.rsplit("->").next()).unwrap_or("front")
    }

    /// Adds errors and a host loss to the measurement window, because retry budgets, circuit breakers and failovers act only under faults.
    pub(super) fn under_faults(&self) -> Document {
        let mut document = self.document.clone();
        let node = self.node_under_test();
        let crash = |target| json!({ "fault": "crash", "scope": "host", "at": "35s", "lasts": "2s", "target": target });
        inject_first_valid(
            &mut document,
            &[crash(format!("leader:{node}")), crash(format!("{node}/1"))],
        );
        inject_first_valid(
            &mut document,
            &[
                json!({ "fault": "errors", "at": "31s", "lasts": "2s", "target": node, "share": "60%" }),
            ],
        );
        document
    }

    pub(super) fn route_names(&self) -> Vec<String> {
        let plan =
            labs::plan(&self.document).unwrap_or_else(|issues| panic!("{}: {issues}", self.name));
        plan.shape.topology.routes.iter().map(|route| route.name.clone()).collect()
    }

    /// Adds the keys of `policy` to a call. Returns `None` if the resulting scenario is invalid.
    fn with_policy_keys(&self, route: &str, policy: &Value) -> Option<Document> {
        let mut scenario = self.document.value().clone();
        for (key, value) in object_entries(policy) {
            scenario["calls"][route][key] = value.clone();
        }
        Some(labs::document(scenario)).filter(|document| labs::plan(document).is_ok())
    }

    pub(super) fn with_policy(
        &self,
        route: &str,
        (name, policy): &(String, Value),
    ) -> Option<Self> {
        Some(Self {
            name: format!("{} with {name} on {route}", self.name),
            document: self.with_policy_keys(route, policy)?,
            path_under_test: format!("calls.{route}"),
        })
    }
}

/// Adds the first of the faults that the scenario accepts.
pub(super) fn inject_first_valid(document: &mut Document, faults: &[Value]) {
    let mut candidates = faults.iter().map(|fault| {
        let mut candidate = document.clone();
        candidate.intervene(fault.clone());
        candidate
    });
    if let Some(accepted) = candidates.find(|candidate| labs::plan(candidate).is_ok()) {
        *document = accepted;
    }
}

pub(super) fn call_policies() -> Vec<(String, Value)> {
    let data = read_fixture("steady_state/designs.json");
    object_entries(&data["policies"]).map(|(name, policy)| (name.clone(), policy.clone())).collect()
}

/// Returns a design for each node kind and variant, followed by one for each call policy.
pub(super) fn sampled_designs(sample: Sample) -> Vec<Design> {
    let composition = read_fixture("composition.json");
    let data = read_fixture("steady_state/designs.json");
    let kinds = object_entries(&composition["kinds"]).map(|(name, kind)| {
        (
            name,
            json!({ "system": kind["system"], "focus": format!("nodes.{}", expect_str(&kind["node"])) }),
        )
    });
    let variants = object_entries(&data["variants"]).map(|(name, variant)| (name, variant.clone()));
    let node_variants = sample.select(kinds.chain(variants)).into_iter();
    let chain = Design::new("chain", &data["chain"], &composition);
    let policy_designs = sample.select(call_policies()).into_iter().map(|policy| {
        chain
            .with_policy("front->api", &policy)
            .unwrap_or_else(|| panic!("{} is refused", policy.0))
    });
    node_variants
        .map(|(name, variant)| Design::new(name, &variant, &composition))
        .chain(policy_designs)
        .collect()
}

/// The suite `composition` checks that its own file has every node kind and policy.
#[test]
#[ignore = "slow: cargo xtask test"]
fn the_designs_cover_every_store_mode_and_policy() {
    let designs: String = sampled_designs(Sample { is_whole: true })
        .iter()
        .map(|design| design.document.text())
        .collect();
    for (policy, _) in object_entries(&read_fixture("composition.json")["policies"]) {
        assert!(designs.contains(&format!("\"{policy}\":")), "{policy}");
    }
    let schema = scenario::annotated_schema();
    let kinds =
        schema["properties"]["nodes"]["additionalProperties"]["oneOf"].as_array().expect("a list");
    let store =
        kinds.iter().find(|kind| kind["properties"]["kind"]["const"] == "store").expect("the kind");
    for mode in store["properties"]["replication"]["oneOf"].as_array().expect("a list") {
        let mode = &mode["properties"]["mode"]["const"];
        assert!(designs.contains(&format!("\"mode\":{mode}")), "{mode}");
    }
}
