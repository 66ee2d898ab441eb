//! Cross-field validation: unknown names, call cycles, event loops and empty time windows.

use std::cell::LazyCell;
use std::ops::Deref;

use netsplit_base::params::{Field, Issues, Path, is_name, shorten, unknown};
use netsplit_base::time::Span;
use serde_json::Value;

use super::calls;
use crate::node_kinds;
use crate::scenario::control_target::{is_gone, missing_targets};
use crate::scenario::reserved::is_reserved;
use crate::scenario::{Control, Scenario, may_set, numeric_kind, unmet_condition};

/// The maximum number of nodes that a scenario may have.
const MAX_NODES: usize = 200;
/// The maximum number of processes.
const MAX_PROCESSES: u32 = 2000;
/// The maximum number of request types. Request types and topics share one byte-sized ID space.
const MAX_REQUEST_TYPES: usize = 200;
/// The maximum number of faults.
pub(crate) const MAX_FAULTS: usize = 1000;
/// The maximum number of SLOs.
const MAX_SLOS: usize = 500;

/// Reports all cross-field errors in a scenario. Individual values have already passed their range checks.
pub(super) fn check(scenario: &Scenario, issues: &mut Issues) {
    check_sizes(scenario, issues);
    check_window(scenario, issues);
    check_nodes(scenario, issues);
    check_workload(scenario, issues);
    check_network(scenario, issues);
    super::policies::check(scenario, issues);
    // Looking up the target of a control takes quadratic time in the number of nodes.
    if scenario.nodes.len() <= MAX_NODES {
        check_controls(scenario, issues);
    }
    if issues.is_empty() {
        crate::node_kinds::endpoints::check_cycles(scenario, issues);
    }
    if issues.is_empty() {
        crate::node_kinds::check_event_loops(scenario, issues);
    }
}

fn check_sizes(scenario: &Scenario, issues: &mut Issues) {
    let nodes = Path::root().child("nodes");
    if scenario.nodes.is_empty() || scenario.nodes.len() > MAX_NODES {
        issues.add(
            &nodes,
            format!("expected 1 to {MAX_NODES} nodes, found {}", scenario.nodes.len()),
        );
    }
    let processes = scenario.nodes.iter();
    let processes: u32 = processes
        .map(|(name, node)| super::deployments::hosting(scenario, name, node).processes())
        .sum();
    if processes > MAX_PROCESSES {
        issues.add(
            &nodes,
            format!("expected at most {MAX_PROCESSES} instances in total, found {processes}"),
        );
    }
    if scenario.requests.len() > MAX_REQUEST_TYPES {
        let count = scenario.requests.len();
        let problem = format!(
            "expected at most {MAX_REQUEST_TYPES} request types, found {count}; merge similar request types into one, and use a weighted `branch` step in its handler"
        );
        issues.add(&Path::root().child("requests"), problem);
    }
    if scenario.faults.len() > MAX_FAULTS {
        let count = scenario.faults.len();
        issues.add(
            &Path::root().child("faults"),
            format!("expected at most {MAX_FAULTS} faults, found {count}"),
        );
    }
    if scenario.objectives.len() > MAX_SLOS {
        let problem =
            format!("expected at most {MAX_SLOS} SLOs, found {}", scenario.objectives.len());
        issues.add(&Path::root().child("objectives"), problem);
    }
}

fn check_window(scenario: &Scenario, issues: &mut Issues) {
    let unmeasured_time = scenario.warm_up.unwrap_or(Span::ZERO) + scenario.cool_down;
    if unmeasured_time >= scenario.duration {
        let problem = format!(
            "expected a duration longer than warm-up and cool-down together ({unmeasured_time}), found {}",
            scenario.duration
        );
        issues.add(&Path::root().child("duration"), problem);
    }
}

fn check_nodes(scenario: &Scenario, issues: &mut Issues) {
    for (name, node) in &scenario.nodes {
        let path = Path::root().child("nodes").child(name);
        check_name(name, &path, issues);
        let kind = node_kinds::of(node);
        check_zones(kind.hosting().zones, &path.child("zones"), issues);
        kind.check(node_kinds::validation_site(scenario, name), &path, issues);
    }
}

fn check_zones(zones: &[String], path: &Path, issues: &mut Issues) {
    for zone in zones {
        if zone.split('/').filter(|part| !part.is_empty()).count() != 2 {
            let zone = shorten(zone);
            issues.add(path, format!("expected region/zone, such as eu/a, found \"{zone}\""));
        }
    }
    if zones.is_empty() {
        issues.add(path, "expected at least one zone, such as eu/a, found none");
    }
}

fn check_name(name: &str, path: &Path, issues: &mut Issues) {
    if !is_name(name) {
        issues.add(
            path,
            format!(
                "expected a name of 1 to 40 characters from a-z, 0-9, - and _, found \"{}\"",
                shorten(name)
            ),
        );
    }
}

fn check_workload(scenario: &Scenario, issues: &mut Issues) {
    let root = Path::root().child("workload");
    for name in scenario.workload.keys() {
        let node = scenario.nodes.get(name);
        if !node.is_some_and(|node| node_kinds::of(node).traits().sends) {
            issues.add(
                &root.child(name),
                format!("expected the name of a client node, found \"{}\"", shorten(name)),
            );
        }
    }
}

/// Reports policies for calls that no node makes, under any option of a control.
///
/// This check is separate because interventions add no calls, and are checked without the controls.
pub(super) fn check_calls(scenario: &Scenario, issues: &mut Issues) {
    let optional_calls = call_names(&calls::added_by_controls(scenario));
    let configured_calls = scenario.calls.keys().filter(|name| !optional_calls.contains(name));
    let path = Path::root().child("calls");
    let actual_calls = [calls::all(scenario), calls::discovery_lookups(scenario)].concat();
    check_known_calls(configured_calls, &call_names(&actual_calls), &path, issues);
}

fn call_names(pairs: &[(String, String)]) -> Vec<String> {
    let pairs = pairs.iter();
    pairs.map(|(caller, callee)| format!("{caller}->{callee}")).collect()
}

fn check_network(scenario: &Scenario, issues: &mut Issues) {
    let peers = calls::nodes_with_peers(scenario).map(calls::peer_route_name);
    let route_names: Vec<_> = call_names(&calls::all(scenario)).into_iter().chain(peers).collect();
    check_known_calls(
        scenario.network.links.keys(),
        &route_names,
        &Path::root().child("network").child("links"),
        issues,
    );
    super::message_times::check(scenario, &route_names, issues);
    for pair in scenario.network.regions.keys() {
        if pair.split('~').filter(|part| !part.is_empty()).count() != 2 {
            let path = Path::root().child("network").child("regions").child(pair);
            issues.add(
                &path,
                format!("expected a pair of regions such as eu~us, found \"{}\"", shorten(pair)),
            );
        }
    }
}

fn check_known_calls<'a>(
    keys: impl Iterator<Item = &'a String>,
    valid_names: &[String],
    path: &Path,
    issues: &mut Issues,
) {
    for key in keys.filter(|key| !valid_names.contains(key)) {
        issues.add(&path.child(key), unknown("call", key, valid_names.iter().map(String::as_str)));
    }
}

fn check_controls(scenario: &Scenario, issues: &mut Issues) {
    let mut names: Vec<&str> = Vec::new();
    // Serialising a scenario takes longer than the rest of planning, and many controls do not need it.
    let json = LazyCell::new(|| scenario.write());
    for (index, control) in scenario.controls.iter().enumerate() {
        let path = Path::root().child("controls").child(&index.to_string());
        if !control.is_standard() {
            check_name(&control.name, &path.child("name"), issues);
        }
        if is_reserved(&control.name) || names.contains(&control.name.as_str()) {
            issues.add(
                &path.child("name"),
                format!(
                    "expected a unique control name, found {}, which another control or a URL parameter already uses",
                    shorten(&control.name)
                ),
            );
        }
        names.push(&control.name);
        check_control(scenario, &json, control, &path, issues);
    }
}

/// Checks that a slider's bounds and step have the right unit, and that the bounds are in order.
fn check_slider_range(scenario: &Scenario, control: &Control, path: &Path, issues: &mut Issues) {
    let Some(kind) = numeric_kind(control, scenario) else {
        return;
    };
    let magnitude = |value: &Option<Value>| value.as_ref().and_then(|value| kind.magnitude(value));
    for (name, value) in [("from", &control.from), ("to", &control.to), ("step", &control.step)] {
        if let Some(raw_value) = value
            && magnitude(value).is_none()
        {
            let text = raw_value.as_str().map_or_else(|| raw_value.to_string(), str::to_owned);
            let parse_error = kind.parse(&text).err();
            let problem = parse_error.unwrap_or_else(|| {
                format!(
                    "expected a value of the parameter's type and within its range, found {}",
                    shorten(&text)
                )
            });
            issues.add(&path.child(name), problem);
        }
    }
    let [from, to, step] = [&control.from, &control.to, &control.step].map(magnitude);
    if let Some((from, to)) = from.zip(to)
        && from > to
    {
        let problem = format!(
            "expected a slider maximum of at least {} (the value of `from`), found {}",
            kind.print(from),
            kind.print(to)
        );
        issues.add(&path.child("to"), problem);
    }
    if step.is_some_and(|step| step <= 0.0) {
        issues.add(&path.child("step"), "expected a slider step size above 0, found 0 or less");
    }
}

fn check_control(
    scenario: &Scenario,
    json: &impl Deref<Target = Value>,
    control: &Control,
    path: &Path,
    issues: &mut Issues,
) {
    if control.path.is_none() == control.options.is_empty() {
        let found = if control.path.is_some() { "both" } else { "neither" };
        issues.add(
            path,
            format!("expected a control with either `path` or `options`, found {found}"),
        );
    }
    if control.template.is_some() && control.default.is_none() {
        issues.add(
            &path.child("default"),
            "expected a default value for a control with a `template`, found none; add `default`",
        );
    }
    let invalid_paths = missing_targets(control, scenario, json).into_iter();
    // The parameters of a hidden control need not exist.
    let is_active = control.when.is_empty() || unmet_condition(control, json).is_none();
    let conditions = control.when.keys();
    let invalid_conditions = conditions.filter(|target| !may_set(scenario, json, target));
    // Suggesting a path walks the whole scenario, so it is done only for issues that will be shown.
    let targets = invalid_paths.filter(|_| is_active).chain(invalid_conditions);
    for target in targets.filter(|target| !is_gone(scenario, json, target)).take(issues.room()) {
        let problem = format!(
            "{} (in the path {})",
            crate::scenario::unknown_path_error(scenario, target),
            shorten(target)
        );
        issues.add(&path.child("path"), problem);
    }
    check_slider_range(scenario, control, path, issues);
    let names = scenario.controls.iter().map(|control| control.name.as_str());
    if let Some(upper_bound_control) = &control.at_most
        && !names.clone().any(|name| name == upper_bound_control)
    {
        issues.add(&path.child("at_most"), unknown("control", upper_bound_control, names));
    }
}
