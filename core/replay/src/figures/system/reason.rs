//! Why an attempt ended as it did, from the recorded outcome of its response and of the calls that policies rejected.

use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::failures::{FailureSource, traced_failures};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::tag;
use netsplit_scenario::cause::{Delay, Mechanism};

use super::script::AnimationScript;
use crate::figures::drawing::{Label, Style};
use crate::figures::queue::attempts::Attempt;
use crate::figures::replicas::VersionRead;
use crate::figures::request::packets::link_condition;

pub(super) enum Reason {
    /// The callee did not admit the attempt.
    NotAdmitted(Label),
    /// The callee's handler ended the attempt.
    Inside(Label),
    /// A gate on this route rejected a call of the handler.
    Gate(u16, &'static str),
    /// The attempt succeeded, or propagated the failure of a downstream call.
    Passed,
}

pub(super) fn for_attempt(script: &AnimationScript<'_>, index: usize, attempt: &Attempt) -> Reason {
    let shape = &script.plan.shape;
    let recording = script.recording;
    let callee = shape.topology.links[attempt.link as usize].to;
    let node = usize::from(shape.processes[callee as usize].node);
    let label = |mechanism| Style::Bad.label(tag(mechanism));
    if attempt.succeeded == Some(true) || attempt.left == Instant::NEVER {
        return Reason::Passed;
    }
    let is_immediate = attempt.left == attempt.arrived;
    match script.system.history.process_state_at(callee, attempt.left).status {
        Status::Up | Status::Paused | Status::Terminating => {}
        _ if is_immediate => return Reason::NotAdmitted(label(Mechanism::Down)),
        _ => return Reason::Inside(label(Mechanism::Crashed)),
    }
    for failure in traced_failures(recording, attempt.left, attempt.left) {
        if let FailureSource::Policy(route) = failure.source
            && failure.request == attempt.request
            && shape.routes_of[node].contains(&route)
        {
            return Reason::Gate(route, tag(Mechanism::Failed(failure.outcome)));
        }
    }
    let last_call = script.attempts.iter().rfind(|(_, call)| call.parent == Some(index));
    if last_call.is_some_and(|(_, call)| call.succeeded != Some(true) || call.ended < call.left) {
        return Reason::Passed;
    }
    match attempt.failure(recording) {
        Some(Outcome::Rejected) if is_immediate => {
            Reason::NotAdmitted(label(Mechanism::Failed(Outcome::Rejected)))
        }
        Some(Outcome::Rejected) => Reason::Inside(label(Mechanism::Shed)),
        Some(Outcome::Miss) => Reason::Inside(Style::Waiting.label("miss")),
        outcome => Reason::Inside(label(outcome.map_or(Mechanism::Unknown, Mechanism::Failed))),
    }
}

/// The label of a successful response, which may carry stale data or a fallback.
pub(super) fn success_label(
    script: &AnimationScript<'_>,
    index: usize,
    attempt: &Attempt,
) -> Label {
    let is_degraded = script.recording.operations[attempt.request as usize].outcome
        == Some(Outcome::Fallback)
        && has_fallback(script, index, attempt);
    let read = script.system.requests.read_of(attempt.request);
    client_outcome_label(
        if is_degraded { Outcome::Fallback } else { Outcome::Success },
        read.filter(|read| (attempt.sent..=attempt.ended).contains(&read.at)),
    )
}

/// True if a call below an attempt has a fallback and never succeeded. A call that a policy rejects has no attempts.
fn has_fallback(script: &AnimationScript<'_>, index: usize, attempt: &Attempt) -> bool {
    let shape = &script.plan.shape;
    let link = |attempt: &Attempt| &shape.topology.links[attempt.link as usize];
    let node = shape.processes[link(attempt).to as usize].node;
    let calls = script.attempts.iter().filter(|(_, call)| call.parent == Some(index));
    let mut successes = calls.filter(|(_, call)| call.has_succeeded());
    shape.routes_of[usize::from(node)].iter().any(|route| {
        settings_at(script.plan, attempt.sent).routes[usize::from(*route)].fallback
            && successes.clone().all(|(_, call)| link(call).route != u32::from(*route))
    }) || successes.any(|(index, call)| has_fallback(script, *index, call))
}

/// The end of a request as its client sees it.
pub(super) fn client_outcome_label(outcome: Outcome, read: Option<&VersionRead>) -> Label {
    match (outcome, read) {
        (Outcome::Success, Some(read)) if read.is_stale => Style::Bad.label("stale read"),
        (Outcome::Success, _) => Style::Good.label(""),
        (Outcome::Fallback, _) => Style::Degraded.label(outcome.word()),
        (Outcome::Declined, _) => Style::Good.label(outcome.word()),
        (Outcome::Timeout | Outcome::GatewayTimeout, _) => {
            Style::Waiting.label(tag(Mechanism::Failed(outcome)))
        }
        _ => Style::Bad.label(""),
    }
}

/// Why a packet of an attempt was lost.
pub(super) fn loss_reason(script: &AnimationScript<'_>, attempt: &Attempt) -> &'static str {
    let is_cut = link_condition(script.plan, script.recording, attempt.link, attempt.sent).cut;
    tag(Mechanism::Spent(if is_cut { Delay::Partition } else { Delay::Retransmission }))
}

/// How much longer than usual an attempt takes to cross its wire on screen: up to 2.5 times, at a latency of 200 ms.
pub(super) fn travel_time_factor(script: &AnimationScript<'_>, attempt: &Attempt) -> f64 {
    let latency = super::wires::base_latency(script.plan, attempt.link, attempt.sent);
    let travel_seconds = (attempt.arrived - attempt.sent).as_secs();
    1.0 + 1.5 * (travel_seconds.min(latency * 4.0).max(latency) / 0.2).min(1.0).sqrt()
}
