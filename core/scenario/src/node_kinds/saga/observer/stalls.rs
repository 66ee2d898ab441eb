//! Withholds a pass from a run that ends with sagas that may never finish.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_machines::transactions::saga::{IdempotencyKey, Phase};

use super::{AllSagas, Saga, separated};
use crate::stores::leadership::inconclusive_during_failover;

/// The maximum duration of three attempts with backoff and jitter, in step timeouts.
const STALL_TIMEOUT_FACTOR: f64 = (1.0 + 2.0 + 4.0) * 1.5;

/// Makes a pass inconclusive if the run ends with sagas that may never finish, because they cannot reach a participant or keep failing.
pub(super) fn inconclusive_if_stalled(
    facts: &EvaluationContext<'_>,
    result: CheckResult,
) -> CheckResult {
    if result.holds != CheckOutcome::Yes {
        return result;
    }
    if let Some(text) = failing_compensations(facts) {
        return CheckResult::inconclusive(text);
    }
    let plan = facts.plan;
    let unreachable_pairs = separated(facts);
    let node = |process: u32| plan.shape.processes[process as usize].node;
    let is_stalled = |saga: &&Saga| {
        let Some(orchestrator) = plan.orchestrator(saga.process).filter(|_| saga.is_under_way())
        else {
            return false;
        };
        let idle_time = facts.recording.end - saga.progress;
        let timeout = orchestrator.machine.timeout;
        let mut callees = saga.steps.iter().map(|step| node(step.participant));
        let is_cut_off =
            callees.any(|callee| unreachable_pairs.contains(&(orchestrator.node, callee)));
        let is_overdue =
            saga.begun < facts.window().1 && idle_time > timeout.scaled(STALL_TIMEOUT_FACTOR);
        is_overdue || is_cut_off && idle_time > timeout
    };
    let stalled_count = facts.get::<AllSagas>().0.iter().filter(is_stalled).count();
    if stalled_count == 0 {
        return inconclusive_during_failover(facts, result);
    }
    CheckResult::inconclusive(format!(
        "No violation was found, but the run ended with stalled sagas that may be half done (sagas: {stalled_count}). To let them finish, end the faults earlier or add time to both `cool_down` and `duration`."
    ))
}

/// Describes the measured sagas whose last attempt to compensate has failed, if there are any.
fn failing_compensations(facts: &EvaluationContext<'_>) -> Option<String> {
    let sagas = facts.get::<AllSagas>();
    let measured = sagas.0.iter().filter(|saga| saga.begun < facts.window().1);
    let mut participants = measured.filter_map(|saga| {
        Some(saga.steps[failed_compensation(facts, saga)? as usize].participant)
    });
    let shape = &facts.plan.shape;
    let node = shape.processes[participants.next()? as usize].node;
    Some(format!(
        "The run ended with sagas that are half undone, because their last attempt to compensate the step at {} failed (sagas: {}). If a retry can succeed, add time to both `cool_down` and `duration`.",
        shape.topology.nodes[usize::from(node)].label,
        1 + participants.count()
    ))
}

/// The step of a saga whose compensation waits for a retry.
fn failed_compensation(facts: &EvaluationContext<'_>, saga: &Saga) -> Option<u32> {
    if saga.given_up || !matches!(saga.phase, Phase::Compensating { .. }) {
        return None;
    }
    let orchestrator = facts.plan.orchestrator(saga.process)?;
    let failed_calls = &facts.recording.sagas.failed_compensations;
    (0..saga.steps.len() as u32).find(|&step| match orchestrator.call(step) {
        Some(_) => failed_calls.binary_search(&IdempotencyKey { saga: saga.number, step }).is_ok(),
        // A participant reports no failure, so its command times out.
        None => {
            saga.awaits(step) && facts.recording.end - saga.progress > orchestrator.machine.timeout
        }
    })
}
