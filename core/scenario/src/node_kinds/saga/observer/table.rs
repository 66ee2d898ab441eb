//! A table of an orchestrator's sagas, with a cell for each step.

use std::cmp::Reverse;

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::sort;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_machines::transactions::saga::{Effect, Phase, SagaOutcome};

use super::{Saga, SagaStep, sagas};

/// The maximum number of sagas shown.
const MAX_ROWS: usize = 10;

/// The sagas of an orchestrator.
#[derive(Debug)]
struct SagaTable {
    process: u32,
}

/// The sagas of a node, if it is an orchestrator.
pub(super) fn node_table(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let process = plan.shape.topology.nodes.get(node as usize)?.first;
    plan.orchestrator(process)?;
    Some(Box::new(SagaTable { process }))
}

impl NodeTable for SagaTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let mut own_sagas = sagas(moment.plan, moment.recording, moment.at);
        let node = |process: u32| moment.plan.shape.processes[process as usize].node;
        own_sagas.retain(|saga| node(saga.process) == node(self.process));
        let row = |saga: &Saga| saga_row(moment, saga);
        StateTable {
            title: "Sagas".to_owned(),
            help: "Each row is a saga, and each cell is a step: A = applied, R = rejected, C = compensated, dots = in progress. The table lists sagas in progress first, oldest at the top, and then the most recently finished sagas."
                .to_owned(),
            rows: select_rows(own_sagas).iter().map(row).collect(),
        }
    }
}

fn saga_row(moment: &RunSnapshot<'_>, saga: &Saga) -> StateTableRow {
    let steps = saga.steps.iter().enumerate();
    let cells = steps.map(|(index, step)| step_cell(moment, saga, index as u32, step));
    StateTableRow {
        label: format!("request {}", saga.request()),
        cells: cells.chain([status_cell(saga)]).collect(),
    }
}

fn step_cell(moment: &RunSnapshot<'_>, saga: &Saga, index: u32, step: &SagaStep) -> Cell {
    let participant = moment.name(step.participant);
    let verb = step.moves.word();
    let description = format!("step {}, {verb} at {participant}", index + 1);
    let is_awaited = saga.awaits(index);
    let (text, status, tone) = match step.effect {
        Some((Effect::Compensated, at)) => {
            ("C", format!("compensated at {:.3} s", at.as_secs()), Tone::Plain)
        }
        Some((Effect::Refused, at)) => {
            ("R", format!("rejected at {:.3} s", at.as_secs()), Tone::Bad)
        }
        Some((Effect::Acted, at)) if saga.given_up => {
            ("A", format!("done at {:.3} s, never compensated", at.as_secs()), Tone::Bad)
        }
        Some((Effect::Acted, at)) => ("A", format!("done at {:.3} s", at.as_secs()), Tone::Good),
        None if is_awaited => ("\u{2026}", "not confirmed yet".to_owned(), Tone::Busy),
        None => ("", "not started".to_owned(), Tone::Plain),
    };
    Cell { text: text.to_owned(), says: format!("{description}: {status}"), group: index, tone }
}

/// The state of the whole saga.
fn status_cell(saga: &Saga) -> Cell {
    let since = saga.progress.as_secs();
    let (text, status, tone) = match saga.phase {
        Phase::Ended(SagaOutcome::Completed) => {
            ("completed", format!("completed at {since:.3} s"), Tone::Good)
        }
        Phase::Ended(SagaOutcome::Compensated) => {
            ("compensated", format!("compensated at {since:.3} s"), Tone::Plain)
        }
        Phase::Acting { .. } | Phase::Compensating { .. } if saga.given_up => {
            ("abandoned", format!("abandoned at {since:.3} s"), Tone::Bad)
        }
        Phase::Acting { .. } => ("running", format!("no progress since {since:.3} s"), Tone::Busy),
        Phase::Compensating { .. } => {
            ("compensating", format!("no progress since {since:.3} s"), Tone::Busy)
        }
    };
    Cell { text: text.to_owned(), says: status, group: u32::MAX, tone }
}

/// Selects the sagas to show: unfinished sagas, oldest first, followed by the most recently finished sagas.
fn select_rows(sagas: Vec<Saga>) -> Vec<Saga> {
    let (finished_sagas, mut rows): (Vec<_>, Vec<_>) =
        sagas.into_iter().partition(|saga| saga.outcome().is_some());
    sort::by_key(&mut rows, |saga| saga.begun);
    rows.truncate(MAX_ROWS);
    let mut finished_sagas = finished_sagas;
    sort::by_key(&mut finished_sagas, |saga| Reverse(saga.progress));
    let free_rows = MAX_ROWS - rows.len();
    rows.extend(finished_sagas.into_iter().take(free_rows));
    rows
}
