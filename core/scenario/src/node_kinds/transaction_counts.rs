//! Counts the sagas and atomic commits of each orchestrator.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::PlannedFault;
use netsplit_machines::transactions::saga::SagaOutcome;
use netsplit_machines::transactions::two_phase::Decision;

use super::saga::observer::sagas;
use super::two_phase::observer::fold::transactions;

/// Each orchestrator's node, with the numbers of transactions that it began and that it committed.
pub(crate) fn transaction_counts(facts: &EvaluationContext<'_>) -> Vec<(u16, u64, u64)> {
    let plan = facts.plan;
    let recording = facts.recording;
    let nodes = (0..).zip(&plan.shape.topology.nodes);
    let mut counts: Vec<_> = nodes
        .filter(|(_, node)| node.kind == "orchestrator")
        .map(|(node, _)| (node, 0, 0))
        .collect();
    if counts.is_empty() {
        return counts;
    }
    let mut count_transaction = |process: u32, is_committed: bool| {
        let node = plan.shape.processes[process as usize].node;
        if let Some((_, begun, committed)) = counts.iter_mut().find(|row| row.0 == node) {
            *begun += 1;
            *committed += u64::from(is_committed);
        }
    };
    for saga in sagas(plan, recording, Instant::NEVER) {
        count_transaction(saga.process, saga.outcome() == Some(SagaOutcome::Completed));
    }
    for transaction in transactions(plan, recording, Instant::NEVER) {
        count_transaction(transaction.process, transaction.decision == Some(Decision::Committed));
    }
    counts
}

/// The periods in which a crash of a fault's coordinators interrupts a transaction: from its start until a saga's end, or until no participant is in doubt.
///
/// A period ends before the fault if its decision precedes the fault and arrives while the coordinator is down.
pub(crate) fn exposed_periods(
    facts: &EvaluationContext<'_>,
    fault: &PlannedFault,
) -> Vec<(Instant, Instant)> {
    let coordinators = &fault.processes;
    let plan = facts.plan;
    let recording = facts.recording;
    let mut periods = Vec::new();
    let is_orchestrator = |process: &u32| {
        plan.shape.topology.nodes[usize::from(plan.shape.processes[*process as usize].node)].kind
            == "orchestrator"
    };
    if !coordinators.iter().any(is_orchestrator) {
        return periods;
    }
    for saga in sagas(plan, recording, Instant::NEVER) {
        if coordinators.contains(&saga.process) {
            periods.push((saga.begun, saga.outcome().map_or(Instant::NEVER, |_| saga.progress)));
        }
    }
    let before_fault = Instant(fault.from.0.saturating_sub(1));
    let earlier = transactions(plan, recording, before_fault);
    for transaction in transactions(plan, recording, Instant::NEVER) {
        if coordinators.contains(&transaction.process) {
            let doubts = transaction.parts.iter().filter_map(|part| part.doubt(Instant::NEVER));
            let end = doubts.map(|doubt| doubt.until).max().map(|end| {
                let is_unaffected = (fault.from..fault.to).contains(&end)
                    && earlier.iter().any(|past| {
                        (past.number, past.begun) == (transaction.number, transaction.begun)
                            && past.decision.is_some()
                    });
                if is_unaffected { before_fault } else { end }
            });
            periods.extend(end.map(|end| (transaction.begun, end)));
        }
    }
    periods
}
