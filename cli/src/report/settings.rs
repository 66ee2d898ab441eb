//! Lists the defaults that are in effect in a design.

use netsplit_core::internal::{inactive_parameters_in, input_text, standard_path, value_at};
use netsplit_core::params::Field;
use netsplit_core::plan::Plan;
use netsplit_core::scenario::{Document, Scenario};
use netsplit_core::topology::NodeShape;
use serde_json::Value;

use crate::table::Table;

/// Keys whose defaults change no result, or only in an extreme design.
const MINOR_KEYS: [&str; 12] = [
    "kind",
    "label",
    "price",
    "zone",
    "zones",
    "order",
    "amount",
    "in_flight",
    "after_reset",
    "retry_after",
    "endpoint_delay",
    "fallback",
];

/// Safeguards that real systems often have, and that are therefore listed when they are off.
const SAFEGUARD_KEYS: [&str; 10] = [
    "cancel",
    "idempotent_only",
    "pre_vote",
    "check_quorum",
    "fencing",
    "write_back",
    "lag",
    "coalesce",
    "warm",
    "idempotent",
];

pub(super) struct Settings<'a> {
    scenario: &'a Scenario,
    written: &'a Value,
    effective: Value,
}

impl<'a> Settings<'a> {
    pub(super) fn new(document: &'a Document, scenario: &'a Scenario) -> Self {
        Self { scenario, written: document.value(), effective: scenario.write() }
    }

    /// Lists the unwritten values of each node, call and workload, and of the network.
    pub(super) fn format_defaults(&self, plan: &Plan) -> String {
        let (topology, mut rows) = (&plan.shape.topology, Vec::new());
        let inactive = inactive_parameters_in(self.scenario, &self.effective);
        let mut ignored: Vec<_> = inactive.into_iter().map(|(path, _)| path).collect();
        for (node, settings) in topology.nodes.iter().zip(&plan.settings[0].nodes) {
            // An orchestrator's `replicas` overrides the default of its alias.
            if !self.written["nodes"][&node.name]["replicas"].is_null() {
                ignored.push(format!("nodes.{}.copies", node.name));
            }
            ignored.extend(settings.fsync.is_none().then(|| format!("nodes.{}.fsync", node.name)));
        }
        if topology.processes.windows(2).all(|pair| pair[0].zone == pair[1].zone) {
            ignored.extend(["network.zones", "network.wide"].map(str::to_owned));
        }
        for section in ["nodes", "calls", "workload"] {
            for (name, object) in self.effective[section].as_object().into_iter().flatten() {
                self.add_rows(&format!("{section}.{name}"), object, &ignored, &mut rows);
            }
        }
        for route in &topology.routes {
            if relies_on_call_policies(&topology.nodes[route.from as usize])
                && !route.is_between_peers()
                && self.effective["calls"][&route.name].is_null()
            {
                rows.push((
                    format!("calls.{}", route.name),
                    if topology.nodes[route.to as usize].endpoints().len() > 1 {
                        "no timeout, no retry, balance: round-robin"
                    } else {
                        "no timeout, no retry"
                    }
                    .to_owned(),
                ));
            }
        }
        self.add_rows("network", &self.effective["network"], &ignored, &mut rows);
        rows.sort();
        let mut table = Table::new(0..0);
        for (path, values) in &rows {
            table.add_row(&[path, values]);
        }
        table.text()
    }

    /// Adds a row for the object at `path`, and for each object inside it.
    fn add_rows(
        &self,
        path: &str,
        object: &Value,
        ignored: &[String],
        rows: &mut Vec<(String, String)>,
    ) {
        let (written, mut entries) = (value_at(self.written, path), Vec::new());
        // A shorthand stands for its whole object.
        if written.is_some_and(|value| !value.is_object()) {
            return;
        }
        for (key, value) in object.as_object().into_iter().flatten() {
            if value.is_object() {
                self.add_rows(&format!("{path}.{key}"), value, ignored, rows);
            } else if written.is_none_or(|object| object.get(key).is_none())
                && let Some(text) = notable_value(key, value)
                && let key_path = format!("{path}.{key}")
                && !ignored.contains(&key_path)
                && let Some((_, name)) = standard_path(&key_path).rsplit_once('.')
            {
                entries.push(format!("{name}: {text}"));
            }
        }
        // The complete JSON omits a limit that is off, so a sibling key shows where the limit applies.
        for (limit, sibling, text) in
            [("timeout", "retry", "no timeout"), ("queue", "queueing", "unbounded queue")]
        {
            if object.get(sibling).is_some()
                && object.get(limit).is_none()
                && path.matches('.').count() == 1
            {
                entries.push(text.to_owned());
            }
        }
        if !entries.is_empty() {
            rows.push((standard_path(path), entries.join(", ")));
        }
    }
}

/// True if the node has no timeouts or retries other than those in `calls`.
fn relies_on_call_policies(node: &NodeShape) -> bool {
    matches!(node.kind.as_str(), "client" | "service" | "balancer")
}

/// The text of a default; `None` for a list, a minor key, or an optional feature that is off.
fn notable_value(key: &str, value: &Value) -> Option<String> {
    let is_off = match value {
        Value::Bool(is_on) => !is_on,
        Value::Number(number) => number.as_f64() == Some(0.0),
        Value::String(text) => matches!(text.as_str(), "" | "0s" | "0%"),
        Value::Null | Value::Array(_) | Value::Object(_) => return None,
    };
    let is_notable =
        if is_off { SAFEGUARD_KEYS.contains(&key) } else { !MINOR_KEYS.contains(&key) };
    is_notable.then(|| input_text(value))
}
