//! Lists the faults that can be injected into a node, a process or a call.

use std::slice::from_ref;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Field, Issue, Issues, Path};
use netsplit_scenario::editing::apply;
use netsplit_scenario::planner::faults::has_service_time;
use netsplit_scenario::scenario::{ControlState, Document, Fault, FaultKind, Widget, parameters};
use serde_json::{Value, json};

use netsplit_scenario::runner::plan;

/// The parts whose faults are validated together. They stay well below the most faults that a scenario may have.
const PARTS_PER_VALIDATION: usize = 50;

/// Lists the faults that can be injected into `part`, which names a node, a process or a call. Each fault is scenario JSON
/// with default settings and a start time of 0 s.
pub fn applicable_faults(document: &Document, part: &str) -> Vec<Value> {
    let mut faults = candidate_faults(document, part);
    let compatible_faults = compatible_subset(document, faults.clone());
    faults.retain(|fault| {
        compatible_faults.contains(fault) || validate_with(document, from_ref(fault)).is_ok()
    });
    faults
}

/// The applicable faults of each part, of these kinds, none of which is `set`. Many parts share one validation of the scenario.
pub(super) fn applicable_faults_of_kinds(
    document: &Document,
    parts: &[&str],
    kinds: &[&str],
) -> Vec<Vec<Value>> {
    let of_batch = |parts: &[&str]| {
        let mut faults: Vec<_> =
            parts.iter().map(|part| faults_of_kinds(document, part, kinds, None)).collect();
        let mut valid = compatible_subset(document, faults.concat()).into_iter().peekable();
        for faults in &mut faults {
            faults.retain(|fault| valid.next_if_eq(fault).is_some());
        }
        faults
    };
    parts.chunks(PARTS_PER_VALIDATION).flat_map(of_batch).collect()
}

fn candidate_faults(document: &Document, part: &str) -> Vec<Value> {
    faults_of_kinds(
        document,
        part,
        FaultKind::WORDS,
        live_parameter_setting(document, part).as_ref(),
    )
}

fn faults_of_kinds(
    document: &Document,
    part: &str,
    kinds: &[&str],
    setting: Option<&(String, Value)>,
) -> Vec<Value> {
    let node = part.split('/').next().unwrap_or(part);
    let scenario = document.scenario().ok();
    let node = scenario.as_ref().and_then(|scenario| scenario.nodes.get(node));
    let fault_kinds = FaultKind::WORDS.iter();
    fault_kinds
        .filter(|kind| kinds.contains(kind))
        .filter(|kind| **kind != "slow" || node.is_none_or(has_service_time))
        .filter(|kind| {
            !["crash", "restart", "outages"].contains(kind)
                || node.is_none_or(|it| !it.is_managed())
        })
        .filter_map(|kind| build_fault(part, kind, setting.cloned()))
        .collect()
}

/// Returns a subset of the faults that validates as a whole. The subset usually includes most faults, so few need to be validated separately.
fn compatible_subset(document: &Document, mut faults: Vec<Value>) -> Vec<Value> {
    let existing_count = document.get("faults").and_then(Value::as_array).map_or(0, Vec::len);
    let fault_index = |issue: &Issue| {
        let fault_index = issue.path.strip_prefix("faults.")?.split('.').next()?;
        fault_index.parse::<usize>().ok()?.checked_sub(existing_count)
    };
    while let Err(issues) = validate_with(document, &faults) {
        let invalid: SortedSet<_> = issues.0.iter().filter_map(fault_index).collect();
        if invalid.first().is_none_or(|index| *index >= faults.len()) {
            // Together they exceed a limit.
            faults.retain(|fault| validate_with(document, from_ref(fault)).is_ok());
            break;
        }
        let mut indices = 0..;
        faults.retain(|_| indices.next().is_some_and(|index| !invalid.contains(&index)));
    }
    faults
}

fn validate_with(document: &Document, faults: &[Value]) -> Result<(), Issues> {
    let mut with_faults = document.clone();
    for fault in faults {
        with_faults.intervene(fault.clone());
    }
    plan(&with_faults).map(drop)
}

/// Builds a fault of this kind that targets `part`, with the target keys that the kind accepts.
fn build_fault(part: &str, kind: &str, setting: Option<(String, Value)>) -> Option<Value> {
    let mut fault = match part.split_once("->") {
        Some((from, to)) => {
            json!({ "fault": kind, "at": "0s", "lasts": "5s", "from": [from], "to": [to] })
        }
        None => {
            json!({ "fault": kind, "at": "0s", "lasts": "5s", "from": [part], "target": part, "targets": [part] })
        }
    };
    let map = fault.as_object_mut()?;
    if let Some((path, value)) = setting {
        map.insert("value".to_owned(), value);
        map.insert("path".to_owned(), path.into());
    }
    let mut issues = Issues::default();
    // Parse only to learn which fields this kind of fault rejects.
    let _ = Fault::read(&fault, &Path::root(), &mut issues);
    let map = fault.as_object_mut()?;
    let all_issues_fixed = issues.0.iter().all(|issue| map.remove(&issue.path).is_some());
    all_issues_fixed.then_some(fault)
}

/// The path and current value of a parameter that a `set` fault could change.
fn live_parameter_setting(document: &Document, part: &str) -> Option<(String, Value)> {
    let state = first_live_parameter(document, part)?;
    let mut scratch_document = document.clone();
    apply(&mut scratch_document, &state.name, &state.text).ok()?;
    let value = scratch_document.get(&state.name).cloned()?;
    Some((state.name, value))
}

/// The first numeric parameter of a node or call that a `set` fault can change.
fn first_live_parameter(document: &Document, part: &str) -> Option<ControlState> {
    let nodes: Vec<_> = part.split("->").filter_map(|end| end.split('/').next()).collect();
    let section = if part.contains("->") { "calls" } else { "nodes" };
    let controls = parameters(document, document, &format!("{section}.{}", nodes.join("->")));
    let is_live_number = |state: &ControlState| {
        state.live && state.text != "none" && matches!(state.editor, Widget::Slider { .. })
    };
    controls.into_iter().find(is_live_number)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fault_kinds(part: &str) -> Vec<String> {
        let faults = applicable_faults(&netsplit_labs::presets::first().document(), part);
        let kind = |fault: &Value| fault["fault"].as_str().unwrap_or_default().to_owned();
        faults.iter().map(kind).collect()
    }

    #[test]
    fn individually_valid_faults_are_valid_together() {
        let document = netsplit_labs::presets::first().document();
        for part in ["users", "app", "app/2", "db", "app->db"] {
            let mut valid_individually = candidate_faults(&document, part);
            let valid_together = compatible_subset(&document, valid_individually.clone());
            valid_individually.retain(|fault| validate_with(&document, from_ref(fault)).is_ok());
            assert_eq!(valid_together, valid_individually, "{part}");
        }
    }

    #[test]
    fn many_parts_have_the_faults_that_each_has_alone() {
        let kinds =
            ["crash", "pause", "flush", "cut", "slow", "latency", "loss", "errors", "clock"];
        for preset in netsplit_labs::presets::all().iter().step_by(7) {
            let document = preset.document();
            let plan = plan(&document).unwrap();
            let topology = &plan.shape.topology;
            let nodes = topology.nodes.iter().map(|node| &*node.name);
            let parts: Vec<_> =
                nodes.chain(topology.routes.iter().map(|route| &*route.name)).collect();
            for (part, faults) in
                parts.iter().zip(applicable_faults_of_kinds(&document, &parts, &kinds))
            {
                let mut alone = applicable_faults(&document, part);
                alone.retain(|fault| kinds.iter().any(|kind| fault["fault"] == *kind));
                assert_eq!(faults, alone, "{part}");
            }
        }
    }

    #[test]
    fn applicable_faults_depend_on_the_target() {
        let service_kinds = fault_kinds("app");
        for kind in [
            "crash", "restart", "outages", "chaos", "pause", "slow", "cut", "latency", "loss",
            "errors", "clock", "set",
        ] {
            assert!(
                service_kinds.iter().any(|offered| offered == kind),
                "{kind}: {service_kinds:?}"
            );
        }
        assert!(!service_kinds.contains(&"flush".to_owned()), "an app is no cache");
        assert_eq!(fault_kinds("app->db"), ["cut", "latency", "loss", "set"]);
        assert_eq!(fault_kinds("app/1->db"), fault_kinds("app->db"));
        assert!(fault_kinds("app/2").contains(&"crash".to_owned()));
        assert_eq!(fault_kinds("nobody"), [""; 0]);
    }
}
