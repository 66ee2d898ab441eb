//! Conservation of money in atomic commit: the debits and credits that take effect cancel out.

use netsplit_engine::observer::{Facts, Judgement};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::{Moves, OrderPlan};
use netsplit_machines::transactions::two_phase::{Decision, Turn};

use super::fold::{Part, Transaction};
use super::guarantees::evidence;
use super::{AllTransactions, CoordinatorSettings, coordinator_settings};

fn moves_money(coordinator: &CoordinatorSettings) -> bool {
    coordinator.parts.iter().any(|step| step.moves != Moves::Nothing)
}

/// True if a coordinator debits and credits accounts.
pub(in crate::node_kinds) fn has_transfers(plan: &Plan) -> bool {
    plan.nodes_with::<CoordinatorSettings>().any(|(_, settings)| moves_money(settings))
}

/// True if as many debits as credits take effect. A branch that is still in doubt will follow the decision.
fn is_balanced(transfer: &Transaction, steps: &[OrderPlan]) -> bool {
    let is_committed =
        transfer.decision == Some(Decision::Committed) || transfer.has(Turn::Committed);
    let takes_effect = |part: &Part| match part.end {
        Some((turn, _)) => turn == Turn::Committed,
        None => is_committed && part.promised.is_some(),
    };
    let count = |moves: Moves| {
        let branches = transfer.parts.iter().zip(steps);
        branches.filter(|(part, step)| step.moves == moves && takes_effect(part)).count()
    };
    count(Moves::Debit) == count(Moves::Credit)
}

pub(in crate::node_kinds) fn check_money_conserved(facts: &Facts<'_>) -> Judgement {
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
    Judgement::checked(decided_count, "decided transfers", summary, first_violation)
}
