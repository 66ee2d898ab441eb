//! Why an attempt ended as it did. The trace says only whether a response was an error, so the rest is inferred from its circumstances.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Course;
use netsplit_engine::vocabulary::{Outcome, Status};

use super::script::Script;
use crate::figures::drawing::{Ink, Label};
use crate::figures::queue::attempts::{Attempt, settings_at};
use crate::figures::replicas::VersionRead;
use crate::figures::request::packets::is_retransmitted;

/// The outcomes of calls that were never sent.
const GATES: [Outcome; 5] = [
    Outcome::BreakerOpen,
    Outcome::BulkheadFull,
    Outcome::NoConnection,
    Outcome::TooManyRequests,
    Outcome::Rejected,
];

pub(super) enum Reason {
    /// The callee did not admit it.
    Door(Label),
    /// The callee's handler ended it.
    Inside(Label),
    /// A gate on this route rejected a call of the handler.
    Gate(u16, &'static str),
    /// It succeeded, or passed on the failure of a call.
    Passed,
}

pub(super) fn of(script: &Script<'_>, index: usize, own: &Attempt) -> Reason {
    let (shape, recording) = (&script.plan.shape, script.recording);
    let callee = shape.topology.links[own.link as usize].to;
    let node = usize::from(shape.processes[callee as usize].node);
    let door = |word| Reason::Door(Ink::Bad.says(word));
    if own.succeeded == Some(true) || own.left == Instant::NEVER {
        return Reason::Passed;
    }
    let is_immediate = own.left == own.arrived;
    match script.system.history.life(callee, own.left).status {
        Status::Up | Status::Paused | Status::Terminating => {}
        _ if is_immediate => return door("refused"),
        _ => return Reason::Inside(Ink::Bad.says("crashed")),
    }
    let mut children = script
        .attempts
        .iter()
        .filter(|own| own.1.parent == Some(index));
    let has_failed = |own: &Attempt| own.succeeded != Some(true) || own.ended < own.left;
    if children.next_back().is_some_and(|own| has_failed(&own.1)) {
        return Reason::Passed;
    }
    let bin = Course::of(recording).bin_of(own.left);
    let peak = recording.processes[callee as usize].bins.get(bin);
    let capacity = settings_at(script.plan, own.left).nodes[node].pool.queue;
    let is_full = capacity
        .zip(peak)
        .is_some_and(|(capacity, bin)| bin.queue_max >= capacity);
    if is_immediate && is_full && script.outcome_count(own.route, Outcome::Rejected) > 0 {
        return door("queue full");
    }
    for &route in &shape.routes_of[node] {
        let refused = recording.routes[usize::from(route)].refused.get(bin);
        let mut gates = GATES.into_iter();
        if refused.is_some_and(|count| *count > 0)
            && let Some(gate) = gates.find(|gate| script.outcome_count(route, *gate) > 0)
        {
            return Reason::Gate(route, gate.word());
        }
    }
    // The outcome is known if the route has only one that can come from a handler.
    let mut known = Outcome::ALL.into_iter().filter(|outcome| {
        let is_elsewhere = matches!(
            outcome,
            Outcome::Timeout | Outcome::Refused | Outcome::Cancelled | Outcome::BreakerOpen
        );
        !outcome.is_success() && !is_elsewhere && script.outcome_count(own.route, *outcome) > 0
    });
    Reason::Inside(match (known.next(), known.next()) {
        (Some(Outcome::Miss), _) => Ink::Waiting.says("miss"),
        (Some(only), None) => Ink::Bad.says(only.word()),
        _ => Ink::Bad.says("failed"),
    })
}

/// The end of a request as its client sees it, with the version that it read.
pub(super) fn at_client(outcome: Outcome, read: Option<&VersionRead>) -> Label {
    match (outcome, read) {
        (Outcome::Success, Some(read)) if read.is_stale => Ink::Bad.says("stale read"),
        (Outcome::Success, Some(read)) if read.key == 0 && read.version > 0 => {
            Ink::Good.says(format!("reads v{}", read.version))
        }
        (Outcome::Success, _) => Ink::Good.says(""),
        (Outcome::Fallback | Outcome::Declined, _) => Ink::Good.says(outcome.word()),
        (Outcome::Timeout | Outcome::GatewayTimeout, _) => Ink::Waiting.says("timed out"),
        _ => Ink::Bad.says(""),
    }
}

/// True if a message on a stream arrived late because a packet was lost.
pub(super) fn is_lost(script: &Script<'_>, link: u32, sent: Instant, arrived: Instant) -> bool {
    arrived != Instant::NEVER
        && is_retransmitted(script.plan, script.recording, link, sent, arrived)
}

/// Why a packet of an attempt was lost.
pub(super) fn loss(script: &Script<'_>, own: &Attempt) -> &'static str {
    let faults = &script.plan.faults;
    let is_active = |fault: usize| (faults[fault].from..faults[fault].to).contains(&own.sent);
    let conditions = script
        .plan
        .conditions(is_active, &script.recording.resolved_targets);
    if conditions.links[own.link as usize].cut {
        "blocked"
    } else {
        "packet lost"
    }
}

/// How much longer than usual an attempt takes to cross its wire on screen: up to 2.5 times, at a latency of 200 ms.
pub(super) fn distance(script: &Script<'_>, own: &Attempt) -> f64 {
    let latency = super::wires::latency(script.plan, own.link, own.sent);
    let travel = (own.arrived - own.sent).as_secs();
    1.0 + 1.5
        * (travel.min(latency * 4.0).max(latency) / 0.2)
            .min(1.0)
            .sqrt()
}
