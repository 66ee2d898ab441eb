//! The transactions of a run, rebuilt from observations.

use netsplit_base::internal::SortedSet;
use netsplit_base::time::Instant;
use netsplit_engine::internal::stored_commits;
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::vocabulary::{Observed, TransactionChange};
use netsplit_machines::transactions::database::Abort;

use super::transactional;

/// A transaction that has ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Ended {
    /// Time at which the end was observed.
    pub at: Instant,
    /// The process of its database.
    pub process: u32,
    /// The client request that caused it.
    pub request: u32,
    /// Items that it read, and the commits that had written them.
    pub reads: Vec<(u32, u32)>,
    /// Items that it wrote, with their values.
    pub writes: Vec<(u32, i64)>,
    /// Number of its commit, 0 if it wrote nothing; or why it was aborted.
    pub end: Result<u32, Abort>,
    /// The previous commit of its row, where a failover can make that differ from the last one observed.
    pub follows: Option<u32>,
    /// True if a failover or crash has undone its commit.
    pub is_lost: bool,
}

impl Ended {
    /// Number of its commit, if it has committed.
    pub fn commit(&self) -> Option<u32> {
        self.end.ok()
    }

    /// True if a conflict with another transaction aborted this transaction.
    pub fn is_aborted(&self) -> bool {
        matches!(
            self.end,
            Err(Abort::Conflict | Abort::Deadlock | Abort::Outdated)
        )
    }
}

/// All transactions that have ended, for each database in the order of the plan.
pub(super) struct Transactions(pub(super) Vec<Vec<Ended>>);

impl Transactions {
    /// The ended transactions of all databases.
    pub(super) fn ended(&self) -> impl Iterator<Item = &Ended> {
        self.0.iter().flatten()
    }
}

impl Derived for Transactions {
    fn of(facts: &Facts<'_>) -> Self {
        let databases = transactional(facts.plan);
        let per_database = databases.map(|(node, _)| {
            let (mut ended, mut reads, mut writes) = (Vec::new(), Vec::new(), Vec::new());
            let (mut follows, mut lost) = (None, SortedSet::new());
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
                        follows = Some(commit);
                        continue;
                    }
                    TransactionChange::Lost { commit } => {
                        lost.extend((commit > 0).then_some(commit));
                        continue;
                    }
                    TransactionChange::Committed { commit } => Ok(commit),
                    TransactionChange::Aborted(why) => Err(why),
                };
                ended.push(Ended {
                    at: observation.at,
                    process: observation.process,
                    request,
                    reads: std::mem::take(&mut reads),
                    writes: std::mem::take(&mut writes),
                    end,
                    follows: follows.take(),
                    is_lost: false,
                });
            }
            // After a failover the final log decides, because a lost commit can return.
            let index = facts.plan.shape.processes[node.first as usize].node;
            let stored = stored_commits(facts.recording, index);
            let stored: Option<SortedSet<u32>> =
                stored.map(|commits| commits.iter().map(|(.., commit)| *commit).collect());
            let is_lost = |commit: u32| match &stored {
                Some(stored) => commit > 0 && !stored.contains(&commit),
                None => lost.contains(&commit),
            };
            for transaction in &mut ended {
                transaction.is_lost = transaction.commit().is_some_and(is_lost);
            }
            ended
        });
        Self(per_database.collect())
    }
}

/// The node and number of every commit that is still in its database at the end of the run.
pub(in crate::node_kinds) fn surviving_commits(facts: &Facts<'_>) -> SortedSet<(u16, u32)> {
    let transactions = facts.get::<Transactions>();
    let node = |transaction: &Ended| facts.plan.shape.processes[transaction.process as usize].node;
    let kept = transactions
        .ended()
        .filter(|transaction| !transaction.is_lost);
    kept.filter_map(|transaction| Some((node(transaction), transaction.commit()?)))
        .collect()
}
