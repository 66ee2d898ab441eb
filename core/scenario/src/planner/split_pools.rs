//! Warns about connection pools that are split by instance although `per_instance` is off.

use netsplit_base::params::Path;
use netsplit_engine::plan::{Notice, Plan, PlannedFault, RouteSettings};

use super::balancing;
use crate::node_kinds;
use crate::policies::{follows_dns, per_instance_policy};
use crate::scenario::{Document, Scenario};

/// Returns a notice for each split pool that the document explicitly declares as shared, or whose split affects the outcome of a failover.
pub(crate) fn notices(document: &Document, scenario: &Scenario, plan: &Plan) -> Vec<Notice> {
    let route_notice = |index: usize| {
        let mut route_settings = plan.settings.iter().map(|settings| &settings.routes[index]);
        let settings = route_settings.find(|settings| settings.pools_per_instance)?;
        let name = &plan.shape.topology.routes[index].name;
        let pool = scenario.calls.get(name)?.connections.as_ref()?;
        let (start, end) = plan.shape.routes[index].endpoints;
        let path = Path::root().child(&format!("calls.{name}.connections.per_instance"));
        let callee = node_kinds::of(scenario.nodes.get(name.split_once("->")?.1)?);
        let replicas = plan.shape.topology.nodes[plan.shape.routes[index].to as usize].processes();
        let hits_callee = |fault: &PlannedFault| {
            let mut processes = fault.processes.iter();
            fault.dynamic_target.is_some()
                || !fault.links.is_empty()
                || processes.any(|process| replicas.contains(process))
        };
        let hides_failover = callee.traits().is_store
            && callee.has_failover_monitor()
            && plan.faults.iter().any(hits_callee)
            && !follows_dns(settings);
        let is_explicit = document.get(path.as_str()).is_some();
        ((hides_failover || is_explicit) && !pool.per_instance && end - start > 1).then(|| {
            let (cause, fix) = split_reason(scenario, name, settings);
            let value = if is_explicit { "is false" } else { "defaults to false" };
            let problem = format!("{value}, but the caller keeps a pool for each replica because of {cause}, so `size` applies to each, and connections to a failed replica do not block the others");
            Notice::new(&path, problem, format!("set `per_instance` to true{fix}"))
        })
    };
    let routes = 0..plan.shape.routes.len();
    routes
        .filter_map(|route| layout_change_notice(plan, route).or_else(|| route_notice(route)))
        .collect()
}

/// Warns about a `set` fault that would split a shared pool by instance, or merge per-instance pools.
fn layout_change_notice(plan: &Plan, route: usize) -> Option<Notice> {
    let mut layouts =
        plan.settings.iter().map(|settings| settings.routes[route].pools_per_instance);
    let initial_layout = layouts.next()?;
    layouts.any(|layout| layout != initial_layout).then(|| {
        let name = &plan.shape.topology.routes[route].name;
        let problem = "a `set` fault changes whether this call needs a pool per instance, but a caller keeps its pools until it restarts";
        Notice::new(&Path::root().child(&format!("calls.{name}.connections")), problem.to_owned(), "set `per_instance` to true")
    })
}

/// The reason why a pool is split, and advice on how to get a shared pool, if that is possible.
fn split_reason(
    scenario: &Scenario,
    name: &str,
    settings: &RouteSettings,
) -> (&'static str, &'static str) {
    let call = balancing::effective_call(scenario, name);
    let limits = call.limits_instances().then_some("`bulkhead.instance_permits`");
    let policy = per_instance_policy(&call);
    if follows_dns(settings) {
        ("follower reads", ", or read from the leader only")
    } else if let Some(policy) = limits.or(policy) {
        (policy, ", or remove that policy")
    } else if settings.has_primary {
        ("redirects to the leader", ", or use `dns` for one pool behind the leader's name")
    } else {
        ("requests that must reach a particular replica", "")
    }
}
