//! Faults that can hit a part of a system.

use std::slice::from_ref;

use netsplit_base::params::{Field, Issue, Issues, Path};
use netsplit_model::internal::has_service_time;
use netsplit_model::scenario::{
    ControlState, Document, Editor, Fault, FaultKind, apply, parameters,
};
use serde_json::{Value, json};

use super::plan;

/// Lists the faults that can be injected into `part`, which names a node, a process or a call. Each fault is scenario JSON
/// with default settings and a start time of 0 s.
#[doc(alias = "applicable_faults")]
pub fn mishaps(document: &Document, part: &str) -> Vec<Value> {
    let mut faults = candidates(document, part);
    let together = compatible_subset(document, faults.clone());
    faults.retain(|fault| {
        together.contains(fault) || validate_with(document, from_ref(fault)).is_ok()
    });
    faults
}

fn candidates(document: &Document, part: &str) -> Vec<Value> {
    let setting = setting(document, part);
    let node = part.split('/').next().unwrap_or(part);
    let scenario = document.scenario().ok();
    let node = scenario
        .as_ref()
        .and_then(|scenario| scenario.nodes.get(node));
    let kinds = FaultKind::WORDS.iter();
    kinds
        .filter(|kind| **kind != "slow" || node.is_none_or(has_service_time))
        .filter_map(|kind| build_fault(part, kind, setting.clone()))
        .collect()
}

/// A subset of the faults that is valid as a whole. Most faults are in it, which avoids planning each separately.
fn compatible_subset(document: &Document, mut faults: Vec<Value>) -> Vec<Value> {
    let existing = document
        .get("faults")
        .and_then(Value::as_array)
        .map_or(0, Vec::len);
    let place = |issue: &Issue| {
        let number = issue.path.strip_prefix("faults.")?.split('.').next()?;
        number.parse::<usize>().ok()?.checked_sub(existing)
    };
    while let Err(issues) = validate_with(document, &faults) {
        match issues.0.iter().find_map(place) {
            Some(blamed) if blamed < faults.len() => faults.remove(blamed),
            _ => return Vec::new(),
        };
    }
    faults
}

fn validate_with(document: &Document, faults: &[Value]) -> Result<(), Issues> {
    let mut changed = document.clone();
    for fault in faults {
        changed.intervene(fault.clone());
    }
    plan(&changed).map(drop)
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
    let is_cured = issues
        .0
        .iter()
        .all(|issue| map.remove(&issue.path).is_some());
    is_cured.then_some(fault)
}

/// Path and present value of a parameter that a fault could set.
fn setting(document: &Document, part: &str) -> Option<(String, Value)> {
    let state = parameter(document, part)?;
    let mut changed = document.clone();
    apply(&mut changed, &state.name, &state.text).ok()?;
    let value = changed.get(&state.name).cloned()?;
    Some((state.name, value))
}

/// The first numeric parameter of a node or call that a `set` fault can change.
fn parameter(document: &Document, part: &str) -> Option<ControlState> {
    let node = part.split('/').next().unwrap_or(part);
    let place = if part.contains("->") {
        "calls"
    } else {
        "nodes"
    };
    let listed = parameters(document, document, &format!("{place}.{node}"));
    let is_number = |state: &ControlState| {
        state.live && state.text != "none" && matches!(state.editor, Editor::Slider { .. })
    };
    listed.into_iter().find(is_number)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kinds(part: &str) -> Vec<String> {
        let faults = mishaps(&netsplit_model::presets::first().document(), part);
        let kind = |fault: &Value| fault["fault"].as_str().unwrap_or_default().to_owned();
        faults.iter().map(kind).collect()
    }

    #[test]
    fn individually_valid_faults_are_valid_together() {
        let document = netsplit_model::presets::first().document();
        for part in ["users", "app", "app/2", "db", "app->db"] {
            let mut alone = candidates(&document, part);
            let together = compatible_subset(&document, alone.clone());
            alone.retain(|fault| validate_with(&document, from_ref(fault)).is_ok());
            assert_eq!(together, alone, "{part}");
        }
    }

    #[test]
    fn applicable_faults_depend_on_the_target() {
        let service = kinds("app");
        for kind in [
            "crash", "restart", "outages", "chaos", "pause", "slow", "cut", "latency", "loss",
            "errors", "clock", "set",
        ] {
            assert!(
                service.iter().any(|offered| offered == kind),
                "{kind}: {service:?}"
            );
        }
        assert!(!service.contains(&"flush".to_owned()), "an app is no cache");
        assert_eq!(kinds("app->db"), ["cut", "latency", "loss", "set"]);
        assert!(kinds("app/2").contains(&"crash".to_owned()));
        assert!(kinds("nobody").is_empty());
    }
}
