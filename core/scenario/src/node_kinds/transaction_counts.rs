//! Counts the sagas and atomic commits of each orchestrator.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_machines::transactions::saga::SagaOutcome;
use netsplit_machines::transactions::two_phase::Decision;

use super::saga::observer::sagas;
use super::two_phase::observer::fold::transactions;

/// Each orchestrator's node, with the numbers of transactions that it began and that it committed.
pub(crate) fn transaction_counts(facts: &Facts<'_>) -> Vec<(u16, u64, u64)> {
    let (plan, recording) = (facts.plan, facts.recording);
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
        count_transaction(
            transaction.process,
            transaction.decision == Some(Decision::Committed),
        );
    }
    counts
}
