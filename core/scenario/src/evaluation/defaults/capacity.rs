//! Default limits that a run has reached.

use netsplit_base::unit::Unit;
use netsplit_engine::plan::sliders::injected_faults;

use super::symptom::Symptom;
use super::{Context, Finding};
use crate::cause::Family;
use crate::node_kinds::{self, longest_wait};

/// The partitions of a log are unevenly loaded, so a subscription is saturated from this ratio of its limit.
const SATURATION_RATIO: f64 = 0.7;

/// A topic that keeps fewer events in flight than its subscriber has threads.
pub(super) fn low_topic_parallelism(
    context: &Context<'_>,
    symptom: &Symptom<'_>,
) -> Option<Finding> {
    if symptom.family != Family::Backlog {
        return None;
    }
    let plan = context.facts.plan;
    let wait = longest_wait(context.facts)?;
    let route = plan.shape.routes[usize::from(wait.route)];
    let broker = context.node_name(route.from);
    let subscriber = context.node_name(route.to);
    let [source, sink] =
        [broker, subscriber].map(|name| node_kinds::of(&context.scenario.nodes[name]));
    let threads = sink.concurrency()? * sink.hosting().processes();
    let is_disturbed = injected_faults(plan)
        .any(|fault| fault.effect.is_some() && fault.from < wait.to && wait.from < fault.to);
    let mut topics = source.topics();
    topics.retain(|topic| {
        !is_disturbed && source.subscribers(topic).iter().any(|name| name == subscriber)
    });
    topics.iter().find_map(|topic| {
        let path = context.path_if_unset(format!("nodes.{broker}.topics.{topic}.parallel"))?;
        let limit = context.effective_value(&path)?.as_f64()?;
        (wait.in_flight >= SATURATION_RATIO * limit && f64::from(threads) > limit.max(wait.in_flight + 0.5)).then(|| Finding {
            evidence: format!(
                "Events waited up to {} for delivery: the topic keeps at most {limit} events in flight for the {threads} threads of {subscriber}",
                Unit::Seconds.print((wait.to - wait.from).as_secs())
            ),
            path,
            suggested_value: Some(threads.min(10_000).to_string()),
        })
    })
}

/// True if more threads would shorten a node's queue: no fault, CPU limit or queue of a callee holds those that it has.
pub(super) fn lacks_threads(context: &Context<'_>, node: u16) -> bool {
    let plan = context.facts.plan;
    let recording = context.facts.recording;
    let window = |node: u16| &recording.windows[usize::from(node)];
    let waits_for_callee = plan.shape.routes.iter().any(|route| {
        route.from == node
            && route.to != node
            && 4 * window(route.to).queue_area > window(node).slot_area
    });
    !has_fault(context) && !waits_for_callee && !recording.cpus.contains_key(&node)
}

/// True if a call's attempts in flight, by Little's law, fill half of its pools in a run without faults. Other waits are for handshakes.
pub(super) fn lacks_connections(context: &Context<'_>, route: u16) -> Option<bool> {
    let plan = context.facts.plan;
    let recording = context.facts.recording;
    let index = usize::from(route);
    let call = &plan.shape.routes[index];
    let name = &plan.shape.topology.routes[index].name;
    let size = context.effective_value(&format!("calls.{name}.connections.size"))?.as_f64()?;
    let profile = plan.shape.link_profiles[call.link(0, call.endpoints.0) as usize];
    let round_trip = 2.0 * plan.settings[0].profiles[usize::from(profile)].latency.mean()?;
    let callee_window = &recording.windows[usize::from(call.to)];
    let attempt_seconds = round_trip
        + (callee_window.slot_area + callee_window.queue_area) as f64
            / 1e9
            / callee_window.left.max(1) as f64;
    let in_flight =
        attempt_seconds * recording.routes[index].window.attempts as f64 / context.facts.seconds();
    Some(!has_fault(context) && 2.0 * in_flight >= size * f64::from(plan.shape.replicas(call.from)))
}

fn has_fault(context: &Context<'_>) -> bool {
    let mut faults = context.facts.plan.faults.iter();
    faults.any(|fault| fault.effect.is_some() && fault.does_something())
}
