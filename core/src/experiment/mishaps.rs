//! What can go wrong with a part of a system.

use serde_json::{Value, json};

use super::plan;
use crate::params::{Field, Issues, Path};
use crate::scenario::{ControlState, Document, Editor, Fault, FaultKind, apply, parameters};

/// Everything that can go wrong with a part (a node, one of its processes, or a call), each as a fault with its defaults that begins at once.
pub fn mishaps(document: &Document, part: &str) -> Vec<Value> {
    let kinds = FaultKind::WORDS.iter();
    let setting = setting(document, part);
    let possible = kinds.filter_map(|kind| mishap(part, kind, setting.clone()));
    let runs = |fault: &Value| {
        let mut changed = document.clone();
        changed.intervene(fault.clone());
        plan(&changed).is_ok()
    };
    possible.filter(runs).collect()
}

/// A fault of a kind that hits a part, whatever that kind calls its targets.
fn mishap(part: &str, kind: &str, setting: Option<(String, Value)>) -> Option<Value> {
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
    // Only the issues matter: fields that this kind does not have.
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
    let mut own = document.clone();
    apply(&mut own, &state.name, &state.text).ok()?;
    let value = own.get(&state.name).cloned()?;
    Some((state.name, value))
}

/// The first number of a part that may change in the middle of a run.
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
        let found = mishaps(&crate::presets::first().document(), part);
        let kind = |fault: &Value| fault["fault"].as_str().unwrap_or_default().to_owned();
        found.iter().map(kind).collect()
    }

    #[test]
    fn what_can_go_wrong_follows_from_the_part() {
        let service = kinds("app");
        for kind in [
            "crash", "restart", "outages", "chaos", "pause", "slow", "cut", "latency", "loss",
            "errors", "clock", "set",
        ] {
            assert!(service.iter().any(|one| one == kind), "{kind}: {service:?}");
        }
        assert!(!service.contains(&"flush".to_owned()), "an app is no cache");
        assert_eq!(kinds("app->db"), ["cut", "latency", "loss", "set"]);
        assert!(kinds("app/2").contains(&"crash".to_owned()));
        assert!(kinds("nobody").is_empty());
    }
}
