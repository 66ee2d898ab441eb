//! Indexes the observations of a run by request and process.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{CommitmentChange, Observed, ReplicaRole};
use netsplit_machines::events::SourceChange;
use netsplit_machines::transactions::two_phase::BranchState;
use netsplit_scenario::node_kinds::two_phase::settings::CoordinatorSettings;

/// The observations that attributions look up.
#[derive(Default)]
pub(super) struct ObservationIndex<'a> {
    /// The progress of sagas and distributed transactions, by request.
    pub(super) progress: SortedMap<u32, Vec<&'a Observation>>,
    /// The role changes of each process.
    role_changes: SortedMap<u32, Vec<(Instant, ReplicaRole, u32)>>,
    /// The in-doubt period of each transaction, keyed by request and participant.
    pub(super) in_doubt_periods: SortedMap<(u32, u32), (Instant, Instant)>,
    pub(super) projections: SortedSet<u32>,
    pub(super) databases: SortedSet<u32>,
    pub(super) locks: LockIndex,
    /// The requests that a fencing token has rejected.
    pub(super) fenced_requests: SortedSet<u32>,
    /// By process: the end and the duration of each replay of an event log.
    replays: SortedMap<u32, Vec<(Instant, Span)>>,
}

impl<'a> ObservationIndex<'a> {
    pub(super) fn of(plan: &Plan, recording: &'a Recording) -> Self {
        let mut index = Self::default();
        for observation in &recording.observations {
            if let Observed::Commitment {
                transaction,
                change: CommitmentChange::Part { turn, .. },
            } = observation.what
            {
                let in_doubt_period = index
                    .in_doubt_periods
                    .entry((transaction as u32, observation.process))
                    .or_insert((observation.at, Instant::NEVER));
                let lock = lock_of(plan, recording, observation.process, transaction);
                if matches!(turn, BranchState::Committed | BranchState::Aborted) {
                    in_doubt_period.1 = in_doubt_period.1.min(observation.at);
                    index.locks.release(observation, transaction as u32, lock);
                } else if turn == BranchState::Prepared {
                    index.locks.acquire(observation, lock);
                }
            }
            if let Observed::Commitment { transaction, change: CommitmentChange::Decided(_) } =
                observation.what
            {
                index.locks.decision_times.insert(transaction as u32, observation.at);
            }
            match observation.what {
                Observed::Saga { saga: id, .. } | Observed::Commitment { transaction: id, .. } => {
                    index.progress.entry(id as u32).or_default().push(observation);
                }
                Observed::Became { role, term } => index
                    .role_changes
                    .entry(observation.process)
                    .or_default()
                    .push((observation.at, role, term)),
                Observed::Source(SourceChange::Shown { .. }) => {
                    index.projections.extend([observation.process]);
                }
                Observed::Transaction { .. } => index.databases.extend([observation.process]),
                Observed::Outdated { request, refused: true, .. } => {
                    index.fenced_requests.extend([request]);
                }
                Observed::Source(
                    SourceChange::Replayed { took, .. } | SourceChange::Rebuilt { took },
                ) => index
                    .replays
                    .entry(observation.process)
                    .or_default()
                    .push((observation.at, took.into())),
                _ => {}
            }
        }
        index
    }

    /// True if a process replays an event log at some time in a range.
    pub(super) fn is_replaying(&self, process: u32, from: Instant, to: Instant) -> bool {
        self.replays
            .get(&process)
            .into_iter()
            .flatten()
            .any(|(end, duration)| from <= *end && *end <= to + *duration)
    }

    /// The term and the process of each replica that has become a leader by `at`.
    pub(super) fn leaders(&self, store: &NodeShape, at: Instant) -> Vec<(u32, u32)> {
        let mut leaders = Vec::new();
        for process in store.processes() {
            let changes = self.role_changes.get(&process).into_iter().flatten();
            let wins = changes.filter(|change| change.0 <= at && change.1 == ReplicaRole::Leader);
            leaders.extend(wins.map(|(.., term)| (*term, process)));
        }
        leaders
    }

    /// The term in which a process considers itself the leader.
    pub(super) fn leader_term(&self, process: u32, at: Instant) -> Option<u32> {
        let roles = self.role_changes.get(&process)?;
        let (_, role, term) = roles[..roles.partition_point(|change| change.0 <= at)].last()?;
        (*role == ReplicaRole::Leader).then_some(*term)
    }
}

/// The account or key that an unsharded transaction locks at a participant.
fn lock_of(plan: &Plan, recording: &Recording, participant: u32, transaction: u64) -> Option<u32> {
    let key = recording.operations.get(transaction as u32 as usize)?.key;
    let coordinator: &CoordinatorSettings =
        plan.settings[0].nodes.get((transaction >> 32) as usize)?.machine_as()?;
    let step = coordinator.parts.iter().find(|step| plan.participant(**step) == participant);
    Some(step.and_then(|step| key.checked_rem(step.accounts)).unwrap_or(key))
}

/// Records the lock release before each prepare vote in two-phase commit, to distinguish a lock wait from network time.
#[derive(Default)]
pub(super) struct LockIndex {
    /// When the coordinator committed or aborted each transaction, by request id.
    decision_times: SortedMap<u32, Instant>,
    /// By participant: the decision time of the transaction that last ended there.
    last_decision_times: SortedMap<u32, Instant>,
    /// When each lock was last released, by participant and account.
    last_release_times: SortedMap<(u32, Option<u32>), Instant>,
    /// By participant and time of a vote: when its lock was last released.
    release_before_vote: SortedMap<(u32, Instant), Instant>,
    /// By participant and time of a vote: the decision time of the transaction that last ended there.
    decision_before_vote: SortedMap<(u32, Instant), Instant>,
}

impl LockIndex {
    fn release(&mut self, end: &Observation, request: u32, lock: Option<u32>) {
        self.last_release_times.insert((end.process, lock), end.at);
        let decided = self.decision_times.get(&request).unwrap_or(&Instant::NEVER);
        self.last_decision_times.insert(end.process, *decided);
    }

    fn acquire(&mut self, vote: &Observation, lock: Option<u32>) {
        let key = (vote.process, vote.at);
        if let Some(at) = self.last_release_times.get(&(vote.process, lock)) {
            self.release_before_vote.insert(key, *at);
        }
        if let Some(at) = self.last_decision_times.get(&vote.process) {
            self.decision_before_vote.insert(key, *at);
        }
    }

    /// True if a participant voted at this time, after another transaction had ended there.
    pub(super) fn has_vote(&self, vote: (u32, Instant)) -> bool {
        self.decision_before_vote.contains_key(&vote)
    }

    /// True if the message that led to a vote was the decision of the lock's holder. The recording lacks the account of a sharded
    /// branch, so there only the send time identifies the decision.
    pub(super) fn is_holders_decision(
        &self,
        vote: (u32, Instant),
        sent: Instant,
        arrived: Instant,
    ) -> bool {
        self.release_before_vote.get(&vote).is_some_and(|at| arrived <= *at)
            || self.decision_before_vote.get(&vote) == Some(&sent)
    }
}
