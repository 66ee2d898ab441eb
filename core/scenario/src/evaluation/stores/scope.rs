//! The scope of a pass: the stores that it covers, and the harm that clients suffer outside them.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::collections::SortedSet;
use netsplit_base::params::join_names;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, IN_TRANSIT};
use netsplit_engine::recording::StoreCall;

use super::answers::ClientReads;
use super::client_view::ClientView;
use super::races::Races;
use super::staleness::{self, StoreReads, is_successful_read};
use crate::node_kinds::pending_predicate;
use crate::results::Declaration;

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

/// The warnings on an SLO on data, about the harm that lies outside its scope. A lab explains its own races.
pub(in crate::evaluation) fn warnings(facts: &EvaluationContext<'_>, id: &str) -> Vec<Caveat> {
    let mut texts = Vec::from_iter(harm_outside_stores(facts, id));
    if Declaration::of(id).is_some_and(Declaration::checks_correctness) && !facts.plan.source.is_lab
    {
        texts.extend_from_slice(&facts.get::<Races>().0);
    }
    texts.into_iter().map(|text| CaveatCode::OutsideScope.with(text)).collect()
}

/// The warning on an SLO that judges only the stores, if clients got stale responses or lost writes elsewhere.
fn harm_outside_stores(facts: &EvaluationContext<'_>, id: &str) -> Option<String> {
    let shape = &facts.plan.shape;
    let mut entry_nodes =
        shape.client_routes.iter().flatten().map(|route| shape.routes[usize::from(*route)].to);
    if facts.recording.sampled > 0
        || entry_nodes.all(|node| shape.traits[usize::from(node)].is_store)
    {
        return None;
    }
    match id {
        "linearizable" | "bounded-staleness" | "stale_reads" => stale_responses(facts),
        "nothing-lost" | "writes_lost" => undelivered_writes(facts),
        _ => None,
    }
}

fn stale_responses(facts: &EvaluationContext<'_>) -> Option<String> {
    let responses = facts.get::<ClientReads>();
    let at_stores = staleness::longest(facts.get::<StoreReads>().measured(facts));
    let ratio = responses.stale_ratio(facts)?;
    (responses.max_staleness(facts)? > at_stores.unwrap_or_default()).then(|| {
        format!(
            "This SLO covers only the reads that reach a store, but {} of the responses to clients were stale. To check those, use `stale_answers`.",
            Unit::Share.print(ratio)
        )
    })
}

fn undelivered_writes(facts: &EvaluationContext<'_>) -> Option<String> {
    let view = facts.get::<ClientView>();
    view.undelivered.first()?;
    let is_pending = pending_predicate(facts);
    let is_lost = |write: &&StoreCall| {
        write.completed + IN_TRANSIT < facts.recording.end && !is_pending(write.request)
    };
    let lost: Vec<_> = view.undelivered.iter().filter(is_lost).map(|write| write.store).collect();
    lost.first()?;
    Some(format!(
        "This SLO covers only the writes that a store has acknowledged, but some writes that succeeded for clients were never acknowledged by {} (writes: {}).",
        labels(facts, lost.iter().copied()),
        Unit::Count.print(lost.len() as f64)
    ))
}
