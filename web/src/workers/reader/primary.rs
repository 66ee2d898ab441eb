//! Selects the parameters that the inspector shows first.

use netsplit_scenario::scenario::{ControlState, Document, Widget, parameters};

/// The client, node, call and fault keys that the inspector shows first, in display order.
#[rustfmt::skip]
const PRIMARY_KEYS: &[&str] = &[
    "product", "at", "lasts", "rate", "users", "reads", "mode", "replicas", "hit_ratio", "work", "read", "write", "timeout",
];

/// The maximum number of primary parameters per key. Additional service times and timeouts stay with their handler or call.
const MAX_PER_KEY: usize = 2;

/// Removes the primary parameters from `groups`, and adds the timeouts of `calls`.
pub(super) fn extract_primary(
    groups: &mut [Vec<ControlState>],
    calls: &[(String, String)],
    document: &Document,
    original: &Document,
) -> Vec<ControlState> {
    let mut primary = Vec::new();
    for key in PRIMARY_KEYS {
        for group in &mut *groups {
            let matching_states = group.extract_if(.., |state| primary_label(state, key).is_some());
            primary.extend(matching_states.take(MAX_PER_KEY).map(|state| ControlState {
                label: primary_label(&state, key).unwrap_or_default(),
                ..state
            }));
        }
    }
    for (call, call_label) in calls.iter().take(MAX_PER_KEY) {
        let call_parameters = parameters(document, original, &format!("calls.{call}"));
        let timeout =
            call_parameters.into_iter().find(|state| primary_label(state, "timeout").is_some());
        let label = format!("Timeout ({})", call_label.replace("->", " \u{2192} "));
        primary.extend(timeout.map(|state| ControlState { label, ..state }));
    }
    primary
}

/// Returns the label to show in the primary section, or `None` if `state` is not a primary parameter for `key`.
fn primary_label(state: &ControlState, key: &str) -> Option<String> {
    if state.editor == Widget::Part || state.name.rsplit('.').next() != Some(key) {
        return None;
    }
    match state.name.split('.').collect::<Vec<_>>()[..] {
        ["nodes", _, "handlers", "any", _, "work"] | ["nodes", _, "work"] => {
            Some("Service time".to_owned())
        }
        ["nodes", _, "handlers" | "endpoints", handler, _, "work"] => {
            Some(format!("Service time ({handler})"))
        }
        ["nodes", _, "read" | "write"] if state.editor == Widget::Text => {
            Some(format!("{} time", state.label))
        }
        ["nodes", _, "replication", "mode"] => Some("Replication".to_owned()),
        // The users of an open loop are optional, and rarely set.
        ["workload", _, "users"] if state.optional => None,
        ["nodes" | "calls" | "workload", _, _]
        | ["faults", _, "at" | "lasts"]
        | ["workload", _, "mix", "reads"]
        | ["nodes", _, "replication" | "replicated", "replicas"] => Some(state.label.clone()),
        _ => None,
    }
}
