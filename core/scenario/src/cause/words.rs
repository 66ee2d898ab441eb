//! The phrases that describe causes to users. A [`Site`] supplies the names.
//!
//! An explanation states each [`state`], root first, and then the [`effect`] on its victims.

pub mod callouts;
mod site;
mod states;

use netsplit_engine::vocabulary::Outcome;

use super::{Delay, Harm, Mechanism, Vacancy, Work};
use crate::sentence;
use crate::sentence::{HAS, Piece, Sentence, verb};
pub use site::{Extent, Site};
pub use states::{is_known, lost_quorum, state};

/// The phrase for a delay, which follows "requests spend longer" or "requests time out".
#[rustfmt::skip]
pub fn activity(delay: Delay, at: Site<'_>) -> Sentence {
    match delay {
        Delay::Queue => sentence!["in", at.queue()],
        Delay::Work => sentence!["being processed at", at.process()],
        Delay::Throttled => sentence!["throttled by the CPU limit of", at.node()],
        Delay::HedgeDelay => sentence!["on slow attempts at", at.process(), "until a hedge is sent"],
        Delay::LeaseExpiry => sentence!["waiting for another holder's lease at", at.node(), "to expire"],
        Delay::Network => sentence!["on the network", at.between()],
        Delay::Retransmission => sentence!["waiting for lost packets", at.between()],
        Delay::Partition => sentence!["waiting on a network partition", at.between()],
        Delay::LostMessage => sentence!["waiting for a lost message", at.between()],
        Delay::Admission => sentence!["waiting for a call policy to admit a call to", at.node()],
        Delay::Connection => sentence!["waiting for a connection to", at.node()],
        Delay::Backoff => sentence!["in backoff between retries of calls to", at.node()],
        Delay::FailedAttempt => sentence!["on wasted attempts to call", at.process()],
        Delay::Downtime => sentence!["waiting for", at.replicas(), "while it is down"],
        Delay::Pause => sentence!["waiting for", at.replicas(), "while it is paused"],
        Delay::Disk => sentence!["waiting for the disk (fsync)", at.of()],
        Delay::Replication => sentence!["waiting for round trips between the replicas", at.of()],
        Delay::Replica => sentence!["waiting for the slowest replica that", at.node(), "needs"],
        Delay::NoQuorum => sentence!["waiting for a quorum", at.of(), "while a replica is down or paused"],
        Delay::Leaderless(Vacancy::NoCommitQuorum) => sentence!["waiting for the commit quorum", at.of()],
        Delay::Leaderless(_) => sentence!["waiting for a leader", at.of()],
        Delay::Preempted => sentence!["on ballots that rival proposers preempt at", at.node()],
        Delay::BallotBackoff => sentence!["in backoff after lost ballots", at.at()],
        Delay::Lock => sentence!["waiting for a lock", at.at()],
        Delay::InDoubtLock => sentence!["waiting for a lock", at.at(), "that an in-doubt transaction holds"],
        Delay::FollowerLag => sentence!["waiting for a lagging follower", at.of(), "to catch up"],
        Delay::ProjectionLag => sentence!["waiting for", at.node(), "to apply the latest event"],
        Delay::CompensationRetry => sentence!["in backoff at", at.node(), "after a failed compensation"],
        Delay::StepRetry => sentence!["waiting for", at.node(), "to retry a saga step"],
        Delay::Heartbeat => sentence!["waiting for the next heartbeat of the leader", at.of()],
        Delay::Permit => sentence!["waiting for a permit from", at.node()],
        Delay::Timer => sentence!["waiting for a timer of", at.node(), "to expire"],
        Delay::Unknown => sentence!["waiting for", at.node()],
        Delay::Redelivery => sentence!["waiting for redelivery to", at.node()],
    }
}

/// The plural noun phrase for some kinds of work, such as "Login and Pay requests"; `None` if there are none.
pub fn work(kinds: &[Work]) -> Option<Sentence> {
    let mut types = Vec::new();
    let mut topics = Vec::new();
    for kind in kinds {
        match kind {
            Work::Requests(name) => types.push(sentence![Piece::RequestType(name.clone())]),
            Work::Events(name) => topics.push(sentence![Piece::Topic(name.clone())]),
        }
    }
    let requests = match kinds {
        [Work::Requests(only)] => Some(Sentence::of_request_type("requests", Some(only))),
        _ => (!types.is_empty()).then(|| sentence![Sentence::list(&types, "and"), "requests"]),
    };
    let noun = if topics.len() > 1 { "events on the topics" } else { "events on the topic" };
    let events = (!topics.is_empty()).then(|| sentence![noun, Sentence::list(&topics, "and")]);
    let phrases: Vec<_> = requests.into_iter().chain(events).collect();
    (!phrases.is_empty()).then(|| Sentence::list(&phrases, "and"))
}

/// The plural noun for the victims of a harm, and what happens to them.
#[rustfmt::skip]
pub fn effect(harm: Harm, mechanism: Mechanism) -> (&'static str, &'static str) {
    let is_timeout = matches!(mechanism, Mechanism::TimedOut(_));
    match (harm, mechanism) {
        (Harm::Failures, _) if is_timeout => ("requests", "time out"),
        (Harm::Failures, Mechanism::Unfinished(_)) => ("requests", "get stuck"),
        (Harm::Failures, Mechanism::Compensating(_)) => ("requests", "get stuck in their saga's compensation"),
        (Harm::Failures, _) => ("requests", "fail"),
        (Harm::Fallbacks, _) => ("requests", "get a fallback"),
        (Harm::StaleHolders, _) => ("requests", "act after losing their lock"),
        (Harm::LostWrites, _) => ("acknowledged writes", "get lost"),
        (Harm::StaleReads | Harm::StaleResponses | Harm::StaleCost, _) => ("reads", "return stale data"),
        (Harm::ReadInversions, _) => ("reads", "return an older value than an earlier read"),
        (Harm::WrongReads, _) => ("reads", "return a wrong balance"),
        (Harm::WrongStates, _) => ("entities", "keep a wrong balance"),
        (Harm::Duplicates, _) if is_timeout => ("writes", "time out and get applied again by a retry"),
        (Harm::Duplicates, _) => ("writes", "get applied twice"),
        (Harm::Anomalies, _) => ("transactions", "break serializability"),
        (Harm::MixedOutcomes, _) => ("transactions", "commit only in part"),
        (Harm::CommitAborts, _) if is_timeout => ("transactions", "time out and abort"),
        (Harm::Aborts | Harm::CommitAborts, _) => ("transactions", "abort"),
        (Harm::Compensations, _) if is_timeout => ("sagas", "time out and roll back"),
        (Harm::Compensations, _) => ("sagas", "roll back"),
        (Harm::AbandonedSagas, _) => ("sagas", "give up on a compensation"),
        (Harm::TornSagas, _) => ("sagas", "leave inconsistent data"),
        (Harm::DeadLetters, _) => ("events", "end in the dead-letter queue"),
        (Harm::RefusedConnections, _) => ("connections", "get refused"),
        (Harm::LostEvents, _) => ("events", "get lost"),
        (Harm::RepeatedEvents, _) => ("events", "get processed twice"),
        (Harm::Backlog, _) => ("events", "back up"),
        (Harm::BrokenAgreement, _) => ("replicas", "disagree on their log"),
        (Harm::Elections, _) => ("elections", "start"),
        (Harm::PartialRequests, _) => ("requests", "commit only some of their transactions"),
        (Harm::UnpublishedRows, _) => ("requests", "commit a row without its event"),
        (Harm::PhantomEvents, _) => ("requests", "publish an event without its row"),
        (Harm::InconsistentOrders, _) => ("orders", "end up inconsistent"),
        (Harm::LeakedReservations, _) => ("rejected orders", "keep a reservation"),
        (Harm::ReleasedReservations, _) => ("orders", "need to release a reservation"),
        (Harm::LostUpdates, _) => ("updates", "get lost"),
        (Harm::ResurrectedItems, _) => ("deleted items", "reappear"),
        (Harm::Conflicts, _) => ("writes", "conflict"),
        (Harm::ExpiredLeases, _) => ("leases", "expire"),
        (Harm::Leaderless | Harm::SplitMajorities, _) => ("replicas", "lack a single leader"),
        (Harm::LockWait, _) => ("requests for a lock", "wait"),
        (Harm::InDoubt, _) => ("the longest in-doubt transactions", "wait"),
        (Harm::SagaDuration, _) => ("the slowest sagas", "wait"),
    }
}

/// The clause for a harm that is a duration. `time` is its length, or compares it with another run. `now` is given if one of the runs lacks it.
pub fn duration(
    (harm, mechanism): (Harm, Mechanism),
    at: Site<'_>,
    time: &Sentence,
    now: Option<&'static str>,
) -> Option<Sentence> {
    Some(match (harm, mechanism, now) {
        (Harm::Leaderless, ..) => sentence![at.node(), HAS, "no working leader for", time],
        (Harm::LockWait, Mechanism::Spent(Delay::Lock), _) => {
            sentence![
                "requests spend",
                time,
                "queued behind other holders of the same lock",
                at.at()
            ]
        }
        (Harm::InDoubt | Harm::SagaDuration | Harm::LockWait, Mechanism::Spent(delay), _) => {
            sentence![effect(harm, mechanism).0, "spend", time, activity(delay, at)]
        }
        (Harm::SplitMajorities, _, Some(now)) => {
            sentence!["a membership change", now, "lets", at.node(), "form two disjoint majorities"]
        }
        (Harm::SplitMajorities, _, None) => sentence![
            "a membership change",
            verb("leaves", "left"),
            at.node(),
            "with two disjoint majorities for",
            time
        ],
        _ => return None,
    })
}

/// The label that figures give to a request that this mechanism has ended.
pub fn tag(mechanism: Mechanism) -> &'static str {
    match mechanism {
        Mechanism::Down => "refused",
        Mechanism::Shed => "shed",
        Mechanism::Crashed => "crashed",
        Mechanism::Failed(Outcome::Rejected) => "queue full",
        Mechanism::Failed(Outcome::BreakerOpen) => "rejected",
        Mechanism::TimedOut(_) | Mechanism::Failed(Outcome::Timeout | Outcome::GatewayTimeout) => {
            "timed out"
        }
        Mechanism::Failed(outcome) => outcome.word(),
        Mechanism::Spent(Delay::Partition) => "blocked",
        Mechanism::Spent(Delay::Retransmission) => "packet lost",
        _ => "failed",
    }
}
