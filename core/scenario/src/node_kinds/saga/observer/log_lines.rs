//! Log lines for the phase changes of a saga. Its steps already appear as messages.

use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, SagaChange};
use netsplit_machines::transactions::saga::{Phase, SagaOutcome};

pub(super) fn log_line(
    _: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    let Observed::Saga { saga, change } = observation.what else {
        return None;
    };
    let (verb, is_problem) = match change {
        SagaChange::Phase(Phase::Acting { step: 0 }) => ("starts", false),
        SagaChange::Phase(Phase::Compensating { .. }) => ("compensates", true),
        SagaChange::Phase(Phase::Ended(SagaOutcome::Completed)) => ("has completed", false),
        SagaChange::Phase(Phase::Ended(SagaOutcome::Compensated)) => ("has compensated", false),
        SagaChange::GivenUp => ("abandons", true),
        SagaChange::Phase(Phase::Acting { .. }) | SagaChange::Step { .. } => return None,
    };
    let request = saga as u32;
    Some((format!("{verb} the saga of request {request}"), is_problem))
}
