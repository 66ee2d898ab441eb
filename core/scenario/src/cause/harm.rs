//! The harms, such as lost writes or failed requests, that can be attributed to measured causes.

use crate::results::{Declaration, ResultKind, counted_verdict};

/// An undesirable outcome whose metric can be broken down by cause. Data integrity harms are listed before [`Self::Failures`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Harm {
    /// Time in which two majorities could each commit.
    SplitMajorities,
    /// Actions of former lock holders, which only a verdict counts.
    StaleHolders,
    /// Lost acknowledged writes.
    LostWrites,
    /// Violations of a consensus group's safety after a disk loss, which only verdicts count.
    BrokenAgreement,
    /// Finished sagas with a step that is neither applied once nor undone.
    TornSagas,
    /// Stale reads of stores.
    StaleReads,
    /// Stale responses to clients.
    StaleResponses,
    /// Writes that were executed again.
    Duplicates,
    /// Transactions in a dependency cycle.
    Anomalies,
    /// Events that a subscriber never processed.
    LostEvents,
    /// Reads that return an older value than an earlier read, without being stale.
    ReadInversions,
    /// Requests that committed only some of their transactions.
    PartialRequests,
    /// Distributed transactions whose participants reached different decisions.
    MixedOutcomes,
    /// Sagas that gave up on a compensation.
    AbandonedSagas,
    /// Committed rows without an event.
    UnpublishedRows,
    /// Published events without a row.
    PhantomEvents,
    /// Orders on which the ledgers disagree.
    InconsistentOrders,
    /// Reservations for rejected orders.
    LeakedReservations,
    /// Events that a subscriber processed twice.
    RepeatedEvents,
    /// Increments and additions that a merge has undone.
    LostUpdates,
    /// Removals that a merge has undone.
    ResurrectedItems,
    /// Entities whose state differs from their events.
    WrongStates,
    /// Failed requests: the complement of availability.
    Failures,
    /// Fallback responses.
    Fallbacks,
    /// Time without a leader.
    Leaderless,
    /// Compensated sagas.
    Compensations,
    /// Aborted distributed transactions.
    CommitAborts,
    /// Aborted transactions of databases.
    Aborts,
    /// The events that wait at the peak of the consumer lag.
    Backlog,
    /// Events in the dead-letter queue.
    DeadLetters,
    /// Connections that a server refused at its limit.
    RefusedConnections,
    /// The longest time in doubt.
    InDoubt,
    /// The duration of the saga at the 99th percentile.
    SagaDuration,
    /// The cost of stale responses.
    StaleCost,
    /// Concurrent writes to one key.
    Conflicts,
    /// Election terms started by replicated stores.
    Elections,
    /// The wait for a lock at the 99th percentile.
    LockWait,
    /// Leases that expired.
    ExpiredLeases,
    /// Reads of an entity whose state differs from its events.
    WrongReads,
    /// Reservations that a ledger released after another had rejected the order.
    ReleasedReservations,
}

impl Harm {
    /// Every harm, in order.
    pub const ALL: [Self; 40] = [
        Self::SplitMajorities,
        Self::StaleHolders,
        Self::LostWrites,
        Self::BrokenAgreement,
        Self::TornSagas,
        Self::StaleReads,
        Self::StaleResponses,
        Self::Duplicates,
        Self::Anomalies,
        Self::LostEvents,
        Self::ReadInversions,
        Self::PartialRequests,
        Self::MixedOutcomes,
        Self::AbandonedSagas,
        Self::UnpublishedRows,
        Self::PhantomEvents,
        Self::InconsistentOrders,
        Self::LeakedReservations,
        Self::RepeatedEvents,
        Self::LostUpdates,
        Self::ResurrectedItems,
        Self::WrongStates,
        Self::Failures,
        Self::Fallbacks,
        Self::Leaderless,
        Self::Compensations,
        Self::CommitAborts,
        Self::Aborts,
        Self::Backlog,
        Self::DeadLetters,
        Self::RefusedConnections,
        Self::InDoubt,
        Self::SagaDuration,
        Self::StaleCost,
        Self::Conflicts,
        Self::Elections,
        Self::LockWait,
        Self::ExpiredLeases,
        Self::WrongReads,
        Self::ReleasedReservations,
    ];

    /// The harm that a metric measures.
    pub fn of(metric: &str) -> Option<Self> {
        Declaration::with_id(metric)?.harm
    }

    /// The harms that explain a metric without parts of its own, the most direct first.
    pub fn behind(metric: &str) -> &'static [Self] {
        if let Some(verdict) = counted_verdict(metric) {
            return Self::violating(verdict);
        }
        Declaration::with_id(metric)
            .filter(|result| result.kind != ResultKind::Verdict)
            .map_or(&[], |result| result.explaining_harms)
    }

    /// The id of the metric that measures this harm.
    pub fn metric(self) -> Option<&'static str> {
        Some(Declaration::all().find(|result| result.harm == Some(self))?.id)
    }

    /// The harms that can make the check `verdict` fail.
    pub fn violating(verdict: &str) -> &'static [Self] {
        Declaration::with_id(verdict)
            .filter(|result| result.kind == ResultKind::Verdict)
            .map_or(&[], |result| result.explaining_harms)
    }

    /// The id of the metric that counts the violations of a verdict, if there is one.
    pub fn metric_of_verdict(verdict: &str) -> Option<&'static str> {
        Declaration::with_id(verdict)?.size_metric()
    }

    /// True if the harm is one of events, so that its scope is a topic instead of a request type.
    pub fn is_per_topic(self) -> bool {
        Declaration::all().any(|result| result.harm == Some(self) && result.is_per_topic)
    }

    /// True if this harm affects users only through another harm.
    pub fn is_indirect(self) -> bool {
        matches!(
            self,
            Self::SplitMajorities
                | Self::RepeatedEvents
                | Self::RefusedConnections
                | Self::StaleCost
                | Self::Conflicts
                | Self::Elections
                | Self::LockWait
                | Self::ExpiredLeases
                | Self::WrongReads
                | Self::ReleasedReservations
        )
    }
}
