//! Enters the inner sagas and two-phase commits of a saga step into its balance.
//!
//! A coordinator runs once for each client request, however often it is called. Its own verdict covers a run that did not commit.

use netsplit_base::collections::SortedMap;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::protocols::saga::BalanceChange;
use netsplit_machines::transactions::saga::{IdempotencyKey, SagaOutcome};
use netsplit_machines::transactions::two_phase::Decision;

use super::balance::{Balance, Entry, UnknownReason};
use super::commits::{Commits, transactions_of};
use super::untracked::UntrackedEffects;
use super::{AllSagas, Saga};
use crate::node_kinds::two_phase::CoordinatorSettings;
use crate::node_kinds::two_phase::observer::fold::Transaction;
use crate::node_kinds::two_phase::observer::last_attempt;
use crate::stores::holds_data;

/// The final state of a coordinator's run for one request.
enum InnerRun {
    CompletedSaga(Saga),
    Committed(Transaction),
    RolledBack,
    Running,
}

impl InnerRun {
    /// The runs that these coordinators have begun for the request of a step.
    fn all(facts: &EvaluationContext<'_>, key: IdempotencyKey, coordinators: &[u16]) -> Vec<Self> {
        let id = |node: u16| u64::from(node) << 32 | u64::from(key.saga as u32);
        coordinators.iter().filter_map(|node| Self::find(facts, id(*node))).collect()
    }

    fn find(facts: &EvaluationContext<'_>, id: u64) -> Option<Self> {
        let sagas = facts.get::<AllSagas>();
        if let Ok(index) = sagas.0.binary_search_by_key(&id, |saga| saga.number) {
            let saga = &sagas.0[index];
            return Some(match saga.outcome() {
                Some(SagaOutcome::Completed) => Self::CompletedSaga(saga.clone()),
                _ if saga.is_under_way() => Self::Running,
                _ => Self::RolledBack,
            });
        }
        let transaction = last_attempt(facts, id)?;
        Some(match transaction.outcome() {
            Some(Decision::Committed) => Self::Committed(transaction),
            Some(Decision::Aborted) => Self::RolledBack,
            None => Self::Running,
        })
    }

    fn has_committed(&self) -> bool {
        matches!(self, Self::CompletedSaga(_) | Self::Committed(_))
    }

    fn is_running(&self) -> bool {
        matches!(self, Self::Running)
    }
}

/// The entry of a step of a completed saga; `None` if it has no inner run.
pub(super) fn completed(
    facts: &EvaluationContext<'_>,
    key: IdempotencyKey,
    effects: &UntrackedEffects,
) -> Option<Entry> {
    let runs = InnerRun::all(facts, key, &effects.action_coordinators);
    if runs.iter().any(InnerRun::is_running) {
        return Some(Err(UnknownReason::InFlight));
    }
    let commits = runs.iter().any(InnerRun::has_committed).into();
    (!runs.is_empty()).then_some(Ok(Balance::new(commits, 0)))
}

/// The entry of a rolled-back step, which covers its own transactions too; `None` if no inner run has committed, or still may.
pub(super) fn rolled_back(
    facts: &EvaluationContext<'_>,
    commits: &Commits,
    key: IdempotencyKey,
    effects: &UntrackedEffects,
) -> Option<Entry> {
    let actions = InnerRun::all(facts, key, &effects.action_coordinators);
    let undos = InnerRun::all(facts, key, &effects.undo_coordinators);
    let runs = || actions.iter().chain(&undos);
    if runs().any(InnerRun::is_running) {
        return Some(Err(UnknownReason::InFlight));
    }
    if !runs().any(InnerRun::has_committed) {
        return None;
    }
    let has_undo = undos.iter().any(InnerRun::has_committed)
        || commits.has_changed_data(facts, key, true)
        || commits.has_plain_undo(key);
    if !has_undo {
        return Some(Ok(Balance::new(1, 0)));
    }
    let mut change = NetChange { facts, commits, sums: SortedMap::new(), is_exact: true };
    change.add_transactions(key);
    for run in runs() {
        match run {
            InnerRun::CompletedSaga(saga) => change.add_saga(saga),
            InnerRun::Committed(transaction) => change.add_branches(transaction),
            InnerRun::RolledBack | InnerRun::Running => {}
        }
    }
    let is_undone =
        change.is_exact && !effects.nests_deeper && change.sums.values().all(|sum| *sum == 0);
    Some(if is_undone { Ok(Balance::new(1, 1)) } else { Err(UnknownReason::Nested) })
}

/// The sum of the changes of an action and its compensation.
struct NetChange<'a> {
    facts: &'a EvaluationContext<'a>,
    commits: &'a Commits,
    /// The change by node and column. A participant's money is its column 0.
    sums: SortedMap<(u16, u32), i64>,
    /// False if a change has no amount.
    is_exact: bool,
}

impl NetChange<'_> {
    fn add(&mut self, node: u16, column: u32, amount: i64) {
        self.is_exact &= amount != 0;
        let sum = self.sums.entry((node, column)).or_default();
        *sum = sum.wrapping_add(amount);
    }

    fn add_commit(&mut self, node: u16, transaction: u32) {
        let Some(database) = &self.facts.plan.settings[0].nodes[usize::from(node)].machine else {
            return;
        };
        for (column, amount) in database.column_changes(transaction) {
            self.add(node, column, amount);
        }
    }

    fn add_transactions(&mut self, key: IdempotencyKey) {
        let surviving = &self.commits.surviving;
        for write in transactions_of(self.facts.recording, key) {
            for (node, _) in write.commits.iter().filter(|commit| surviving.contains(commit)) {
                self.add_commit(*node, write.procedure.index);
            }
        }
    }

    fn add_saga(&mut self, saga: &Saga) {
        let plan = self.facts.plan;
        for (step, state) in (0..).zip(&saga.steps) {
            let key = IdempotencyKey { saga: saga.number, step };
            self.is_exact &=
                !self.commits.plain_writes(key).any(|(node, _)| holds_data(plan, node));
            if transactions_of(self.facts.recording, key).is_empty() {
                self.add(plan.shape.processes[state.participant as usize].node, 0, state.moved);
            } else {
                self.add_transactions(key);
            }
        }
    }

    fn add_branches(&mut self, transaction: &Transaction) {
        let plan = self.facts.plan;
        let node = |process: u32| plan.shape.processes[process as usize].node;
        let coordinator = &plan.settings[0].nodes[usize::from(node(transaction.process))];
        let Some(settings) = coordinator.machine_as::<CoordinatorSettings>() else {
            return;
        };
        let amount = i64::from(settings.amount);
        for (index, branch) in transaction.parts.iter().enumerate() {
            let participant = node(branch.participant);
            self.is_exact &= branch.lost.is_none();
            match (settings.transactions[index], settings.parts[index].moves) {
                (Some(named), _) => self.add_commit(participant, named),
                (None, BalanceChange::Debit) => self.add(participant, 0, -amount),
                (None, BalanceChange::Credit) => self.add(participant, 0, amount),
                (None, BalanceChange::Nothing) => self.is_exact = false,
            }
        }
    }
}
