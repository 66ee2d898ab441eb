//! The harms that have measured parts.

use netsplit_engine::observer::Facts;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::{Observed, Outcome};

use super::requests::{Counts, Grace};
use super::{duplicates, losses, stores};
use crate::cause::{Mechanism, Part, out_of};
use crate::node_kinds::parts;
use crate::stores::leadership::vacancies;

/// A harm that a recording splits into parts. The harms to data come first, before [`Self::Failures`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Harm {
    /// Actions of former lock holders, which only a verdict counts.
    StaleHolders,
    /// Lost acknowledged writes.
    LostWrites,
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
    /// The longest time in doubt.
    InDoubt,
    /// The duration of the saga at the 99th percentile.
    SagaDuration,
}

impl Harm {
    /// Every harm, with the id of its metric.
    pub const ALL: [(Self, Option<&'static str>); 16] = [
        (Self::StaleHolders, None),
        (Self::LostWrites, Some("writes_lost")),
        (Self::StaleReads, Some("stale_reads")),
        (Self::StaleResponses, Some("stale_answers")),
        (Self::Duplicates, Some("duplicates")),
        (Self::Anomalies, Some("anomalies")),
        (Self::LostEvents, Some("events_lost")),
        (Self::Failures, Some("availability")),
        (Self::Fallbacks, Some("fallbacks")),
        (Self::Leaderless, Some("leaderless")),
        (Self::Compensations, Some("sagas_compensated")),
        (Self::CommitAborts, Some("transactions_aborted")),
        (Self::Aborts, Some("aborts")),
        (Self::Backlog, Some("backlog")),
        (Self::InDoubt, Some("in_doubt")),
        (Self::SagaDuration, Some("saga_p99")),
    ];

    /// The harm that a metric measures.
    pub fn of(metric: &str) -> Option<Self> {
        let found = Self::ALL.iter().find(|(_, id)| *id == Some(metric));
        found.map(|(harm, _)| *harm)
    }

    /// Its parts in a complete run. A mechanism that only a traced rerun shows is [`Mechanism::Unknown`].
    pub fn parts(self, facts: &Facts<'_>) -> Vec<Part> {
        match self {
            Self::StaleHolders => stale_holders(facts),
            Self::LostWrites => losses::parts(facts),
            Self::StaleReads => stores::stale_causes::parts(facts),
            Self::StaleResponses => stores::answers::parts(facts),
            Self::Duplicates => duplicates::parts(facts),
            Self::Anomalies => parts::anomalies(facts),
            Self::LostEvents => parts::lost_events(facts),
            Self::Failures => requests(facts, &|request| match request.outcome {
                Some(_) => !request.is_success(),
                None => !facts
                    .get::<Grace>()
                    .covers(facts.recording.end - request.arrived),
            }),
            Self::Fallbacks => {
                requests(facts, &|request| request.outcome == Some(Outcome::Fallback))
            }
            Self::Leaderless => vacancies::parts(facts),
            Self::Compensations => parts::compensations(facts),
            Self::CommitAborts => parts::commit_aborts(facts),
            Self::Aborts => parts::aborts(facts),
            Self::Backlog => parts::peak_backlog(facts),
            Self::InDoubt => Vec::from_iter(parts::longest_doubt(facts)),
            Self::SagaDuration => Vec::from_iter(parts::slow_saga(facts)),
        }
    }
}

fn requests(facts: &Facts<'_>, is_harmed: &dyn Fn(&ClientRequest) -> bool) -> Vec<Part> {
    let ((from, to), nodes) = (facts.window(), &facts.plan.shape.topology.nodes);
    let all = (0..).zip(&facts.recording.operations);
    let harmed =
        all.filter(|(_, request)| (from..to).contains(&request.arrived) && is_harmed(request));
    let parts = harmed.map(|(id, request)| {
        let client = nodes[usize::from(request.client)].first;
        Mechanism::Unknown.at(client).hits(id, request.arrived)
    });
    out_of(facts.get::<Counts>().judged as usize, parts.collect())
}

fn stale_holders(facts: &Facts<'_>) -> Vec<Part> {
    let all = facts.recording.observations.iter();
    let parts = all.filter_map(|seen| match seen.what {
        Observed::Outdated {
            request,
            refused: false,
            ..
        } => Some(
            Mechanism::StaleHolder
                .at(seen.process)
                .hits(request, seen.at),
        ),
        _ => None,
    });
    parts.collect()
}
