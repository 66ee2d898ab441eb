//! The lost packets of a request, and the retransmissions that arrived while its client waited.

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::time::Instant;
use netsplit_engine::internal::settings_at;
use netsplit_engine::kernel::LinkCondition;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};

use super::notes::NoteKind;
use super::row::RowEnding;
use crate::figures::traffic::entries_within;

/// The number of latency samples drawn to check that a link's normal latency stays below its retransmission timeout.
const LATENCY_SAMPLES: u64 = 2000;

pub(super) fn add_packet_notes(
    facts: &EvaluationContext<'_>,
    traced_request: u32,
    add_note: &mut dyn FnMut(Instant, u32, NoteKind),
) {
    let operation = &facts.recording.operations[traced_request as usize];
    let mut lost_packets = Vec::new();
    for entry in entries_within(facts.recording, operation.arrived, operation.completed) {
        let packet @ (link, kind, attempt) = match entry.what {
            TraceEvent::Lost { link, request, kind, attempt }
            | TraceEvent::Received { link, request, kind, attempt }
                if request == traced_request =>
            {
                (link, kind, attempt)
            }
            TraceEvent::Sent { link, request, kind, attempt, arrives }
                if request == traced_request
                    && is_retransmitted(facts.plan, facts.recording, link, entry.at, arrives) =>
            {
                (link, kind, attempt)
            }
            _ => continue,
        };
        let endpoints = &facts.plan.shape.topology.links[link as usize];
        let (callee, loss_text) = if kind.is_response() {
            (endpoints.from, "response lost")
        } else {
            (endpoints.to, "packet lost")
        };
        if !matches!(entry.what, TraceEvent::Received { .. }) {
            lost_packets.push(packet);
            add_note(entry.at, callee, NoteKind::Packet(attempt, RowEnding::PacketLost, loss_text));
        } else if lost_packets.contains(&packet) {
            lost_packets.retain(|other| *other != packet);
            add_note(
                entry.at,
                callee,
                NoteKind::Packet(attempt, RowEnding::Retransmitted, "retransmitted"),
            );
        }
    }
}

/// The faults of a link at an instant other than the cursor.
pub(in crate::figures) fn link_condition(
    plan: &Plan,
    recording: &Recording,
    link: u32,
    at: Instant,
) -> LinkCondition {
    let is_active = |fault: usize| (plan.faults[fault].from..plan.faults[fault].to).contains(&at);
    plan.conditions(is_active, &recording.resolved_targets).links[link as usize]
}

/// True if only a retransmission explains a message's delay. The trace records a random loss on a TCP link only as a late arrival.
pub(in crate::figures) fn is_retransmitted(
    plan: &Plan,
    recording: &Recording,
    link: u32,
    sent: Instant,
    arrives: Instant,
) -> bool {
    let profile =
        &settings_at(plan, sent).profiles[usize::from(plan.shape.link_profiles[link as usize])];
    if !profile.stream || profile.bandwidth.is_some() || arrives - sent < profile.retransmit {
        return false;
    }
    let condition = link_condition(plan, recording, link, sent);
    let random_draw = |index| {
        Rng::new(Seed(0)).draw(Entity::named(""), Purpose::Latency, DrawKey::ordinal(index))
    };
    profile.loss + profile.added_loss + condition.loss > 0.0
        && arrives - sent >= profile.retransmit + condition.extra
        && (0..LATENCY_SAMPLES)
            .all(|index| profile.latency.sample(random_draw(index)) < profile.retransmit)
}
