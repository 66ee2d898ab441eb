//! The nodes that no call leads to, and the faults that hit only nodes without a request. A pass says nothing about either.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::join_names;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, PlannedFault};

use crate::scenario::{Kind, Scenario, Step};

/// A message for each kind of idle node that a run has.
pub(super) struct IdleNodes {
    pub(super) unconnected: Option<String>,
    pub(super) faulted: Option<String>,
}

impl IdleNodes {
    pub(super) fn of(facts: &EvaluationContext<'_>, scenario: &Scenario) -> Self {
        let plan = facts.plan;
        let is_connected = spread(plan, scenario, &|_| true);
        let was_used = |route: usize| facts.recording.routes[route].was_used();
        let is_used = spread(plan, scenario, &was_used);
        // A standby is rightly idle, and so are the nodes that it would call.
        let is_tested = spread(plan, scenario, &|route| {
            let caller = usize::from(plan.shape.routes[route].from);
            was_used(route) || !is_used[caller] || leads_to_standby(plan, scenario, route)
        });
        let names = |nodes: &SortedSet<u16>| {
            let nodes = nodes.iter().map(|node| &plan.shape.topology.nodes[usize::from(*node)]);
            join_names(nodes.map(|node| node.label.as_str()))
        };
        let unconnected: SortedSet<u16> =
            (0..).zip(&is_connected).filter_map(|(node, is)| (!is).then_some(node)).collect();
        let mut faults = plan.faults.chunk_by(|fault, next| fault.origin == next.origin);
        let faulted = faults.find_map(|parts| {
            let active = parts.iter().filter(|fault| fault.does_something());
            let targets: SortedSet<u16> =
                active.flat_map(|fault| target_nodes(plan, fault)).collect();
            let is_idle = targets.iter().all(|node| !is_tested[usize::from(*node)]);
            (is_idle && targets.iter().any(|node| !unconnected.contains(node))).then(|| {
                format!(
                    "{} hits only {}, which got no request, so this run does not test that fault. Send it requests, or remove the fault.",
                    super::unexercised::fault_name(plan, &parts[0]),
                    names(&targets)
                )
            })
        });
        let unconnected = (!unconnected.is_empty()).then(|| {
            format!(
                "No call leads from a client to {}, so this run does not test that part of the design. Add a call, or remove that part.",
                names(&unconnected)
            )
        });
        Self { unconnected, faulted }
    }
}

/// True for a call of a balancer, or of a fallback in a handler.
fn leads_to_standby(plan: &Plan, scenario: &Scenario, route: usize) -> bool {
    let route = &plan.shape.routes[route];
    let [caller, callee] =
        [route.from, route.to].map(|node| &plan.shape.topology.nodes[usize::from(node)].name);
    match &scenario.nodes[caller].kind {
        Kind::Balancer(_) => true,
        Kind::Service(service) => {
            let steps = service.handlers.values().flatten().flat_map(Step::with_descendants);
            let fallbacks = steps.flat_map(|step| match step {
                Step::Try(guarded) => &guarded.r#else.0[..],
                _ => &[],
            });
            fallbacks
                .flat_map(Step::with_descendants)
                .any(|step| step.callees().contains(&callee.as_str()))
        }
        _ => false,
    }
}

/// For each node, true if the selected routes lead to it from a node that works of its own accord.
fn spread(plan: &Plan, scenario: &Scenario, is_selected: &dyn Fn(usize) -> bool) -> Vec<bool> {
    let kinds: Vec<_> = scenario.nodes.values().map(|node| &node.kind).collect();
    let mut is_reached: Vec<_> =
        kinds.iter().map(|kind| matches!(kind, Kind::Client(_) | Kind::Cluster(_))).collect();
    let mut callees = vec![Vec::new(); kinds.len()];
    for (_, route) in plan.shape.routes.iter().enumerate().filter(|(index, _)| is_selected(*index))
    {
        let [from, to] = [route.from, route.to].map(usize::from);
        callees[from].push(to);
        // A projection fetches its work from the event store that it follows.
        if matches!(kinds[from], Kind::Projection(_)) {
            callees[to].push(from);
        }
    }
    let mut pending: Vec<_> = (0..kinds.len()).filter(|node| is_reached[*node]).collect();
    while let Some(node) = pending.pop() {
        for callee in &callees[node] {
            pending.extend((!std::mem::replace(&mut is_reached[*callee], true)).then_some(*callee));
        }
    }
    is_reached
}

/// The nodes of a fault's processes and leaders, and the callees of its links.
pub(super) fn target_nodes(plan: &Plan, fault: &PlannedFault) -> impl Iterator<Item = u16> {
    let shape = &plan.shape;
    let of_processes =
        fault.processes.iter().map(|process| shape.processes[*process as usize].node);
    let of_links = (fault.links.iter())
        .map(|link| shape.routes[shape.topology.links[*link as usize].route as usize].to);
    let leaders = fault.dynamic_target.iter().flat_map(|target| &target.leaders);
    of_processes.chain(of_links).chain(leaders.map(|leader| leader.store))
}
