//! The system figure of the user's own design, which has the cards and labels of the diagram.

use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_scenario::internal::raised_sliders;

use super::SystemSource;
use super::callout::Symptom;
use super::cards::{diagnosed_status, fault_status};
use crate::figures::architecture::annotate::{Annotator, ReplicaState};
use crate::figures::architecture::blueprint::Blueprint;
use crate::figures::architecture::mean_latencies;
use crate::figures::architecture::partition::Partition;
use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Drawing, Gate, Label, Style, Tag};

/// A still picture states a client's harm from this percentage on. A lower one is noise beside the numbers of the whole run.
const MIN_STILL_PERCENT: u32 = 25;

impl SystemSource {
    pub(super) fn show_design(
        &self,
        cursor: &Cursor<'_>,
        blueprint: &Blueprint,
        partition: &Partition,
        drawing: &mut Drawing,
    ) {
        let topology = &cursor.plan.shape.topology;
        let tags = Tag::all(raised_sliders(cursor.plan), topology);
        let annotator = Annotator {
            graph: &self.graph,
            topology,
            blueprint,
            latencies: &mean_latencies(cursor.plan, cursor.at),
            tags: &tags,
            state_of: &|process| self.replica_state(cursor, partition, process),
            are_separated: &|processes| partition.divides(processes),
        };
        annotator.annotate(drawing, !cursor.is_playing);
        for card in drawing
            .cards
            .iter_mut()
            .filter(|card| !cursor.is_playing && cursor.plan.shape.is_client(card.node as u16))
        {
            let harm = self.recent_tally(cursor, card.node as usize).dominant_harm();
            if harm.is_some_and(|harm| harm.percent < MIN_STILL_PERCENT) {
                card.notes.remove(0);
            }
        }
        for wire in &mut drawing.wires {
            if let Some(state) = wire.gate.as_ref().and_then(gate_state) {
                wire.label = state;
            } else if wire.label.style == Style::Network && drawing.zones.len() > 1 {
                // A call between regions has several latencies, which the design states by region.
                wire.label = Label::default();
            }
        }
        for token in drawing.tokens.iter_mut().filter(|token| token.is_on_wire) {
            let callee = drawing.wires[token.place as usize].ends[1];
            let mut ends = token.message.iter().flat_map(|message| message.ends);
            let replica = ends.find(|process| self.graph.vertex_of(*process) == Some(callee));
            token.band = replica.and_then(|process| self.graph.band_of(topology, process));
        }
    }

    fn replica_state(
        &self,
        cursor: &Cursor<'_>,
        partition: &Partition,
        process: u32,
    ) -> Option<ReplicaState> {
        let health = self.health(cursor, partition, process)?;
        let (mut fault, _) = diagnosed_status(cursor, process);
        let version = self.history.process_state_at(process, cursor.at).version;
        if fault.text.is_empty() && version > 1 {
            fault = Style::Network.label(format!("version {version}"));
        }
        let has_timed_errors = || {
            cursor.plan.faults.iter().any(|fault| {
                matches!(fault.effect, Some(Effect::Errors(_)))
                    && (fault.from > Instant::ZERO || fault.to < Instant::NEVER)
                    && (fault.from..fault.to).contains(&cursor.at)
                    && fault.processes.contains(&process)
            })
        };
        let is_flaky =
            fault_status(cursor, process).1 == Some(Symptom::Errors) && !has_timed_errors();
        Some(ReplicaState { health, fault, is_flaky })
    }
}

/// The words for a policy that holds calls back.
fn gate_state(gate: &Gate) -> Option<Label> {
    let tripped =
        gate.states.iter().find(|state| matches!(state.style, Style::Bad | Style::Waiting));
    match tripped {
        Some(state) => Some(state.style.label(format!("breaker {}", state.text))),
        None => {
            gate.gauges.last().filter(|_| gate.style == Style::Bad).map(|(label, _)| label.clone())
        }
    }
}
