//! The durable state of distributed transactions at one instant.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::SagaStepPlan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{CommitmentChange, Observed};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};

use super::coordinator_settings;

/// A transaction at one instant. A retry after a coordinator crash counts as a separate transaction.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Transaction {
    /// The transaction id.
    pub number: u64,
    /// The coordinator's process index.
    pub process: u32,
    /// Start time.
    pub begun: Instant,
    /// The decision, if its coordinator has made one.
    pub decision: Option<Decision>,
    /// The branch at each participant.
    pub parts: Vec<BranchSnapshot>,
    /// The in-doubt periods of branches that were later lost.
    pub earlier: Vec<InDoubtPeriod>,
}

/// A transaction branch at one instant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BranchSnapshot {
    /// The participant's process index.
    pub participant: u32,
    /// The time at which the participant voted yes.
    pub promised: Option<Instant>,
    /// The time at which the branch was pre-committed.
    pub ready: Option<Instant>,
    /// The branch's outcome and its time.
    pub end: Option<(BranchState, Instant)>,
    /// The time at which its participant lost the prepared branch.
    pub lost: Option<Instant>,
}

impl BranchSnapshot {
    /// A branch that has not been prepared.
    pub fn at(participant: u32) -> Self {
        Self { participant, promised: None, ready: None, end: None, lost: None }
    }

    /// The branch's in-doubt period. If the branch has no outcome yet, the period ends at `until`.
    pub(crate) fn doubt(&self, until: Instant) -> Option<InDoubtPeriod> {
        Some(InDoubtPeriod { since: self.promised?, until: self.end.map_or(until, |(_, at)| at) })
    }
}

/// An in-doubt period: from a yes vote to the decision.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InDoubtPeriod {
    /// The time of the vote.
    pub since: Instant,
    /// The end; [`Instant::NEVER`] if the branch is still in doubt.
    pub until: Instant,
}

impl Transaction {
    /// The client request that started the transaction.
    pub fn request(&self) -> u32 {
        self.number as u32
    }

    /// The in-doubt periods of all branches.
    pub(crate) fn doubts(&self) -> impl Iterator<Item = InDoubtPeriod> + '_ {
        let parts = self.parts.iter();
        let in_doubt_periods = parts.filter_map(|part| part.doubt(Instant::NEVER));
        in_doubt_periods.chain(self.earlier.iter().copied())
    }

    /// True if any branch ended in this state.
    pub fn has(&self, state: BranchState) -> bool {
        let mut ends = self.parts.iter().filter_map(|part| part.end);
        ends.any(|(end, _)| end == state)
    }

    /// True if the coordinator has decided, or a participant has decided without it.
    pub fn is_decided(&self) -> bool {
        self.decision.is_some() || self.parts.iter().any(|part| part.end.is_some())
    }

    /// The coordinator's decision, or the presumed abort after its crash.
    pub(in crate::node_kinds) fn outcome(&self) -> Option<Decision> {
        let presumed_abort = self.has(BranchState::Aborted).then_some(Decision::Aborted);
        self.decision.or(presumed_abort)
    }

    /// A transaction that the coordinator `process` has just begun.
    pub fn begin(plan: &Plan, at: Instant, process: u32, number: u64) -> Self {
        let parts = coordinator_settings(plan, process).map_or(&[][..], |settings| &settings.parts);
        let part = |step: &SagaStepPlan| BranchSnapshot::at(plan.participant(*step));
        Self {
            number,
            process,
            begun: at,
            decision: None,
            parts: parts.iter().map(part).collect(),
            earlier: Vec::new(),
        }
    }

    /// Records that a participant has lost its branch.
    pub fn lose(&mut self, at: Instant, part: u16) {
        if let Some(part) = self.parts.get_mut(part as usize) {
            self.earlier.extend(part.doubt(at));
            *part = BranchSnapshot::at(part.participant);
            part.lost = Some(at);
        }
    }

    /// Records the new state of a branch.
    pub fn take(&mut self, at: Instant, part: u16, state: BranchState) {
        let Some(part) = self.parts.get_mut(part as usize) else {
            return;
        };
        // Any record of a branch contains its prepared state, so it restores a lost branch.
        if part.lost.take().is_some() {
            part.promised = Some(at);
        }
        match state {
            // A rewritten record keeps the time of the first write.
            BranchState::Prepared => {
                part.promised.get_or_insert(at);
                part.ready = None;
            }
            BranchState::PreCommitted => {
                part.ready.get_or_insert(at);
            }
            BranchState::Committed | BranchState::Aborted => {
                part.end.get_or_insert((state, at));
            }
        }
    }
}

/// Every transaction that had started by `until`, ordered by id and coordinator incarnation.
pub(in crate::node_kinds) fn transactions(
    plan: &Plan,
    recording: &Recording,
    until: Instant,
) -> Vec<Transaction> {
    let mut transactions: SortedMap<(u64, u16), Transaction> = SortedMap::new();
    let observations = &recording.observations;
    let past_count = observations.partition_point(|observation| observation.at <= until);
    // The incarnation in which each process last began each transaction. A deposed leader may still run its own attempt.
    let mut incarnations: SortedMap<(u64, u32), u16> = SortedMap::new();
    for Observation { at, process, what } in observations[..past_count].iter().copied() {
        let Observed::Commitment { transaction, change } = what else {
            continue;
        };
        let own_attempt =
            || (transaction, *incarnations.get(&(transaction, process)).unwrap_or(&0));
        match change {
            CommitmentChange::Begun { life } => {
                incarnations.insert((transaction, process), life);
                let attempt = Transaction::begin(plan, at, process, transaction);
                transactions.insert((transaction, life), attempt);
            }
            // Only the newest incarnation can log a commit, and any later leader may report it.
            CommitmentChange::Decided(Decision::Committed) => {
                let mut attempts =
                    transactions.range_mut((transaction, 0)..=(transaction, u16::MAX));
                if let Some((_, attempt)) = attempts.next_back() {
                    attempt.decision = Some(Decision::Committed);
                }
            }
            CommitmentChange::Decided(decision) => {
                if let Some(attempt) = transactions.get_mut(&own_attempt()) {
                    attempt.decision = Some(decision);
                }
            }
            CommitmentChange::Part { life, part, turn } => {
                if let Some(attempt) = transactions.get_mut(&(transaction, life)) {
                    attempt.take(at, part, turn);
                }
            }
            CommitmentChange::Routed { part, route } => {
                if let Some(attempt) = transactions.get_mut(&own_attempt()) {
                    let shard = plan.shape.routes[route as usize].to;
                    attempt.parts[part as usize].participant =
                        plan.shape.topology.nodes[shard as usize].first;
                }
            }
            CommitmentChange::Lost { life, part } => {
                if let Some(attempt) = transactions.get_mut(&(transaction, life)) {
                    attempt.lose(at, part);
                }
            }
            CommitmentChange::Ended { .. } => {}
        }
    }
    transactions.into_values().collect()
}
