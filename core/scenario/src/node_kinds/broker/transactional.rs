//! Recognises consumers whose only output is a transactional publish.

use netsplit_engine::plan::{Op, Plan};
use netsplit_engine::vocabulary::Verb;

use super::plan::Settings;

/// True if a process only consumes events, and publishes transactionally for each. Its write is that publish, which the broker commits
/// once, so a repeated execution is no duplicate write.
pub fn is_transactional_consumer(plan: &Plan, process: u32) -> bool {
    let node = plan.shape.processes[process as usize].node;
    let handlers = &plan.settings[0].nodes[usize::from(node)].handlers;
    let mut inbound = plan.shape.routes.iter().enumerate().filter(|(_, route)| route.to == node);
    inbound.all(|(route, _)| {
        let mut subscriptions = plan
            .nodes_with::<Settings>()
            .flat_map(|(_, settings)| &settings.subscriptions)
            .filter(|subscription| subscription.route as usize == route)
            .peekable();
        subscriptions.peek().is_some()
            && subscriptions.all(|subscription| {
                let ops = handlers.of(Verb::Event, subscription.topic).ops();
                ops.iter().any(|op| matches!(op, Op::Enclose(_)))
            })
    })
}
