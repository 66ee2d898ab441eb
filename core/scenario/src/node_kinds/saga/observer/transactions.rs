//! Enters the database transactions of a saga step into its balance. Only the commits that survive the run count.

use netsplit_base::collections::SortedSet;
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::footprint::repeats;
use netsplit_engine::protocols::saga::pairing::{Pairing, Procedure, Scope, Undo};
use netsplit_engine::recording::SagaWrite;

use super::balance::{Balance, Entry, UnknownReason};
use crate::node_kinds::database::transactions_commute;

/// The transactions of one step.
pub(super) struct StepTransactions<'a> {
    pub(super) pairing: &'a Pairing,
    pub(super) writes: &'a [SagaWrite],
    pub(super) surviving_commits: &'a SortedSet<(u16, u32)>,
    /// How often the handlers of the action and the compensation have run to their end.
    pub(super) executions: Balance,
}

impl StepTransactions<'_> {
    fn surviving_count(&self, write: &SagaWrite) -> usize {
        let commits = write.commits.iter();
        commits.filter(|commit| self.surviving_commits.contains(commit)).count()
    }

    /// The surviving commits of each selected transaction of the action, or of the compensation.
    fn commit_counts(
        &self,
        compensates: bool,
        select: impl Fn(&Procedure) -> bool,
    ) -> impl Iterator<Item = usize> {
        let writes = self.writes.iter();
        let selected_writes = writes
            .filter(move |write| write.compensates == compensates && select(&write.procedure));
        selected_writes.map(|write| self.surviving_count(write))
    }

    /// True if a transaction of the action committed after a compensating one, and their order affects the row.
    fn commits_after_compensation(&self, plan: &Plan) -> bool {
        let last_commits = |compensates: bool| {
            let writes = self.writes.iter();
            let writes = writes.filter(move |write| write.compensates == compensates);
            writes.filter_map(|write| {
                let mut commits = write.commits.iter();
                let last_commit =
                    commits.rfind(|commit| self.surviving_commits.contains(commit))?;
                Some((*last_commit, write.procedure.index))
            })
        };
        last_commits(false).any(|((node, commit), action)| {
            let database = &plan.settings[0].nodes[usize::from(node)];
            let conflicts = last_commits(true).filter(|(undo_commit, undo)| {
                undo_commit.0 == node && !transactions_commute(database, action, *undo)
            });
            let last_undo = conflicts.map(|((_, undo_commit), _)| undo_commit).max();
            last_undo.is_some_and(|undo_commit| undo_commit < commit)
        })
    }

    /// The reason why a committed transaction's compensations cannot be expected to undo it, if there is such a transaction.
    fn unverifiable_reason(&self, plan: &Plan) -> Option<UnknownReason> {
        let committed_actions = self
            .writes
            .iter()
            .filter(|write| !write.compensates && self.surviving_count(write) > 0);
        committed_actions.map(|write| write.procedure).find_map(|action| {
            let compensations = self.pairing.compensations.keys();
            let mut local_undos = compensations.filter(|undo| undo.node == action.node).peekable();
            if local_undos.peek().is_none() {
                return Some(UnknownReason::OtherDatabase);
            }
            let mut matching_undos = local_undos.filter(|undo| {
                let undo = &self.pairing.compensations[undo];
                undo.scope != Scope::Auxiliary && undo.actions.contains(&action)
            });
            matching_undos
                .any(|undo| repeats(plan, *undo, action))
                .then_some(UnknownReason::Repeated)
        })
    }

    /// True if the action has no surviving commit of this transaction.
    pub(super) fn lacks(&self, node: u16, index: u32) -> bool {
        let mut actions = self.writes.iter().filter(|write| !write.compensates);
        !actions.any(|write| {
            (write.procedure.node, write.procedure.index) == (node, index)
                && self.surviving_count(write) > 0
        })
    }

    fn has_lost_write(&self) -> bool {
        let mut writes = self.writes.iter();
        writes.any(|write| !write.commits.is_empty() && self.surviving_count(write) == 0)
    }

    /// The entry of a step of a completed saga. `is_pending` is true if an asynchronous transaction may still commit.
    pub(super) fn completed(&self, is_pending: bool) -> Option<Entry> {
        let commits = self.commit_counts(false, |_| true).max()?;
        let commits = match commits {
            0 | 1 if self.has_lost_write() => 0,
            _ => commits.max(is_pending.into()),
        };
        Some(Ok(Balance::new(commits, 0)))
    }

    /// The entries of a step of a saga that was rolled back or abandoned.
    pub(super) fn rolled_back(&self, plan: &Plan) -> Vec<Entry> {
        let compensations = self.pairing.compensations.iter();
        let required_undos = compensations.filter(|(_, undo)| undo.scope != Scope::Auxiliary);
        let has_no_undo = |action: &Procedure| {
            !required_undos.clone().any(|(_, undo)| undo.actions.contains(action))
        };
        let unpaired = Balance::new(self.commit_counts(false, has_no_undo).sum(), 0);
        let is_late = self.commits_after_compensation(plan);
        let mut entries = vec![Ok(Balance { is_late, ..unpaired })];
        entries.extend(required_undos.map(|(procedure, undo)| self.undo_entry(*procedure, undo)));
        entries.extend(self.unverifiable_reason(plan).map(Err));
        entries
    }

    fn undo_entry(&self, procedure: Procedure, undo: &Undo) -> Entry {
        let action_commits = self.commit_counts(false, |action| undo.actions.contains(action));
        if undo.scope == Scope::Commit {
            let is_equivalent = |compensation: &Procedure| {
                self.pairing.compensations.get(compensation) == Some(undo)
            };
            let undos = self.commit_counts(true, is_equivalent).sum();
            return Ok(Balance::new(action_commits.sum(), undos));
        }
        let undos =
            self.commit_counts(true, |compensation| *compensation == procedure).max().unwrap_or(0);
        if undo.actions.is_empty() {
            return Ok(Balance { undos, ..self.executions });
        }
        let action_commits: Vec<_> = action_commits.collect();
        let is_interrupted =
            self.executions.commits == 0 && action_commits.len() < undo.actions.len();
        let is_partial = is_interrupted || action_commits.iter().any(|count| *count != undos);
        let commits = action_commits.into_iter().max().unwrap_or(0);
        if commits == undos && undos > 0 && is_partial {
            return Err(UnknownReason::Partial);
        }
        Ok(Balance::new(commits, undos))
    }
}
