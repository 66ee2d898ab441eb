//! Calls whose failure no client sees, although it loses data.

use std::collections::BTreeSet;

use netsplit_engine::plan::{Op, Plan, Program, RoutePlan};

/// The routes on which handlers publish to brokers.
pub(super) fn publishes(plan: &Plan) -> Vec<usize> {
    let traits = |node: u16| &plan.shape.traits[usize::from(node)];
    let is_publish =
        |route: &RoutePlan| traits(route.from).takes_events && traits(route.to).calls_later;
    let routes = plan.shape.routes.iter().enumerate();
    routes
        .filter_map(|(index, route)| is_publish(route).then_some(index))
        .collect()
}

/// The routes to persistent stores that an `async` step calls, directly or through services that have no other callers.
pub(super) fn store_calls(plan: &Plan) -> Vec<usize> {
    let routes = &plan.shape.routes;
    let mut found = async_routes(plan);
    loop {
        let is_background = |node: u16| {
            let incoming = (0..routes.len()).filter(|own| routes[*own].to == node);
            let mut incoming = incoming.peekable();
            !plan.shape.traits[usize::from(node)].calls_later
                && incoming.peek().is_some()
                && incoming.all(|own| found.contains(&own))
        };
        let is_new = |own: &usize| !found.contains(own) && is_background(routes[*own].from);
        let Some(next) = (0..routes.len()).find(is_new) else {
            break;
        };
        found.insert(next);
    }
    let is_store = |route: &usize| {
        let traits = &plan.shape.traits[usize::from(routes[*route].to)];
        traits.keeps_writes && !traits.calls_later && !traits.grants_locks
    };
    found.into_iter().filter(is_store).collect()
}

fn async_routes(plan: &Plan) -> BTreeSet<usize> {
    let nodes = plan.settings[0].nodes.iter();
    let programs = nodes.flat_map(|node| node.handlers.all());
    programs
        .flat_map(Program::used_ops)
        .filter(|(op, usage)| usage.is_async || matches!(op, Op::Async(_)))
        .flat_map(|(op, _)| op.routes())
        .map(|route| usize::from(*route))
        .collect()
}
