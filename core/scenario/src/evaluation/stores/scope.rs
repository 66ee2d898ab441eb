//! The scope of a check on data: the stores that it covers and, in an own design, what clients got.

use std::rc::Rc;

use netsplit_base::collections::SortedSet;
use netsplit_base::params::join_names;
use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext, IN_TRANSIT, Loss};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Outcome;

use super::answers::ClientReads;
use super::client_view::ClientView;
use super::staleness::is_successful_read;
use crate::assumptions::custom_document;
use crate::node_kinds::pending_predicate;
use crate::violations;

/// Adds the stores that a pass covers to its message.
pub(in crate::evaluation) fn covering(
    mut judgement: CheckResult,
    facts: &EvaluationContext<'_>,
    stores: impl IntoIterator<Item = u16>,
) -> CheckResult {
    let labels = labels(facts, stores);
    if judgement.holds == CheckOutcome::Yes && !labels.is_empty() {
        judgement.says = format!("{} This covers {labels}.", judgement.says);
    }
    judgement
}

pub(super) fn labels(
    facts: &EvaluationContext<'_>,
    nodes: impl IntoIterator<Item = u16>,
) -> String {
    let mut distinct = SortedSet::new();
    for node in nodes {
        distinct.insert(usize::from(node));
    }
    join_names(
        distinct.into_iter().map(|node| facts.plan.shape.topology.nodes[node].label.as_str()),
    )
}

/// The stores from which operations of clients have read.
pub(super) fn read_stores(facts: &EvaluationContext<'_>, operations: &[StoreCall]) -> Vec<u16> {
    let mut is_read = vec![false; facts.plan.shape.traits.len()];
    for read in operations.iter().filter(|call| is_successful_read(call)) {
        is_read[usize::from(read.store)] = true;
    }
    let view = facts.get::<ClientView>();
    let spaces = (0..).zip(is_read).filter(|(_, is_read)| *is_read);
    spaces.flat_map(|(space, _)| view.spaces.members(space)).collect()
}

/// True if an SLO of an own design is on one of these results, and clients reach the stores through other nodes.
pub(in crate::evaluation) fn takes_client_view(
    facts: &EvaluationContext<'_>,
    ids: &[&str],
) -> bool {
    let (plan, shape) = (facts.plan, &facts.plan.shape);
    let mut entry_nodes =
        shape.client_routes.iter().flatten().map(|route| shape.routes[usize::from(*route)].to);
    custom_document(plan).is_some()
        && ids.iter().any(|id| plan.wants(id))
        && entry_nodes.any(|node| !shape.traits[usize::from(node)].is_store)
}

/// The clients' reads, if they decide the stale reads of a run: an SLO takes their view, and some were stale.
pub(super) fn stale_client_reads(facts: &EvaluationContext<'_>) -> Option<Rc<ClientReads>> {
    let is_wanted = takes_client_view(facts, &["linearizable", "stale_reads"]);
    is_wanted.then(|| facts.get::<ClientReads>()).filter(|it| it.stale_ratio(facts) > Some(0.0))
}

/// Fails a check that the stores have not failed, if a client got a response that was out of date for longer than `bound`.
pub(super) fn with_stale_responses(
    facts: &EvaluationContext<'_>,
    (id, bound): (&str, Option<Span>),
    of_stores: CheckResult,
) -> CheckResult {
    if of_stores.holds == CheckOutcome::No || !takes_client_view(facts, &[id]) {
        return of_stores;
    }
    let responses = facts.get::<ClientReads>();
    let stale: Vec<_> = responses.0.iter().filter(|(it, _)| Some(it.outdated) > bound).collect();
    let Some((read, request)) = stale.first() else { return of_stores };
    violations::report(facts, stale.len());
    let says = format!(
        "Clients got {}. At {:.3} s, request #{request} got a value that was {} out of date.",
        Unit::counted(stale.len() as u32, "stale response"),
        read.invoked.as_secs(),
        Unit::Seconds.print(read.outdated.as_secs())
    );
    let (at, requests) = (read.invoked.as_secs(), vec![*request]);
    CheckResult::failed(says.clone(), Evidence { at, requests, processes: Vec::new(), says })
}

/// The writes that succeeded for their clients, and that no store has acknowledged.
#[derive(Default)]
pub(in crate::evaluation) struct UnstoredWrites {
    pub(in crate::evaluation) lost: Vec<Loss>,
    /// The number of writes that a store may have applied without a response, or that a fallback skipped beside other writes.
    pub(in crate::evaluation) unconfirmed: usize,
}

impl Derived for UnstoredWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        if !takes_client_view(facts, &["nothing-lost", "writes_lost"]) {
            return Self::default();
        }
        let view = facts.get::<ClientView>();
        let is_pending = pending_predicate(facts);
        let unanswered: SortedSet<_> = (facts.recording.store_calls.iter())
            .filter(|call| call.kind.mutates() && may_have_arrived(facts, call))
            .map(|call| (call.request, view.spaces.space_of(call.store)))
            .collect();
        let is_overdue = |write: &&StoreCall| {
            write.completed + IN_TRANSIT < facts.recording.end && !is_pending(write.request)
        };
        let overdue = view.undelivered.iter().filter(is_overdue);
        let skipped_count = view.skipped.iter().filter(is_overdue).count();
        let (unconfirmed, lost): (Vec<&StoreCall>, Vec<_>) =
            overdue.partition(|write| unanswered.contains(&(write.request, write.store)));
        let loss = |write: &StoreCall| Loss {
            at: write.completed,
            process: facts.plan.shape.topology.nodes[usize::from(write.store)].first,
            key: write.key,
            value: write.value,
        };
        Self {
            lost: lost.into_iter().map(loss).collect(),
            unconfirmed: unconfirmed.len() + skipped_count,
        }
    }
}

/// True if a store may have applied a write that it has not acknowledged.
fn may_have_arrived(facts: &EvaluationContext<'_>, call: &StoreCall) -> bool {
    let has_timeouts = || {
        let mut routes = facts.plan.shape.routes.iter().zip(&facts.recording.routes);
        routes.any(|(route, series)| {
            route.to == call.store && series.outcomes[Outcome::Timeout as usize] > 0
        })
    };
    matches!(call.outcome, None | Some(Outcome::Timeout | Outcome::Deposed | Outcome::Unavailable))
        || call.attempts > 1 && has_timeouts()
}
