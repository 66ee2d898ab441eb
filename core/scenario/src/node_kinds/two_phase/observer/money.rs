//! Conservation of money in atomic commit: the debits and credits that take effect cancel out.

use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::{BalanceChange, SagaStepPlan};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};

use super::fold::{BranchSnapshot, Transaction};
use super::guarantees::evidence;
use super::{AllTransactions, CoordinatorSettings, coordinator_settings};
use crate::stores::leadership::inconclusive_during_failover;

fn moves_money(coordinator: &CoordinatorSettings) -> bool {
    coordinator.parts.iter().any(|step| step.moves != BalanceChange::Nothing)
}

/// True if a coordinator debits and credits accounts.
pub(in crate::node_kinds) fn has_transfers(plan: &Plan) -> bool {
    plan.nodes_with::<CoordinatorSettings>().any(|(_, settings)| moves_money(settings))
}

/// True if as many debits as credits take effect. A branch that is still in doubt will follow the decision.
fn is_balanced(transfer: &Transaction, steps: &[SagaStepPlan]) -> bool {
    let is_committed =
        transfer.decision == Some(Decision::Committed) || transfer.has(BranchState::Committed);
    let takes_effect = |part: &BranchSnapshot| match part.end {
        Some((turn, _)) => turn == BranchState::Committed,
        None => is_committed && part.promised.is_some(),
    };
    let count = |moves: BalanceChange| {
        let branches = transfer.parts.iter().zip(steps);
        branches.filter(|(part, step)| step.moves == moves && takes_effect(part)).count()
    };
    count(BalanceChange::Debit) == count(BalanceChange::Credit)
}

pub(in crate::node_kinds) fn check_money_conserved(facts: &EvaluationContext<'_>) -> CheckResult {
    let transactions = facts.get::<AllTransactions>();
    let mut decided_count = 0;
    let mut violations = Vec::new();
    for transfer in transactions.0.iter().filter(|transfer| transfer.is_decided()) {
        if let Some(settings) = coordinator_settings(facts.plan, transfer.process)
            .filter(|settings| moves_money(settings))
        {
            decided_count += 1;
            if !is_balanced(transfer, &settings.parts) {
                violations.push(transfer);
            }
        }
    }
    let summary = format!(
        "Transfers whose committed debits and credits differ: {} of {decided_count}.",
        violations.len()
    );
    let first_violation = violations.first().map(|transfer| {
        let request = transfer.request();
        let description = format!("The transfer of request {request} changed the total balance.");
        evidence(transfer, transfer.begun, description)
    });
    let result = CheckResult::checked(decided_count, "decided transfers", summary, first_violation);
    inconclusive_during_failover(facts, result)
}
