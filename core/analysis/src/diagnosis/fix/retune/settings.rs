//! Finds the settings of the policies of the failing flow.

use netsplit_base::params::{Field, Param};
use netsplit_base::summary::RouteSummary;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::{Cause, Place};
use netsplit_scenario::scenario::needs::inactive_parameters_in;
use netsplit_scenario::scenario::settings::{Role, Setting as Facts, Tuning};
use netsplit_scenario::scenario::value_at;
use serde_json::Value;

use crate::diagnosis::fix::cures::upstream_routes;
use crate::diagnosis::fix::mechanisms::mechanism_settings;
use crate::diagnosis::fix::trials::Trials;
use crate::distinct::distinct;
use crate::guidance::advisor::system::System;
use crate::guidance::simulator::Run;

/// One value of a node's or call's policy.
pub(super) struct Setting<'a> {
    pub(super) path: String,
    /// The path within the owner.
    pub(super) key: String,
    /// The user's value.
    pub(super) value: &'a Value,
    /// The value that the search has given it, if that differs.
    pub(super) changed_value: Option<&'a Value>,
    /// The object that holds the value.
    pub(super) siblings: &'a Value,
    pub(super) param: Param,
    pub(super) facts: &'static Facts,
    /// The node that the call reaches; `None` for a node.
    pub(super) callee: Option<u16>,
    /// True if it is a setting of a mechanism in the chain of causes.
    pub(super) is_relevant: bool,
    /// The results of the call; `None` for a node.
    route: Option<&'a RouteSummary>,
}

impl Setting<'_> {
    /// The first key, such as `retry`.
    pub(super) fn policy(&self) -> &str {
        self.key.split('.').next().unwrap_or_default()
    }

    /// False if no attempt of the call has timed out.
    pub(super) fn may_expire(&self) -> bool {
        self.route.is_none() || self.failures().contains(&Outcome::Timeout)
    }

    /// The ways in which the call's attempts have failed, the most frequent first.
    pub(super) fn failures(&self) -> Vec<Outcome> {
        let counts = self.route.iter().flat_map(|route| route.outcomes.iter().zip(Outcome::ALL));
        let mut failures: Vec<_> =
            counts.filter(|(count, outcome)| **count > 0 && outcome.is_failure()).collect();
        failures.sort_by_key(|(count, _)| std::cmp::Reverse(**count));
        failures.into_iter().map(|(_, outcome)| outcome).collect()
    }
}

/// The calls and nodes between the users and the causes, the nearest to a cause first. Without a cause, all are suspects.
fn way(system: &System<'_>, causes: &[Cause]) -> (Vec<u16>, Vec<u16>) {
    let shape = &system.plan.shape;
    let mut nodes = distinct(causes.iter().map(|cause| cause.place.node(shape)));
    if causes.is_empty() {
        nodes.extend(system.nodes().map(|(index, ..)| index));
    }
    let named = causes.iter().filter_map(|cause| match cause.place {
        Place::Call(route) => system.calls().find(|call| call.route == route),
        Place::Process(_) => None,
    });
    let incoming = nodes.iter().flat_map(|node| system.calls_to(*node));
    let mut routes =
        upstream_routes(system, &distinct(named.chain(incoming).map(|call| call.route)));
    let outgoing: Vec<_> = system.calls().filter(|call| nodes.contains(&call.from)).collect();
    for call in routes.iter().map(|route| system.call(*route)) {
        nodes.push(call.from);
        let registry = call.settings.discovery.map(|discovery| system.call(discovery.registry).to);
        nodes.extend(registry);
    }
    routes.extend(outgoing.iter().map(|call| call.route));
    (distinct(routes), distinct(nodes))
}

/// The settings that the user wrote, and the defaults in the user's policies that the causes rest on.
pub(super) fn on_the_way<'a>(
    trials: &'a Trials<'_>,
    system: &'a System<'_>,
    run: &'a Run,
    causes: &[Cause],
) -> Vec<Setting<'a>> {
    let json = &system.expanded_json;
    let relevant_paths = relevant_paths(system, causes);
    let inactive = inactive_parameters_in(&system.scenario, json);
    let is_written = |path: &str| trials.design().get(path).is_some();
    let mut settings = Vec::new();
    for (section, owner, route, key) in keys(system, run, causes) {
        let path = format!("{section}.{owner}.{key}");
        let facts = Facts::in_design(json, &path);
        let facts = facts.filter(|it| it.role == Role::Policy && it.tuning != Tuning::Fixed);
        let Some(((parent, _), facts)) = path.rsplit_once('.').zip(facts) else { continue };
        let (Some(value), Some(siblings)) = (value_at(json, &path), value_at(json, parent)) else {
            continue;
        };
        let is_relevant = relevant_paths.iter().any(|relevant| is_within(&path, relevant));
        let is_in_written_policy = key.contains('.')
            && (route.is_some() || key.starts_with("limit."))
            && is_written(parent);
        if (is_written(&path) || is_relevant && is_in_written_policy)
            && let Some(own_value) = value_at(&trials.original, &path)
            && inactive.iter().all(|(idle, _)| !is_within(&path, idle))
            && let Some(param) = system.scenario.find(&path.split('.').collect::<Vec<_>>())
        {
            let callee = system.calls().find(|call| call.name == owner).map(|call| call.to);
            let changed_value = (value != own_value).then_some(value);
            settings.push(Setting {
                path,
                key,
                value: own_value,
                changed_value,
                siblings,
                param,
                facts,
                callee,
                is_relevant,
                route,
            });
        }
    }
    settings.retain(|setting| {
        let policy =
            setting.route.map(|route| format!("calls.{}.{}", route.route, setting.policy()));
        policy.and_then(|path| Facts::at(&path)).is_none_or(|it| it.tuning != Tuning::OnFailure)
            || setting.key.ends_with("slow")
            || !setting.failures().is_empty()
    });
    settings
}

/// The section, the owner, the results of a call, and the key of each value in a policy.
type Key<'a> = (&'static str, &'a str, Option<&'a RouteSummary>, String);

fn keys<'a>(system: &'a System<'_>, run: &'a Run, causes: &[Cause]) -> Vec<Key<'a>> {
    let (mut routes, nodes) = way(system, causes);
    let nodes = flow(system, nodes);
    let results = |name: &str| run.routes.iter().find(|route| route.route == name);
    // Beside the way, only a call that fails can be at fault.
    let fails = |route: &RouteSummary| {
        route
            .outcomes
            .iter()
            .zip(Outcome::ALL)
            .any(|(count, outcome)| *count > 0 && outcome.is_failure())
    };
    let beside = system
        .calls()
        .filter(|call| nodes.contains(&call.from) && results(call.name).is_some_and(fails));
    routes.extend(beside.map(|call| call.route));
    let mut keys = Vec::new();
    for call in distinct(routes).into_iter().map(|route| system.call(route)) {
        let leaves = leaves(&system.expanded_json["calls"][call.name]).into_iter();
        keys.extend(leaves.map(|key| ("calls", call.name, results(call.name), key)));
    }
    for name in nodes.into_iter().map(|node| system.node(node).name.as_str()) {
        let leaves = leaves(&system.expanded_json["nodes"][name]).into_iter();
        keys.extend(leaves.map(|key| ("nodes", name, None, key)));
    }
    keys
}

/// These nodes, the nodes from which work reaches them, and then all that any of them uses.
fn flow(system: &System<'_>, mut nodes: Vec<u16>) -> Vec<u16> {
    for is_upstream in [true, false] {
        let mut next = 0;
        while let Some(node) = nodes.get(next).copied() {
            for route in &system.plan.shape.routes {
                let (near, far) =
                    if is_upstream { (route.to, route.from) } else { (route.from, route.to) };
                if near == node && !nodes.contains(&far) {
                    nodes.push(far);
                }
            }
            next += 1;
        }
    }
    nodes
}

/// The paths of the values in an object, at any depth. A list is one value, unless it holds objects such as steps.
fn leaves(parent: &Value) -> Vec<String> {
    let entries = parent.as_object().into_iter().flatten().map(|(key, value)| (key.clone(), value));
    let items = parent.as_array().into_iter().flatten().enumerate();
    let items =
        items.filter(|(_, item)| item.is_object()).map(|(index, item)| (index.to_string(), item));
    let mut paths = Vec::new();
    for (key, value) in entries.chain(items) {
        let inner = leaves(value);
        paths.extend(inner.iter().map(|inner| format!("{key}.{inner}")));
        paths.extend((inner.is_empty() && !value.is_object()).then_some(key));
    }
    paths
}

fn relevant_paths(system: &System<'_>, causes: &[Cause]) -> Vec<String> {
    let mut paths = Vec::new();
    for cause in causes {
        let node = cause.place.node(&system.plan.shape);
        let is_at_place =
            |route| matches!(cause.place, Place::Process(_)) || cause.place == Place::Call(route);
        let calls = system.calls_to(node).filter(|call| is_at_place(call.route));
        for call in calls.map(|call| call.name).chain([""]) {
            let settings = mechanism_settings(cause.mechanism, &system.node(node).name, call);
            paths.extend(settings.into_iter().map(|(path, _)| path));
        }
    }
    paths
}

/// True if `path` is `group` or lies in it.
fn is_within(path: &str, group: &str) -> bool {
    path.strip_prefix(group).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}
