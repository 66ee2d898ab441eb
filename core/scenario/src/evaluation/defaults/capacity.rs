//! Default limits that a run has reached.

use netsplit_base::unit::Unit;

use super::symptom::{Family, Symptom};
use super::{Context, Finding};
use crate::node_kinds::{self, longest_wait};

/// The partitions of a log are unevenly loaded, so a subscription is saturated from this ratio of its limit.
const SATURATED: f64 = 0.7;

/// A topic that keeps fewer events in flight than its subscriber has threads.
pub(super) fn events_in_flight(context: &Context<'_>, symptom: &Symptom<'_>) -> Option<Finding> {
    if symptom.family != Family::Backlog {
        return None;
    }
    let (plan, wait) = (context.facts.plan, longest_wait(context.facts)?);
    let route = plan.shape.routes[usize::from(wait.route)];
    let (broker, subscriber) = (context.name(route.from), context.name(route.to));
    let [source, sink] =
        [broker, subscriber].map(|name| node_kinds::of(&context.scenario.nodes[name]));
    let threads = sink.concurrency()? * sink.hosting().processes();
    let is_disturbed = plan
        .faults
        .iter()
        .any(|fault| fault.effect.is_some() && fault.from < wait.to && wait.from < fault.to);
    let mut topics = source.topics();
    topics.retain(|topic| {
        !is_disturbed
            && source
                .subscribers(topic)
                .iter()
                .any(|name| name == subscriber)
    });
    topics.iter().find_map(|topic| {
        let path = context.unset(format!("nodes.{broker}.topics.{topic}.parallel"))?;
        let limit = context.value(&path)?.as_f64()?;
        (wait.in_flight >= SATURATED * limit && f64::from(threads) > limit.max(wait.in_flight + 0.5)).then(|| Finding {
            evidence: format!(
                "Events waited up to {} for delivery: the topic keeps at most {limit} events in flight for the {threads} threads of {subscriber}",
                Unit::Seconds.print((wait.to - wait.from).as_secs())
            ),
            path,
            value: Some(threads.min(10_000).to_string()),
        })
    })
}

/// True if more threads would shorten a node's queue: no fault, CPU limit or queue of a callee holds those that it has.
pub(super) fn lacks_threads(context: &Context<'_>, node: u16) -> bool {
    let (plan, recording) = (context.facts.plan, context.facts.recording);
    let window = |node: u16| &recording.windows[usize::from(node)];
    let has_fault = plan
        .faults
        .iter()
        .any(|fault| fault.effect.is_some() && fault.does_something());
    let waits_for_callee = plan.shape.routes.iter().any(|route| {
        route.from == node
            && route.to != node
            && 4 * window(route.to).queue_area > window(node).slot_area
    });
    !has_fault && !waits_for_callee && !recording.cpus.contains_key(&node)
}
