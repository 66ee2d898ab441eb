//! Finds the saga steps that only read data, and so leave nothing to undo.

use netsplit_base::collections::SortedSet;
use netsplit_engine::plan::{Op, Plan};
use netsplit_engine::protocols::saga::CallTarget;
use netsplit_engine::simulation::call::accesses::transaction_writes;
use netsplit_engine::vocabulary::{RequestKind, Verb};

/// True if an action reads data, and can neither write any nor publish an event, under any settings of the run.
pub(super) fn only_reads(plan: &Plan, action: CallTarget, kind: RequestKind) -> bool {
    let callee = |route: u16| plan.shape.routes[usize::from(route)].to;
    if let Some(index) = action.transaction {
        return !transaction_writes(plan, callee(action.route), index);
    }
    let mut has_read = false;
    let mut visited = SortedSet::new();
    let mut pending = vec![(callee(action.route), action.endpoint, Verb::Write)];
    while let Some((node, endpoint, verb)) = pending.pop() {
        has_read |= verb == Verb::Read;
        if is_stateful(plan, node) {
            if verb == Verb::Read {
                continue;
            }
            return false;
        }
        if !visited.insert((node, endpoint, verb == Verb::Read)) {
            continue;
        }
        let inherited = if plan.shape.traits[usize::from(node)].forwards { endpoint } else { 0 };
        let versions = plan.settings.iter().map(|settings| &settings.nodes[usize::from(node)]);
        for op in versions.flat_map(|node| node.handlers.at(endpoint, verb, kind).ops()) {
            match *op {
                Op::Transaction { route, number, .. }
                    if !transaction_writes(plan, callee(route), number) =>
                {
                    has_read = true;
                }
                Op::Transaction { .. }
                | Op::CompareAndSet(_)
                | Op::Publish { .. }
                | Op::Enclose(_) => return false,
                Op::Lock(_) | Op::Unlock(_) | Op::Put { .. } => {}
                Op::Read(route) => pending.push((callee(route), 0, Verb::Read)),
                _ => pending.extend(
                    op.routes()
                        .iter()
                        .map(|route| (callee(*route), op.endpoint().unwrap_or(inherited), verb)),
                ),
            }
        }
    }
    has_read
}

/// True if no chain of calls leads from a node to data.
pub(super) fn is_without_data(plan: &Plan, start: u16) -> bool {
    let mut nodes = vec![start];
    let mut next = 0;
    while let Some(&node) = nodes.get(next) {
        for route in &plan.shape.routes_of[usize::from(node)] {
            let callee = plan.shape.routes[usize::from(*route)].to;
            nodes.extend((!nodes.contains(&callee)).then_some(callee));
        }
        next += 1;
    }
    nodes.iter().all(|node| !is_stateful(plan, *node))
}

/// True for a node that a write changes.
fn is_stateful(plan: &Plan, node: u16) -> bool {
    let traits = &plan.shape.traits[usize::from(node)];
    traits.keeps_writes
        || traits.is_store
        || traits.is_cache
        || traits.is_router
        || traits.has_protocol
}
