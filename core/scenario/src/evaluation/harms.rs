//! Breaks each harm down by cause.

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
            Self::StaleReads => stores::stale_causes::attribute_stale_reads(facts),
            Self::StaleResponses => stores::answers::attribute_stale_responses(facts),
            Self::Duplicates => duplicates::attribute_duplicates(facts),
            Self::Anomalies => parts::anomalies(facts),
            Self::LostEvents => parts::lost_events(facts),
            Self::Failures => harmed_requests(facts, &|request| match request.outcome {
                Some(_) => !request.is_success(),
                None => !facts.get::<GracePeriods>().covers(facts.recording.end - request.arrived),
            }),
            Self::Fallbacks => {
                harmed_requests(facts, &|request| request.outcome == Some(Outcome::Fallback))
            }
            Self::Leaderless => vacancies::attribute_leaderless_time(facts),
            Self::Compensations => parts::compensations(facts),
            Self::CommitAborts => parts::aborted_transactions(facts),
            Self::Aborts => parts::aborts(facts),
            Self::Backlog => parts::peak_backlog(facts),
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
            Self::RepeatedEvents => parts::repeated_events(facts),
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
}

fn harmed_requests(
    facts: &EvaluationContext<'_>,
    is_harmed: &dyn Fn(&ClientRequest) -> bool,
) -> Vec<Part> {
    let (from, to) = facts.window();
    let nodes = &facts.plan.shape.topology.nodes;
    let requests = (0..).zip(&facts.recording.operations);
    let harmed =
        requests.filter(|(_, request)| (from..to).contains(&request.arrived) && is_harmed(request));
    let parts = harmed.map(|(id, request)| {
        let client = nodes[usize::from(request.client)].first;
        Mechanism::Unknown.at(client).hits(id, request.arrived)
    });
    divide_by_total(facts.get::<MeasuredRequests>().known_outcomes as usize, parts.collect())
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
