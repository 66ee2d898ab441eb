//! Marks the step for which a saga fails `all-or-compensated`. The verdict decides that, from the data that remains.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{Observed, SagaChange};
use netsplit_scenario::node_kinds::{StepDefect, TornStep, torn_steps};

use super::record::{StateChange, TransactionRecord};
use super::state::State;

/// Marks the torn sagas among `records`. `positions` has the record of each saga id.
pub(super) fn mark(
    run: (&Plan, &Recording),
    records: &mut [TransactionRecord],
    positions: &SortedMap<u64, usize>,
) {
    let (plan, recording) = run;
    // Only a finished run shows which writes remain.
    if recording.seed.is_none() || recording.sampled > 0 {
        return;
    }
    let mut torn = vec![None; records.len()];
    for step in torn_steps(&EvaluationContext::new(plan, recording)) {
        if let Some(position) = positions.get(&step.saga) {
            torn[*position] = Some((step, Vec::new()));
        }
    }
    for seen in &recording.observations {
        if let Observed::Saga { saga, change: SagaChange::Step { step, .. } } = seen.what
            && let Some((torn, effects)) = positions.get(&saga).and_then(|at| torn[*at].as_mut())
            && torn.step == step
        {
            effects.push(seen);
        }
    }
    for (record, torn) in records.iter_mut().zip(torn) {
        if let Some((step, effects)) = torn {
            record.mark_torn(step, &effects);
        }
    }
}

impl TransactionRecord {
    /// Replaces the states that would present a torn step as sound. `effects` are the step's commits and undos.
    fn mark_torn(&mut self, TornStep { step, defect, .. }: TornStep, effects: &[&Observation]) {
        let with_state = |state| {
            effects
                .iter()
                .filter(move |seen| State::of(seen.what).is_some_and(|(_, other)| other == state))
        };
        let undo = with_state(State::Compensated).next_back();
        let event = match defect {
            StepDefect::Repeated => with_state(State::Done).nth(1).or(effects.first()),
            StepDefect::Late => with_state(State::Done).next_back(),
            StepDefect::Overcompensated => undo,
            StepDefect::Missing | StepDefect::NotUndone => None,
        };
        let end = self.changes.last().map_or(self.started, |change| change.at);
        let process =
            event.or(effects.first()).map_or(self.participants[step as usize], |seen| seen.process);
        let at = event.map_or(end, |seen| seen.at);
        self.set_state(process, at, State::Torn(defect));
        if let Some(undo) = undo.filter(|undo| undo.at > at) {
            self.set_state(
                undo.process,
                undo.at,
                if defect == StepDefect::Repeated {
                    State::UndoneOnce
                } else {
                    State::Torn(defect)
                },
            );
        }
        self.torn = Some((process, defect));
    }

    fn set_state(&mut self, process: u32, at: Instant, state: State) {
        self.changes.retain(|change| {
            (change.process, change.at) != (process, at) || change.balance_change.is_some()
        });
        let position = self.changes.partition_point(|change| change.at <= at);
        self.changes.insert(position, StateChange { at, process, state, balance_change: None });
    }
}

/// The clause for a defect of the step at a participant.
pub(super) fn clause(defect: StepDefect, name: &str) -> String {
    match defect {
        StepDefect::Missing => format!("the write at {name} is missing"),
        StepDefect::Repeated => format!("{name} applied its step twice"),
        StepDefect::NotUndone => format!("the write at {name} is never undone"),
        StepDefect::Late => format!("{name} applied its step after the compensation"),
        StepDefect::Overcompensated => format!("{name} undid more than its step did"),
    }
}
