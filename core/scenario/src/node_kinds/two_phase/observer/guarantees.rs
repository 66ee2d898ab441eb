//! Checks atomicity: a transaction commits at all participants or at none. Blocking is checked separately.

use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_machines::transactions::two_phase::{BranchState, Decision};

use super::fold::{BranchSnapshot, Transaction};
use super::{AllTransactions, has_transactions};
use crate::stores::leadership::inconclusive_during_failover;
use crate::violations;

pub(super) const VERDICTS: [VerdictDefinition; 2] = [
    VerdictDefinition {
        id: "atomic",
        name: "Atomicity",
        applies: has_transactions,
        check: |facts| {
            let transactions = facts.get::<AllTransactions>();
            let torn = transactions.0.iter().filter(|transaction| {
                is_torn(transaction) || lost_branch_evidence(facts.plan, transaction).is_some()
            });
            violations::report(facts, torn.count());
            inconclusive_during_failover(facts, check_atomicity(facts.plan, &transactions.0))
        },
    },
    VerdictDefinition {
        id: "nobody-in-doubt",
        name: "Resolution of in-doubt transactions",
        applies: has_transactions,
        check: super::in_doubt::check,
    },
];

/// True if a transaction committed although a branch aborted or has no durable vote, or although the decision was to abort.
pub fn is_torn(transaction: &Transaction) -> bool {
    let lacks_vote = |part: &BranchSnapshot| part.promised.is_none();
    (transaction.has(BranchState::Committed) || transaction.decision == Some(Decision::Committed))
        && (transaction.has(BranchState::Aborted)
            || transaction.parts.iter().any(lacks_vote)
            || transaction.decision == Some(Decision::Aborted))
}

/// Evidence that a committed transaction has lost a branch, or `None` if it has not.
fn lost_branch_evidence(plan: &Plan, transaction: &Transaction) -> Option<Evidence> {
    let mut parts = transaction.parts.iter();
    let (at, participant) = parts.find_map(|part| Some((part.lost?, part.participant)))?;
    let description = format!(
        "The transaction of request {} committed, but {} no longer has its write: the participant's store acknowledged the write and then lost it.",
        transaction.request(),
        node_label(plan, participant)
    );
    (transaction.decision == Some(Decision::Committed))
        .then(|| evidence(transaction, at, description))
}

fn check_atomicity(plan: &Plan, transactions: &[Transaction]) -> CheckResult {
    let mut losses =
        transactions.iter().filter_map(|transaction| lost_branch_evidence(plan, transaction));
    if let Some(first_loss) = losses.next() {
        let count = losses.count() + 1;
        let total = transactions.len();
        let summary = format!(
            "A participant lost a committed write (transactions affected: {count} of {total})."
        );
        return CheckResult::failed(summary, first_loss);
    }
    let violation = transactions.iter().find(|transaction| is_torn(transaction));
    let with_outcome = |decision| {
        transactions.iter().filter(move |transaction| transaction.outcome() == Some(decision))
    };
    let summary = format!(
        "Transactions: {} started, {} committed, {} aborted, {} undecided.",
        transactions.len(),
        with_outcome(Decision::Committed).count(),
        with_outcome(Decision::Aborted).count(),
        transactions.iter().filter(|transaction| transaction.outcome().is_none()).count(),
    );
    let evidence = violation.map(|transaction| {
        let is_committed =
            |part: &&BranchSnapshot| matches!(part.end, Some((BranchState::Committed, _)));
        let committed_parts = transaction.parts.iter().filter(is_committed);
        let names: Vec<_> =
            committed_parts.map(|part| node_label(plan, part.participant)).collect();
        let committers =
            if names.is_empty() { node_label(plan, transaction.process) } else { names.join(", ") };
        let description = format!(
            "The transaction of request {} was not atomic: it committed only at {committers}.",
            transaction.request()
        );
        evidence(transaction, transaction.begun, description)
    });
    let count = transactions.iter().filter(|transaction| transaction.is_decided()).count();
    CheckResult::checked(count, "decided transactions", summary, evidence)
}

pub(super) fn node_label(plan: &Plan, process: u32) -> String {
    let node = plan.shape.processes[process as usize].node;
    plan.shape.topology.nodes[node as usize].label.clone()
}

pub(super) fn evidence(transaction: &Transaction, at: Instant, description: String) -> Evidence {
    let participants = transaction.parts.iter().map(|part| part.participant);
    Evidence {
        at: at.as_secs(),
        requests: vec![transaction.request()],
        processes: std::iter::once(transaction.process).chain(participants).collect(),
        says: description,
    }
}
