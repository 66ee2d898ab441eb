//! Tests that every call policy and shared option either affects every node kind or produces a message that explains why it does not.
//!
//! The kinds, policies and options come from the schema, and `composition.json` must cover each:
//!
//! - `kinds` names a system, the kind's node in it, and that node's caller and callee.
//! - `policies` and `options` give a `value`, and the `call` and `node` settings under which the value matters. These settings apply
//!   to both runs; `node` applies to the callee, as far as its kind has the keys. An entry may also replace the `faults`.
//!
//! The test compares a run with the value to one without it, under the same faults, and writes the results to the manual.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::{env, fs};

use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_scenario::{runner, scenario};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

const UPDATE_COMMAND: &str = "UPDATE_DOCS=1 cargo test -p netsplit-tests composition";

const INTRODUCTION: &str = "# Combinations reference

A test runs a small system under faults with and without each setting. The setting changes the results, is refused with an error, or
is reported in a notice as having no effect. The messages name the nodes of the test's systems.

CPU limits, probes and the other lifecycle options exist only on services. Stores, databases, brokers and orchestrators set their replica
count with their replication options, not with `replicas`.

The `database` of these systems has one instance; a replicated database takes the call policies of a `store`. The `orchestrator` sends
commands to participants; a saga's [steps at services and databases](sagas.md#steps-at-services-and-databases) take call policies.
";

/// Where a setting is placed, relative to the node under test.
#[derive(Clone, Copy, PartialEq)]
enum SettingRole {
    Callee,
    Caller,
    Option,
}

struct CombinationMatrix {
    data: Value,
    schema: Value,
}

fn keys(object: &Value) -> BTreeSet<&str> {
    let object = object.as_object().expect("an object");
    object.keys().map(String::as_str).collect()
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn run(scenario: &Value) -> Result<Summary, Issues> {
    Ok(runner::run(&labs::document(scenario.clone()), 1)?.summary)
}

/// Formats the results common to all runs for comparison. Metrics that a setting adds are omitted, because they do not prove an effect.
fn common_results(summary: &Summary) -> String {
    let metrics = summary.metrics.iter();
    let metrics =
        metrics.filter(|metric| ["availability", "mean", "cost"].contains(&metric.id.as_str()));
    let metrics: Vec<_> = metrics.map(|metric| metric.value).collect();
    let attempts: Vec<_> = summary.routes.iter().map(|route| route.attempts).collect();
    format!("{metrics:?} {attempts:?} {:?}", summary.nodes)
}

impl CombinationMatrix {
    fn new() -> Self {
        Self {
            data: serde_json::from_str(include_str!("composition.json")).expect("valid JSON"),
            schema: scenario::annotated_schema(),
        }
    }

    /// Each node kind with the schemas of its keys.
    fn kinds(&self) -> impl Iterator<Item = (&str, &Value)> {
        let variants = &self.schema["properties"]["nodes"]["additionalProperties"]["oneOf"];
        variants.as_array().expect("a list").iter().map(|kind| {
            let keys = &kind["properties"];
            (keys["kind"]["const"].as_str().expect("a name"), keys)
        })
    }

    fn has_key(&self, kind: &Value, key: &str) -> bool {
        let mut kinds = self.kinds();
        kinds.any(|(name, keys)| kind == name && keys.get(key).is_some())
    }

    /// Builds a scenario for `system`, with faults on `target` and the prerequisites that `setting` needs to have an effect.
    fn scenario(&self, system: &str, target: &str, route: Option<&str>, setting: &Value) -> Value {
        let mut scenario = self.data["scenario"].clone();
        for (name, node) in entries(&self.data["systems"][system]) {
            scenario["nodes"][name] = node.clone();
        }
        for (name, call) in entries(&self.data["calls"][system]) {
            scenario["calls"][name] = call.clone();
        }
        if target != "users" {
            let faults = setting.get("faults").unwrap_or(&self.data["faults"]);
            let faults = faults.to_string().replace("$node", target);
            scenario["faults"] = serde_json::from_str(&faults).expect("valid JSON");
        }
        if let Some(route) = route {
            let call = &mut scenario["calls"][route];
            call["timeout"] = json!("200ms");
            for (key, value) in entries(&setting["call"]) {
                call[key] = value.clone();
            }
        }
        let node = &mut scenario["nodes"][target];
        for (key, value) in entries(&setting["node"]) {
            if self.has_key(&node["kind"], key) {
                node[key] = value.clone();
            }
        }
        scenario
    }

    /// Tests one combination and returns the last two cells of its table row, or `None` if the kind never has this role.
    fn test_combination(
        &self,
        role: SettingRole,
        kind: &str,
        key: &str,
        setting: &Value,
    ) -> Option<String> {
        if role == SettingRole::Option && !self.has_key(&json!(kind), key) {
            return Some("refused | The kind has no such key.".to_owned());
        }
        let entry = &self.data["kinds"][kind];
        let (caller, target) = match role {
            SettingRole::Caller => (entry["node"].as_str(), entry["callee"].as_str()?),
            SettingRole::Callee => (Some(entry["caller"].as_str()?), entry["node"].as_str()?),
            SettingRole::Option => (entry["caller"].as_str(), entry["node"].as_str()?),
        };
        let call = caller.map(|caller| format!("{caller}->{target}"));
        let (section, name) = match role {
            SettingRole::Option => ("nodes", target),
            SettingRole::Caller | SettingRole::Callee => ("calls", call.as_deref()?),
        };
        // Message sizes and node options apply even to calls that accept no policies.
        let needs_policies =
            setting.get("call").is_some() || role != SettingRole::Option && !key.ends_with("_size");
        let route = call.as_deref().filter(|_| needs_policies);
        let baseline = self.scenario(entry["system"].as_str()?, target, route, setting);
        let mut with_setting = baseline.clone();
        with_setting[section][name][key] = setting["value"].clone();
        let path = format!("{section}.{name}.{key}");
        let with_setting = match run(&with_setting) {
            Ok(summary) => summary,
            Err(issues) => {
                let call_path = call.as_ref().map(|call| format!("calls.{call}"));
                let issue = issues.0.iter().find(|issue| {
                    issue.path.starts_with(&path) || Some(&issue.path) == call_path.as_ref()
                });
                let issue = issue.unwrap_or_else(|| panic!("{path} with {kind}: {issues}"));
                return Some(format!("refused | {}", issue.problem));
            }
        };
        let baseline =
            run(&baseline).unwrap_or_else(|issues| panic!("{kind} without {path}: {issues}"));
        let display_path = netsplit_scenario::scenario::standard_path(&path);
        let notice = with_setting.notices.iter().find(|notice| notice.starts_with(&display_path));
        let notice = notice.and_then(|notice| notice.split_once(": "));
        if common_results(&with_setting) == common_results(&baseline) {
            let (_, notice) =
                notice.unwrap_or_else(|| panic!("{path} with {kind} has no effect, and no notice"));
            return Some(format!("reported | {notice}"));
        }
        let is_misreported = notice.is_some_and(|(_, notice)| notice.contains("no effect"));
        assert!(!is_misreported, "{path} with {kind} has an effect, despite its notice");
        Some("effect |".to_owned())
    }

    /// Renders the table rows for a node kind. Settings with the same result share a row.
    fn render_rows(&self, role: SettingRole, kind: &str) -> String {
        let section = if role == SettingRole::Option { "options" } else { "policies" };
        let settings = &self.data[section];
        let mut rows: Vec<(String, Vec<String>)> = Vec::new();
        for key in keys(settings) {
            let Some(result) = self.test_combination(role, kind, key, &settings[key]) else {
                continue;
            };
            match rows.iter_mut().find(|(row_result, _)| *row_result == result) {
                Some((_, keys)) => keys.push(format!("`{key}`")),
                None => rows.push((result, vec![format!("`{key}`")])),
            }
        }
        rows.sort();
        let mut text = String::new();
        for (result, keys) in rows {
            writeln!(text, "| `{kind}` | {} | {result} |", keys.join(", ")).expect("a string");
        }
        text
    }
}

#[test]
fn the_scenarios_cover_every_kind_policy_and_option() {
    let matrix = CombinationMatrix::new();
    let kinds: BTreeSet<_> = matrix.kinds().map(|(name, _)| name).collect();
    assert_eq!(keys(&matrix.data["kinds"]), kinds);
    let policies = &matrix.schema["properties"]["calls"]["additionalProperties"]["properties"];
    let mut policies = keys(policies);
    policies.remove("label");
    assert_eq!(keys(&matrix.data["policies"]), policies);
    // A service has every shared and lifecycle option except `zone`. `external` changes only the default of `concurrency`.
    let (_, service) = matrix.kinds().find(|(name, _)| *name == "service").expect("a kind");
    let mut options = keys(service);
    options
        .retain(|key| !["kind", "product", "label", "place", "external", "handlers"].contains(key));
    options.insert("zone");
    assert_eq!(keys(&matrix.data["options"]), options);
}

#[test]
fn every_combination_has_an_effect_or_a_reason_and_the_manual_lists_it() {
    let matrix = CombinationMatrix::new();
    let kinds: Vec<_> = matrix.kinds().map(|(name, _)| name).collect();
    let mut page =
        format!("<!-- Generated by `{UPDATE_COMMAND}`. Do not edit. -->\n\n{INTRODUCTION}");
    for (role, title) in [
        (SettingRole::Callee, "Call policies by callee"),
        (SettingRole::Caller, "Call policies by caller"),
        (SettingRole::Option, "Node options"),
    ] {
        let rows: String = kinds.par_iter().map(|kind| matrix.render_rows(role, kind)).collect();
        let table_header = "| kind | settings | result | reason |\n|---|---|---|---|";
        write!(page, "\n## {title}\n\n{table_header}\n{rows}").expect("a string");
    }
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/combinations-reference.md");
    if env::var_os("UPDATE_DOCS").is_some_and(|value| value == "1") {
        fs::write(file, &page).expect("the manual is writable");
    }
    let is_current = fs::read_to_string(file).is_ok_and(|on_disk| on_disk == page);
    assert!(is_current, "{file} is out of date; run `{UPDATE_COMMAND}`");
}
