//! The writes that a saga step's action makes whenever nothing fails.
//!
//! A write that was never sent leaves no record, so only the plan shows that a step has completed without it.

use netsplit_base::collections::SortedSet;
use netsplit_engine::plan::{Op, Plan, Program, Settings};
use netsplit_engine::protocols::saga::CallTarget;
use netsplit_engine::simulation::call::accesses::transaction_writes;
use netsplit_engine::vocabulary::{RequestKind, Verb};

use crate::stores::holds_data;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RequiredWrite {
    /// A plain write to this node.
    Plain(u16),
    Transaction {
        node: u16,
        index: u32,
    },
    /// A call to a handler further down, which is a write only if that handler has an effect.
    Handler {
        node: u16,
        endpoint: u16,
    },
}

/// The writes that the handlers of an action make under all settings of the run.
pub(super) fn required_writes(
    plan: &Plan,
    action: CallTarget,
    kind: RequestKind,
) -> Vec<RequiredWrite> {
    let versions = plan.settings.iter().map(|settings| walk(plan, settings, action, kind));
    let shared = versions.reduce(|mut shared, next| {
        shared.retain(|write| next.contains(write));
        shared
    });
    shared.unwrap_or_default()
}

fn walk(
    plan: &Plan,
    settings: &Settings,
    action: CallTarget,
    kind: RequestKind,
) -> Vec<RequiredWrite> {
    let callee = |route: u16| plan.shape.routes[usize::from(route)].to;
    let start = (callee(action.route), action.endpoint);
    let mut writes = Vec::new();
    let mut visited = SortedSet::new();
    let mut pending = vec![start];
    while let Some(handler @ (node, endpoint)) = pending.pop() {
        let traits = plan.shape.traits[usize::from(node)];
        if !visited.insert(handler) || traits.is_cache || traits.is_router {
            continue;
        }
        if holds_data(plan, node) {
            // The orchestrator itself sees the outcome of a direct call.
            writes.extend((handler != start).then_some(RequiredWrite::Plain(node)));
            continue;
        }
        writes.extend((handler != start).then_some(RequiredWrite::Handler { node, endpoint }));
        let program = settings.nodes[usize::from(node)].handlers.at(endpoint, Verb::Write, kind);
        for op in unconditional_ops(program) {
            if let Op::Transaction { route, number, .. } = *op
                && transaction_writes(plan, callee(route), number)
            {
                writes.push(RequiredWrite::Transaction { node: callee(route), index: number });
            } else if matches!(op, Op::Calls(_) | Op::Async(_) | Op::Endpoint { .. }) {
                let endpoint = op.endpoint().unwrap_or(if traits.forwards { endpoint } else { 0 });
                pending.extend(op.routes().iter().map(|route| (callee(*route), endpoint)));
            }
        }
    }
    writes
}

/// The instructions outside any `branch` or `else`, except those that another call may replace.
fn unconditional_ops(program: &Program) -> Vec<&Op> {
    let ops = program.ops();
    let mut unconditional = Vec::new();
    let mut index = 0;
    while let Some(op) = ops.get(usize::from(index)) {
        index = match op {
            Op::Jump(end) | Op::EndArm(end) => *end,
            // The end of the first arm leads past the others.
            Op::Branch(arms) if arms.len() > 1 => arms[1].1 - 1,
            Op::Fork(fork) if fork.count == 0 => fork.next,
            _ => {
                unconditional.extend((!has_substitute(program, index)).then_some(op));
                index + 1
            }
        };
    }
    unconditional
}

/// True if the instruction is in a `try` whose `else` makes a call.
fn has_substitute(program: &Program, index: u16) -> bool {
    let ops = program.ops();
    let is_call = |op: &Op| !op.routes().is_empty() && !matches!(op, Op::Unlock(_));
    program.on_failure(index).is_some_and(|fallback| {
        let start = usize::from(fallback.next);
        matches!(ops[start - 1], Op::Jump(end) if ops[start..end.into()].iter().any(is_call))
    })
}
