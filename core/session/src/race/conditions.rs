//! Tells a scenario's conditions, which the sides of a race share, from its design.

use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::{Control, Document, Scenario, canonical_path};

/// True if `path` is `ancestor`, or lies below it.
pub(super) fn is_within(path: &str, ancestor: &str) -> bool {
    path.strip_prefix(ancestor).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Every path that a control can set.
pub(super) fn control_paths(control: &Control) -> impl Iterator<Item = &String> {
    let option_paths = control.options.iter().flat_map(|option| option.set.keys());
    control.path.iter().chain(&control.also).chain(option_paths)
}

/// True if the control can set this path, or a group that contains it.
pub(super) fn sets(control: &Control, path: &str) -> bool {
    control_paths(control).any(|target| is_within(path, target))
}

/// True if one of these controls or parameters sets the path.
pub(super) fn is_set_by(names: &[String], document: &Document, path: &str) -> bool {
    let Ok(scenario) = document.scenario() else { return false };
    names.iter().any(|name| match scenario.controls.iter().find(|control| control.name == *name) {
        Some(control) => sets(control, path),
        None => is_within(path, &canonical_path(document.value(), name)),
    })
}

/// True if a canonical path describes what a design faces: latency, load, faults, the run's length or its SLOs.
pub(super) fn is_condition(scenario: &Scenario, path: &str) -> bool {
    let keys: Vec<_> = path.split('.').collect();
    match keys[..] {
        [name, ..] if PartSlider::parse(name).is_some() => true,
        ["workload", _, "to" | "tokens", ..] | ["requests", _, "priority"] => false,
        [
            "faults" | "network" | "global" | "workload" | "requests" | "objectives" | "duration"
            | "warm_up" | "cool_down",
            ..,
        ]
        | ["nodes", _, "refuse"] => true,
        _ => scenario
            .controls
            .iter()
            .any(|control| control.replaces.is_some() && sets(control, path)),
    }
}

/// True if a control changes the design.
pub(super) fn is_design_control(scenario: &Scenario, control: &Control) -> bool {
    control_paths(control).any(|path| !is_condition(scenario, path))
}
