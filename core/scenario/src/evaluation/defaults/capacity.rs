//! Default limits that a run has reached.

use super::Context;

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
