//! Sharding guarantees: each key has one owner, and data residency rules are kept.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Facts, Judgement, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};

use super::{has_routers, routers, shard_node, shards, wanted_calls};
use crate::node_kinds::router::params::Division;
use crate::node_kinds::router::settings::{RouterSettings, region};

pub(super) const VERDICTS: [VerdictDefinition; 3] = [
    VerdictDefinition {
        id: "one-shard-a-key",
        name: "Single owner per key",
        applies: has_routers,
        check: one_shard_a_key,
    },
    VerdictDefinition {
        id: "data-at-home",
        name: "Data residency",
        applies: |plan| spans_regions(plan) && requires_residency(plan),
        check: data_at_home,
    },
    super::pairs::BOTH_OR_NEITHER,
];

/// Storing data in another region is a failure only if an SLO or geo-partitioning says that it must stay.
fn requires_residency(plan: &Plan) -> bool {
    plan.wants("data-at-home") || routers(plan).any(|(_, router)| router.by == Division::Region)
}

/// True if the shards of a router are not all in one region.
fn spans_regions(plan: &Plan) -> bool {
    let mut regions = shards(plan).into_iter().map(|shard| region_of(plan, shard));
    let first = regions.next();
    regions.any(|region| Some(region) != first)
}

/// The region of a node's first process.
fn region_of(plan: &Plan, node: usize) -> &str {
    let first = plan.shape.topology.nodes[node].first;
    region(&plan.shape.topology.processes[first as usize].zone)
}

/// An event of a key at one of the shards.
#[derive(Clone, Copy)]
enum Turn<'a> {
    /// It is there from now on.
    Moved,
    /// A client's request writes it there.
    Written(&'a StoreCall),
}

/// Writes of clients that were acknowledged at a shard.
fn writes<'a>(facts: &Facts<'a>, shard: usize) -> impl Iterator<Item = &'a StoreCall> {
    wanted_calls(facts, shard)
        .filter(|call| call.kind != Verb::Read && call.outcome == Some(Outcome::Success))
}

fn one_shard_a_key(facts: &Facts<'_>) -> Judgement {
    let mut written = 0_u32;
    for (_, own) in routers(facts.plan) {
        let turns = turns(facts, own);
        let mut places: SortedMap<u32, usize> = SortedMap::new();
        for (_, key, shard, turn) in turns {
            let before = places.insert(key, shard).filter(|before| *before != shard);
            let Turn::Written(call) = turn else {
                continue;
            };
            written += 1;
            if let Some(before) = before {
                return two_shards(facts.plan, call, [before, shard]);
            }
        }
    }
    let says = format!(
        "Every write went to the shard that owned its key (writes checked: {}).",
        Unit::Count.print(f64::from(written))
    );
    Judgement::checked(written as usize, "acknowledged writes", says, None)
}

/// The migrations and writes at a router's shards, in order, including migrations by other routers.
fn turns<'a>(facts: &Facts<'a>, own: &RouterSettings) -> Vec<(Instant, u32, usize, Turn<'a>)> {
    let place = |place: usize| shard_node(facts.plan, own, place as u16);
    let nodes: SortedSet<usize> = (0..own.routes.len()).map(place).collect();
    let mut turns = Vec::new();
    for (node, router) in routers(facts.plan) {
        turns.extend(moves(facts, node, router).filter(|(_, _, shard, _)| nodes.contains(shard)));
    }
    for shard in nodes {
        let written = writes(facts, shard);
        turns.extend(written.map(|call| (call.invoked, call.key, shard, Turn::Written(call))));
    }
    // A key that has just arrived is written after that.
    sort::by_key(&mut turns, |(at, _, _, turn)| {
        (*at, matches!(turn, Turn::Written(_)))
    });
    turns
}

fn moves<'a>(
    facts: &Facts<'a>,
    node: &NodeShape,
    router: &RouterSettings,
) -> impl Iterator<Item = (Instant, u32, usize, Turn<'a>)> {
    let plan = facts.plan;
    facts
        .observations_of(node)
        .filter_map(move |seen| match seen.what {
            Observed::Moved { key, to, .. } => {
                Some((seen.at, key, shard_node(plan, router, to), Turn::Moved))
            }
            _ => None,
        })
}

fn two_shards(plan: &Plan, call: &StoreCall, shards: [usize; 2]) -> Judgement {
    let nodes = &plan.shape.topology.nodes;
    let [before, now] = shards.map(|shard| nodes[shard].label.as_str());
    let says = format!(
        "Request {} wrote key {} to {now}, but the key still belonged to {before} because it had not been migrated.",
        call.request, call.key
    );
    let evidence = Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: shards.iter().map(|shard| nodes[*shard].first).collect(),
        says,
    };
    Judgement::failed(
        "Writes to one key went to two different shards.".to_owned(),
        evidence,
    )
}

fn data_at_home(facts: &Facts<'_>) -> Judgement {
    let plan = facts.plan;
    let (mut all, mut abroad) = (0_u32, 0_u32);
    let mut first: Option<(&StoreCall, usize)> = None;
    for shard in shards(plan) {
        let there = region_of(plan, shard);
        for call in writes(facts, shard) {
            let client = facts.recording.operations[call.request as usize].client;
            all += 1;
            if region_of(plan, client as usize) != there {
                abroad += 1;
                first = first
                    .filter(|(first, _)| first.invoked <= call.invoked)
                    .or(Some((call, shard)));
            }
        }
    }
    let count = all as usize;
    let [all, abroad] = [all, abroad].map(|count| Unit::Count.print(f64::from(count)));
    let says = format!("Writes stored outside their client's region: {abroad} of {all}.");
    Judgement::checked(
        count,
        "acknowledged writes",
        says,
        first.map(|(call, shard)| left_home(plan, call, shard)),
    )
}

fn left_home(plan: &Plan, call: &StoreCall, shard: usize) -> Evidence {
    let node = &plan.shape.topology.nodes[shard];
    let there = region_of(plan, shard);
    Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: vec![node.first],
        says: format!(
            "Request {} wrote key {} to {}, in region {there}.",
            call.request, call.key, node.label
        ),
    }
}
