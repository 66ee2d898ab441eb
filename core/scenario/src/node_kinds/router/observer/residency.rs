//! Checks data residency: no replica outside a client's region stores its writes, also after a migration.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::summary::Evidence;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::vocabulary::Outcome;

use super::{routers, shards};
use crate::node_kinds::database::is_database;
use crate::node_kinds::router::params::Partitioning;
use crate::node_kinds::router::settings::region;
use crate::violations;

pub(super) const DATA_AT_HOME: VerdictDefinition = VerdictDefinition {
    id: "data-at-home",
    name: "Data residency",
    applies: |plan| plan.wants("data-at-home") || is_geo_partitioned(plan),
    check,
};

/// True if a router partitions by region, and the shards are not all in one region.
fn is_geo_partitioned(plan: &Plan) -> bool {
    let nodes = &plan.shape.topology.nodes;
    let replicas = shards(plan).into_iter().flat_map(|shard| nodes[shard].member_processes());
    let mut regions = replicas.map(|process| region_of(plan, process));
    let first_region = regions.next();
    routers(plan).any(|(_, router)| router.by == Partitioning::Region)
        && regions.any(|region| Some(region) != first_region)
}

fn region_of(plan: &Plan, process: u32) -> &str {
    region(&plan.shape.topology.processes[process as usize].zone)
}

/// A replica of a store that is outside the region of a client, if there is one.
fn replica_abroad(plan: &Plan, store: u16, client: u16) -> Option<u32> {
    let nodes = &plan.shape.topology.nodes;
    let home = region_of(plan, nodes[usize::from(client)].first);
    nodes[usize::from(store)].member_processes().find(|replica| region_of(plan, *replica) != home)
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let plan = facts.plan;
    // Geo-partitioning alone makes no promise about other databases.
    let databases: SortedSet<u16> = if plan.wants(DATA_AT_HOME.id) {
        (0..plan.shape.traits.len() as u16).collect()
    } else {
        shards(plan).into_iter().map(|shard| shard as u16).collect()
    };
    let writes = accesses(facts.recording).map(|access| access.call).filter(|call| {
        call.kind.mutates() && databases.contains(&call.store) && is_database(plan, call.store)
    });
    let mut replicas = SortedMap::new();
    let mut count = 0;
    let mut unacknowledged = 0;
    let mut abroad = Vec::new();
    for call in writes {
        let Some(request) = facts.recording.operations.get(call.request as usize) else {
            continue;
        };
        let replica = replicas.entry((call.store, request.client));
        let replica = *replica.or_insert_with(|| replica_abroad(plan, call.store, request.client));
        if call.outcome == Some(Outcome::Success) {
            count += 1;
            abroad.extend(replica.map(|replica| (call, replica)));
        } else {
            unacknowledged += usize::from(replica.is_some());
        }
    }
    violations::report(facts, abroad.len());
    if abroad.is_empty() && unacknowledged > 0 {
        return CheckResult::inconclusive(format!(
            "Unacknowledged writes that may be stored outside their client's region: {unacknowledged}."
        ));
    }
    let [total, out_of_region] = [count, abroad.len()].map(|count| Unit::Count.print(count as f64));
    let summary =
        format!("Writes stored outside their client's region: {out_of_region} of {total}.");
    let first = abroad.iter().min_by_key(|(call, _)| call.invoked);
    let violation = first.map(|(call, replica)| evidence(plan, call, *replica));
    CheckResult::checked(count, "acknowledged writes", summary, violation)
}

fn evidence(plan: &Plan, call: &StoreCall, replica: u32) -> Evidence {
    Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: vec![replica],
        says: format!(
            "Request {} wrote key {} to {}, in region {}.",
            call.request,
            call.key,
            plan.process_label(replica),
            region_of(plan, replica)
        ),
    }
}
