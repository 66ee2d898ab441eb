//! Sharding guarantees, and the check that each key has one owner.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};

use super::{client_calls, has_routers, routers, shard_node};
use crate::node_kinds::router::settings::RouterSettings;
use crate::violations;

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "one-shard-a-key",
        name: "Single owner per key",
        applies: has_routers,
        check: check_single_owner,
    },
    super::residency::DATA_AT_HOME,
    super::cross_shard::BOTH_OR_NEITHER,
];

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
    let shards_of = |router: &RouterSettings| -> SortedSet<usize> {
        (0..router.routes.len()).map(|index| shard_node(facts.plan, router, index as u16)).collect()
    };
    // Routers that share a shard divide the same keys, even if their other shards differ.
    let own_shards = shards_of(settings);
    let shard_sets = routers(facts.plan).map(|(_, router)| shards_of(router));
    let overlapping = shard_sets.filter(|set| set.iter().any(|shard| own_shards.contains(shard)));
    let nodes: SortedSet<usize> = overlapping.flatten().collect();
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
