//! Sharding guarantees: each key has one owner, and data residency rules are kept.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};

use super::{client_calls, has_routers, routers, shard_node, shards};
use crate::node_kinds::router::params::Division;
use crate::node_kinds::router::settings::{RouterSettings, region};
use crate::violations;

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "one-shard-a-key",
        name: "Single owner per key",
        applies: has_routers,
        check: check_single_owner,
    },
    VerdictDefinition {
        id: "data-at-home",
        name: "Data residency",
        applies: |plan| spans_regions(plan) && requires_residency(plan),
        check: check_residency,
    },
    super::cross_shard::BOTH_OR_NEITHER,
];

/// True if an SLO or geo-partitioning requires data to stay in its region.
fn requires_residency(plan: &Plan) -> bool {
    plan.wants("data-at-home") || routers(plan).any(|(_, router)| router.by == Division::Region)
}

/// True if the shards of a router are not all in one region.
fn spans_regions(plan: &Plan) -> bool {
    let mut regions = shards(plan).into_iter().map(|shard| region_of(plan, shard));
    let first_region = regions.next();
    regions.any(|region| Some(region) != first_region)
}

/// The region of a node's first process.
fn region_of(plan: &Plan, node: usize) -> &str {
    let first_process = plan.shape.topology.nodes[node].first;
    region(&plan.shape.topology.processes[first_process as usize].zone)
}

/// An event of a key at one of the shards.
#[derive(Clone, Copy)]
enum KeyEvent<'a> {
    /// The key has migrated to the shard.
    Moved,
    /// A client request has written the key at the shard.
    Written(&'a StoreCall),
}

/// Writes of clients that were acknowledged at a shard.
fn acknowledged_writes<'a>(
    facts: &EvaluationContext<'a>,
    shard: usize,
) -> impl Iterator<Item = &'a StoreCall> {
    client_calls(facts, shard)
        .filter(|call| call.kind != Verb::Read && call.outcome == Some(Outcome::Success))
}

fn check_single_owner(facts: &EvaluationContext<'_>) -> CheckResult {
    let mut write_count = 0_u32;
    let mut misplaced = Vec::new();
    for (_, router) in routers(facts.plan) {
        let key_events = key_events(facts, router);
        let mut shard_by_key: SortedMap<u32, usize> = SortedMap::new();
        for (_, key, shard, event) in key_events {
            let other_owner = shard_by_key.insert(key, shard).filter(|owner| *owner != shard);
            let KeyEvent::Written(call) = event else {
                continue;
            };
            write_count += 1;
            misplaced.extend(other_owner.map(|owner| (call, [owner, shard])));
        }
    }
    violations::report(facts, misplaced.len());
    if let Some(&(call, shards)) = misplaced.first() {
        return two_owners_failure(facts.plan, call, shards);
    }
    let summary = format!(
        "Every write went to the shard that owned its key (writes checked: {}).",
        Unit::Count.print(f64::from(write_count))
    );
    CheckResult::checked(write_count as usize, "acknowledged writes", summary, None)
}

/// The migrations and writes at a router's shards, in order, including migrations by other routers.
fn key_events<'a>(
    facts: &EvaluationContext<'a>,
    settings: &RouterSettings,
) -> Vec<(Instant, u32, usize, KeyEvent<'a>)> {
    let node_of_shard = |index: usize| shard_node(facts.plan, settings, index as u16);
    let nodes: SortedSet<usize> = (0..settings.routes.len()).map(node_of_shard).collect();
    let mut key_events = Vec::new();
    for (node, router) in routers(facts.plan) {
        key_events.extend(
            migration_events(facts, node, router).filter(|(_, _, shard, _)| nodes.contains(shard)),
        );
    }
    for shard in nodes {
        let shard_writes = acknowledged_writes(facts, shard);
        key_events.extend(
            shard_writes.map(|call| (call.invoked, call.key, shard, KeyEvent::Written(call))),
        );
    }
    // At the same instant, a migration precedes a write.
    sort::by_key(&mut key_events, |(at, _, _, event)| (*at, matches!(event, KeyEvent::Written(_))));
    key_events
}

fn migration_events<'a>(
    facts: &EvaluationContext<'a>,
    node: &NodeShape,
    router: &RouterSettings,
) -> impl Iterator<Item = (Instant, u32, usize, KeyEvent<'a>)> {
    let plan = facts.plan;
    facts.observations_of(node).filter_map(move |observation| match observation.what {
        Observed::Moved { key, to, .. } => {
            Some((observation.at, key, shard_node(plan, router, to), KeyEvent::Moved))
        }
        _ => None,
    })
}

fn two_owners_failure(plan: &Plan, call: &StoreCall, shards: [usize; 2]) -> CheckResult {
    let nodes = &plan.shape.topology.nodes;
    let [owner, target] = shards.map(|shard| nodes[shard].label.as_str());
    let description = format!(
        "Request {} wrote key {} to {target}, but the key still belonged to {owner} because it had not been migrated.",
        call.request, call.key
    );
    let evidence = Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: shards.iter().map(|shard| nodes[*shard].first).collect(),
        says: description,
    };
    CheckResult::failed("Writes to one key went to two different shards.".to_owned(), evidence)
}

fn check_residency(facts: &EvaluationContext<'_>) -> CheckResult {
    let plan = facts.plan;
    let mut total = 0_u32;
    let mut out_of_region = 0_u32;
    let mut first_violation: Option<(&StoreCall, usize)> = None;
    for shard in shards(plan) {
        let shard_region = region_of(plan, shard);
        for call in acknowledged_writes(facts, shard) {
            let client = facts.recording.operations[call.request as usize].client;
            total += 1;
            if region_of(plan, client as usize) != shard_region {
                out_of_region += 1;
                first_violation = first_violation
                    .filter(|(earliest_call, _)| earliest_call.invoked <= call.invoked)
                    .or(Some((call, shard)));
            }
        }
    }
    violations::report(facts, out_of_region as usize);
    let count = total as usize;
    let [total, out_of_region] =
        [total, out_of_region].map(|count| Unit::Count.print(f64::from(count)));
    let summary =
        format!("Writes stored outside their client's region: {out_of_region} of {total}.");
    CheckResult::checked(
        count,
        "acknowledged writes",
        summary,
        first_violation.map(|(call, shard)| residency_evidence(plan, call, shard)),
    )
}

fn residency_evidence(plan: &Plan, call: &StoreCall, shard: usize) -> Evidence {
    let node = &plan.shape.topology.nodes[shard];
    let shard_region = region_of(plan, shard);
    Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: vec![node.first],
        says: format!(
            "Request {} wrote key {} to {}, in region {shard_region}.",
            call.request, call.key, node.label
        ),
    }
}
