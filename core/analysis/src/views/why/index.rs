//! Indexes the observations of a run by request and process.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{CommitmentChange, Observed, ReplicaRole};
use netsplit_machines::events::SourceChange;
use netsplit_machines::transactions::two_phase::Turn;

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
    /// By participant and time of a prepare vote: when the previous transaction on that key ended there.
    pub(super) lock_release_times: SortedMap<(u32, Instant), Instant>,
    /// The requests that a fencing token has rejected.
    pub(super) fenced_requests: SortedSet<u32>,
    /// By process: the end and the duration of each replay of an event log.
    replays: SortedMap<u32, Vec<(Instant, Span)>>,
}

impl<'a> ObservationIndex<'a> {
    pub(super) fn of(recording: &'a Recording) -> Self {
        let (mut index, mut released) = (Self::default(), SortedMap::new());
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
                let request = recording.operations.get(transaction as u32 as usize);
                let lock = (observation.process, request.map(|request| request.key));
                if matches!(turn, Turn::Committed | Turn::Aborted) {
                    in_doubt_period.1 = in_doubt_period.1.min(observation.at);
                    released.insert(lock, observation.at);
                } else if in_doubt_period.0 == observation.at {
                    index.lock_release_times.extend(
                        released
                            .get(&lock)
                            .map(|at| ((observation.process, observation.at), *at)),
                    );
                }
            }
            match observation.what {
                Observed::Saga { saga: id, .. }
                | Observed::Commitment {
                    transaction: id, ..
                } => index
                    .progress
                    .entry(id as u32)
                    .or_default()
                    .push(observation),
                Observed::Became { role, term } => index
                    .role_changes
                    .entry(observation.process)
                    .or_default()
                    .push((observation.at, role, term)),
                Observed::Source(SourceChange::Shown { .. }) => {
                    index.projections.extend([observation.process]);
                }
                Observed::Transaction { .. } => index.databases.extend([observation.process]),
                Observed::Outdated {
                    request,
                    refused: true,
                    ..
                } => index.fenced_requests.extend([request]),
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

    /// The term in which a process considers itself the leader.
    pub(super) fn leader_term(&self, process: u32, at: Instant) -> Option<u32> {
        let roles = self.role_changes.get(&process)?;
        let (_, role, term) = roles[..roles.partition_point(|change| change.0 <= at)].last()?;
        (*role == ReplicaRole::Leader).then_some(*term)
    }
}
