//! The transactions of a run, rebuilt from observations.

use netsplit_base::collections::SortedSet;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::accesses::AppliedWrite;
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::Abort;

use super::transactional_databases;

/// A transaction that has ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EndedTransaction {
    /// Time at which the end was observed.
    pub at: Instant,
    /// The database process that ran the transaction.
    pub process: u32,
    /// The client request that caused the transaction.
    pub request: u32,
    /// The items read, each with the commit that wrote the version read.
    pub reads: Vec<(u32, u32)>,
    /// The items written, with their new values.
    pub writes: Vec<(u32, i64)>,
    /// The commit number (0 if the transaction wrote nothing), or the reason for the abort.
    pub end: Result<u32, Abort>,
    /// The previous commit of the same row. It is set only if a failover can make it differ from the last observed commit.
    pub follows: Option<u32>,
    /// True if a failover or crash has undone the commit.
    pub is_lost: bool,
}

impl EndedTransaction {
    /// The commit number, if the transaction committed.
    pub fn commit(&self) -> Option<u32> {
        self.end.ok()
    }

    /// True if a conflict with another transaction aborted this transaction.
    pub fn is_aborted(&self) -> bool {
        matches!(self.end, Err(Abort::Conflict | Abort::Deadlock | Abort::Outdated))
    }
}

/// All transactions that have ended, for each database in the order of the plan.
pub(super) struct Transactions(pub(super) Vec<Vec<EndedTransaction>>);

impl Transactions {
    /// The ended transactions of all databases.
    pub(super) fn ended(&self) -> impl Iterator<Item = &EndedTransaction> {
        self.0.iter().flatten()
    }
}

impl Derived for Transactions {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let databases = transactional_databases(facts.plan);
        let per_database = databases.map(|(node, _)| {
            let mut transactions = Vec::new();
            let mut reads = Vec::new();
            let mut writes = Vec::new();
            let mut previous_commit = None;
            let mut lost_commits = SortedSet::new();
            for observation in facts.observations_of(node) {
                let Observed::Transaction { request, change } = observation.what else {
                    continue;
                };
                let end = match change {
                    TransactionChange::Read { item, commit } => {
                        reads.push((item, commit));
                        continue;
                    }
                    TransactionChange::Wrote { item, value } => {
                        writes.push((item, value));
                        continue;
                    }
                    TransactionChange::Follows { commit } => {
                        previous_commit = Some(commit);
                        continue;
                    }
                    TransactionChange::Lost { commit } => {
                        lost_commits.extend((commit > 0).then_some(commit));
                        continue;
                    }
                    TransactionChange::Committed { commit } => Ok(commit),
                    TransactionChange::Aborted(reason) => Err(reason),
                };
                transactions.push(EndedTransaction {
                    at: observation.at,
                    process: observation.process,
                    request,
                    reads: std::mem::take(&mut reads),
                    writes: std::mem::take(&mut writes),
                    end,
                    follows: previous_commit.take(),
                    is_lost: false,
                });
            }
            // After a failover, only the final log shows which commits were lost, because a later failover can restore a commit.
            let index = facts.plan.shape.processes[node.first as usize].node;
            let final_log = facts.recording.stored_commits.get(&index).map(Vec::as_slice);
            let final_commits: Option<SortedSet<u32>> =
                final_log.map(|commits| commits.iter().map(|(.., commit)| *commit).collect());
            let is_lost = |commit: u32| match &final_commits {
                Some(commits) => commit > 0 && !commits.contains(&commit),
                None => lost_commits.contains(&commit),
            };
            for transaction in &mut transactions {
                transaction.is_lost = transaction.commit().is_some_and(is_lost);
            }
            transactions
        });
        Self(per_database.collect())
    }
}

/// The node and number of every commit that is still in its database at the end of the run.
pub(in crate::node_kinds) fn surviving_commits(
    facts: &EvaluationContext<'_>,
) -> SortedSet<(u16, u32)> {
    let transactions = facts.get::<Transactions>();
    let node = |transaction: &EndedTransaction| {
        facts.plan.shape.processes[transaction.process as usize].node
    };
    let survivors = transactions.ended().filter(|transaction| !transaction.is_lost);
    survivors.filter_map(|transaction| Some((node(transaction), transaction.commit()?))).collect()
}

/// The request, node and time of every write transaction that is still in its database at the end of the run.
pub(in crate::node_kinds) fn surviving_writes(facts: &EvaluationContext<'_>) -> Vec<AppliedWrite> {
    let transactions = facts.get::<Transactions>();
    let survivors = transactions.ended().filter(|ended| !ended.is_lost && ended.commit() > Some(0));
    let writes = survivors.map(|ended| AppliedWrite {
        at: ended.at,
        request: ended.request,
        store: facts.plan.shape.processes[ended.process as usize].node,
    });
    writes.collect()
}
