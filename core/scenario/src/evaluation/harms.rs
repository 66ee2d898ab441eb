//! Breaks each harm down by cause.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::{Observed, Outcome};

use super::requests::{GracePeriods, MeasuredRequests};
use super::{duplicates, losses, stores};
use crate::cause::{Harm, Mechanism, Part, divide_by_total};
use crate::node_kinds::parts;
use crate::stores::leadership::vacancies;
use crate::stores::parts as store_parts;

impl Harm {
    /// The occurrences of this harm in a complete run. A mechanism that only a traced rerun shows is [`Mechanism::Unknown`].
    pub fn parts(self, facts: &EvaluationContext<'_>) -> Vec<Part> {
        match self {
            Self::StaleHolders => stale_holders(facts),
            Self::LostWrites => losses::attribute_lost_writes(facts),
            Self::BrokenAgreement => crate::stores::wipes::broken_agreements(facts),
            Self::StaleReads => stores::answers::attribute_stale_reads(facts),
            Self::StaleResponses => stores::answers::attribute_stale_responses(facts),
            Self::Duplicates => duplicates::attribute_duplicates(facts),
            Self::Anomalies => parts::anomalies(facts),
            Self::LostEvents | Self::RepeatedEvents | Self::Backlog | Self::DeadLetters => {
                parts::of_events(self, facts, None)
            }
            Self::RefusedConnections => crate::policies::connections::refusals(facts),
            Self::Failures | Self::Fallbacks => {
                let total = facts.get::<MeasuredRequests>().known_outcomes as usize;
                divide_by_total(total, harmed_requests(facts, self, facts.window()))
            }
            Self::Leaderless => vacancies::attribute_leaderless_time(facts),
            Self::Compensations => parts::compensations(facts),
            Self::CommitAborts => parts::aborted_transactions(facts),
            Self::Aborts => parts::aborts(facts),
            Self::InDoubt => Vec::from_iter(parts::longest_in_doubt(facts)),
            Self::SagaDuration => Vec::from_iter(parts::p99_saga(facts)),
            Self::SplitMajorities => store_parts::attribute_splits(facts),
            Self::ReadInversions => stores::stale_causes::read_inversions(facts),
            Self::PartialRequests => parts::partial_requests(facts),
            Self::MixedOutcomes => parts::mixed_outcomes(facts),
            Self::AbandonedSagas => parts::abandoned_sagas(facts),
            Self::TornSagas => parts::torn_sagas(facts),
            Self::UnpublishedRows => parts::unpublished_rows(facts),
            Self::PhantomEvents => parts::phantom_events(facts),
            Self::InconsistentOrders => parts::inconsistent_orders(facts),
            Self::LeakedReservations => parts::leaked_reservations(facts),
            Self::LostUpdates => store_parts::lost_updates(facts),
            Self::ResurrectedItems => store_parts::resurrected_items(facts),
            Self::WrongReads => parts::wrong_reads(facts),
            Self::ReleasedReservations => parts::released_reservations(facts),
            Self::WrongStates => parts::wrong_states(facts),
            Self::StaleCost => stores::answers::attribute_stale_cost(facts),
            Self::Conflicts => store_parts::conflicting_writes(facts),
            Self::Elections => vacancies::attribute_elections(facts),
            Self::LockWait => parts::p99_lock_wait(facts),
            Self::ExpiredLeases => parts::expired_leases(facts),
        }
    }

    /// Like [`Self::parts`], for the events of one topic.
    pub fn parts_of_topic(self, facts: &EvaluationContext<'_>, topic: &str) -> Vec<Part> {
        parts::of_events(self, facts, Some(topic))
    }

    /// Like [`Self::parts`], but includes the requests of the warm-up and the cool-down. The amounts have no meaning.
    pub(super) fn occurrences(self, facts: &EvaluationContext<'_>) -> Vec<Part> {
        match self {
            Self::Failures | Self::Fallbacks => {
                harmed_requests(facts, self, (Instant::ZERO, Instant::NEVER))
            }
            _ => self.parts(facts),
        }
    }
}

/// True if a request has failed, or is overdue at the end of the run.
pub(super) fn has_failed(facts: &EvaluationContext<'_>, request: &ClientRequest) -> bool {
    match request.outcome {
        Some(_) => !request.is_success(),
        None => !facts.get::<GracePeriods>().covers(facts.recording.end - request.arrived),
    }
}

/// The requests of a time range that failed, or that got a fallback.
fn harmed_requests(
    facts: &EvaluationContext<'_>,
    harm: Harm,
    (from, to): (Instant, Instant),
) -> Vec<Part> {
    let nodes = &facts.plan.shape.topology.nodes;
    let is_harmed = |request: &ClientRequest| match harm {
        Harm::Fallbacks => request.outcome == Some(Outcome::Fallback),
        _ => has_failed(facts, request),
    };
    let requests = (0..).zip(&facts.recording.operations);
    let harmed =
        requests.filter(|(_, request)| (from..to).contains(&request.arrived) && is_harmed(request));
    let parts = harmed.map(|(id, request)| {
        let client = nodes[usize::from(request.client)].first;
        Mechanism::Unknown.at(client).hits(id, request.arrived)
    });
    parts.collect()
}

fn stale_holders(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let observations = facts.recording.observations.iter();
    let parts = observations.filter_map(|seen| match seen.what {
        Observed::Outdated { request, refused: false, .. } => {
            Some(Mechanism::StaleHolder.at(seen.process).hits(request, seen.at))
        }
        _ => None,
    });
    parts.collect()
}
