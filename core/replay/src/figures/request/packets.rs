//! The lost packets of a request, and the retransmissions that arrived while its client waited.

use netsplit_base::time::Instant;
use netsplit_engine::kernel::LinkCondition;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, TraceEvent};

use super::notes::NoteKind;
use super::row::RowEnding;
use crate::figures::traffic::entries_within;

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
