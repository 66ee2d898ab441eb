//! The system figure of the user's own design, which has the cards and labels of the diagram.

use std::sync::OnceLock;

use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::assumptions::raised_sliders;

use super::SystemSource;
use super::callout::Symptom;
use super::cards::{diagnosed_status, fault_status};
use super::load::LoadIndex;
use super::script::Leg;
use crate::figures::architecture::annotate::{Annotator, ReplicaState};
use crate::figures::architecture::blueprint::Blueprint;
use crate::figures::architecture::highlight::DiagnosedFault;
use crate::figures::architecture::mean_latencies;
use crate::figures::architecture::partition::Partition;
use crate::figures::architecture::path::Path;
use crate::figures::cursor::Cursor;
use crate::figures::design::{DesignView, Involvement};
use crate::figures::drawing::{Drawing, Gate, Label, Style, Tag};
use crate::figures::history::History;

/// Off the path, a still picture states a client's harm from this percentage on. A lower one is noise beside the numbers of the whole run.
const MIN_STILL_PERCENT: u32 = 25;

/// What the figure of a design needs besides the state at the cursor.
#[derive(Debug)]
pub(super) struct DesignIndex {
    blueprint: Blueprint,
    /// The faults of the run, as they count without a diagnosis.
    faults: Vec<DiagnosedFault>,
    loads: LoadIndex,
    /// By route: the moves of further requests that take it, for a route at the end of the path.
    pub path_legs: Vec<OnceLock<Vec<Leg>>>,
}

impl DesignIndex {
    pub(super) fn new(run: (&Plan, &Recording), blueprint: Blueprint, history: &History) -> Self {
        Self {
            blueprint,
            faults: DiagnosedFault::all(run.0, run.1, &[]),
            loads: LoadIndex::new(run, history),
            path_legs: run.1.routes.iter().map(|_| OnceLock::new()).collect(),
        }
    }
}

impl SystemSource {
    /// The path of the diagnosis, or else that of a design's incidents.
    pub(super) fn path(&self, cursor: &Cursor<'_>) -> Path {
        let highlight = cursor.highlight();
        let undiagnosed = self.design.as_ref().filter(|_| highlight.faults.is_empty());
        let faults = undiagnosed.map_or(&highlight.faults, |design| &design.faults);
        let traffic = |route: usize| cursor.recording.routes[route].originals;
        Path::of(&cursor.plan.shape.topology, (highlight, faults), &traffic)
    }

    pub(super) fn show_design(
        &self,
        cursor: &Cursor<'_>,
        (design, path): (&DesignIndex, &Path),
        partition: &Partition,
        drawing: &mut Drawing,
    ) {
        let topology = &cursor.plan.shape.topology;
        let tags = Tag::all(raised_sliders(cursor.plan), topology);
        let annotator = Annotator {
            graph: &self.graph,
            topology,
            blueprint: &design.blueprint,
            latencies: &mean_latencies(cursor.plan, cursor.at),
            tags: &tags,
            state_of: &|process| self.replica_state(cursor, partition, process),
            are_separated: &|processes| partition.divides(processes),
        };
        let (is_still, is_provisional) = (!cursor.is_playing, cursor.causes.is_none());
        annotator
            .annotate(drawing, DesignView { is_still, is_provisional, ..DesignView::default() });
        for card in &mut drawing.cards {
            self.add_load(cursor, (&design.loads, path), card);
            let mut hit = design.faults.iter().flat_map(|fault| &fault.processes);
            card.design.is_ever_notable |= !card.design.conditions.is_empty()
                || hit.any(|process| topology.processes[*process as usize].node == card.node);
        }
        for card in drawing
            .cards
            .iter_mut()
            .filter(|card| !cursor.is_playing && cursor.plan.shape.is_client(card.node as u16))
        {
            let harm = self.recent_tally(cursor, card.node as usize).dominant_harm();
            let is_victim = path.nodes[card.node as usize] != Involvement::None;
            if !is_victim && harm.is_some_and(|harm| harm.percent < MIN_STILL_PERCENT) {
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
