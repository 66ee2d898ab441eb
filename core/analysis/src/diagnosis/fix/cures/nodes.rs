//! Candidate fixes that change nodes. They are chosen by parameter name, and the search drops any that the planner rejects.

use netsplit_base::params::{Field, Kind};
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_scenario::internal::input_text;
use netsplit_scenario::internal::node_weaknesses;
use serde_json::{Value, json};

use super::{CandidateFix, placement};
use crate::guidance::advisor::calls::deduplication_fix;
use crate::guidance::advisor::nodes::{describe_fix, with_full_paths};
use crate::guidance::advisor::system::{
    Call, System, format_duration, parameter_path, parse_parameter,
};

/// The maximum number of single-parameter changes to try at one node.
const MAX_TOGGLE_FIXES: usize = 16;

fn node_field_fix(
    node: &NodeShape,
    lab: &'static str,
    remedy: String,
    field: &str,
    value: Value,
) -> CandidateFix {
    CandidateFix::new(lab, remedy, vec![(parameter_path("nodes", &node.name, field), value)])
}

fn node_fix(
    node: &NodeShape,
    lab: &'static str,
    remedy: String,
    fields: &[(String, Value)],
) -> CandidateFix {
    CandidateFix::new(lab, remedy, with_full_paths(node, fields))
}

/// Candidate fixes that add capacity to a node, such as more replicas or threads, in increasing amounts.
pub(super) fn capacity_fixes(system: &System<'_>, index: u16) -> Vec<CandidateFix> {
    let node = system.node(index);
    let parameters = system.parameters(index);
    let name = &node.name;
    let mut fixes = cpu_fixes(node, parameters);
    if let Some((min, max)) = autoscale_range(parameters) {
        fixes.extend(autoscaling_fixes(node, min, max));
    } else if let Some(old) = scalable_replica_count(parameters) {
        for new in [old + old.div_ceil(2), 2 * old, 3 * old, 5 * old, 10 * old] {
            let remedy = format!("Scale {name} to {new} replicas");
            fixes.push(node_field_fix(node, "scaling-cost", remedy, "replicas", json!(new)));
        }
    }
    if let Some(old) = parameters["concurrency"].as_u64() {
        for new in [2 * old, 4 * old, 16 * old] {
            let remedy = format!("Give each replica of {name} {new} threads");
            fixes.push(node_field_fix(node, "scaling-cost", remedy, "concurrency", json!(new)));
        }
    }
    if let Some(old) = parameters["queue"].as_u64() {
        let new_queue_limit = 10 * old.max(10);
        let remedy = format!("Raise the queue limit of {name} to {new_queue_limit}");
        fixes.push(node_field_fix(node, "backpressure", remedy, "queue", json!(new_queue_limit)));
    }
    if parameters["replication"]["mode"] == "single" {
        let remedy = format!("Add two read replicas to {name}; reads may be stale");
        let replication = json!({ "mode": "leader-follower", "replicas": 3, "reads": "any" });
        fixes.push(node_field_fix(node, "read-replicas", remedy, "replication", replication));
    }
    fixes
}

/// Candidate fixes that raise the CPU limit or add cores.
fn cpu_fixes(node: &NodeShape, parameters: &Value) -> Vec<CandidateFix> {
    let name = &node.name;
    let cpu = &parameters["cpu"];
    let limits = cpu["limit"].as_f64().into_iter().flat_map(|old| [2.0 * old, 4.0 * old]);
    let limit_fixes = limits.map(|new| {
        let remedy = format!("Raise the CPU limit of {name} to {new}");
        node_field_fix(node, "cpu-throttling", remedy, "cpu.limit", json!(new))
    });
    let more_cores_fix = cpu["cores"].as_u64().map(|old| {
        let remedy = format!("Give each replica of {name} {} cores", 2 * old);
        node_field_fix(node, "cpu-throttling", remedy, "cpu.cores", json!(2 * old))
    });
    limit_fixes.chain(more_cores_fix).collect()
}

/// The minimum and maximum replica count of an autoscaled service.
pub(super) fn autoscale_range(parameters: &Value) -> Option<(u64, u64)> {
    let autoscale = &parameters["autoscale"];
    autoscale["min"].as_u64().zip(autoscale["max"].as_u64())
}

/// The fields that make an autoscaled service start with, and keep, at least `min` replicas.
pub(super) fn min_replica_fields(min: u64, max: u64) -> Vec<(String, Value)> {
    vec![
        ("replicas".to_owned(), json!(min)),
        ("autoscale.min".to_owned(), json!(min)),
        ("autoscale.max".to_owned(), json!(max.max(min))),
    ]
}

/// Candidate fixes that raise the autoscaler's maximum (for sustained load) or its minimum (for bursts that outpace it).
fn autoscaling_fixes(node: &NodeShape, min: u64, max: u64) -> Vec<CandidateFix> {
    let name = &node.name;
    let max_fixes = [2 * max, 5 * max].map(|new| {
        let remedy = format!("Raise the autoscaler's maximum for {name} to {new} replicas");
        node_field_fix(node, "autoscaling", remedy, "autoscale.max", json!(new))
    });
    let min_fixes = [2 * min, 3 * min, 5 * min, 10 * min].map(|new| {
        let raised_bounds = if new > max { "minimum and maximum" } else { "minimum" };
        let remedy = format!("Raise the autoscaler's {raised_bounds} for {name} to {new} replicas");
        node_fix(node, "autoscaling", remedy, &min_replica_fields(new, max))
    });
    max_fixes.into_iter().chain(min_fixes).collect()
}

/// Candidate fixes that remove replicas, to meet a cost SLO.
pub(super) fn scale_in_fixes(system: &System<'_>) -> Vec<CandidateFix> {
    let mut fixes = Vec::new();
    for (index, node, _) in system.nodes() {
        let parameters = system.parameters(index);
        let old_replicas = parameters["replicas"].as_u64().unwrap_or(1);
        for new in [old_replicas.saturating_sub(1), old_replicas * 3 / 4, old_replicas / 2]
            .into_iter()
            .filter(|new| *new > 0)
        {
            let remedy = format!("Reduce the replica count of {} to {new}", node.name);
            fixes.push(match autoscale_range(parameters) {
                Some((_, max)) => {
                    let remedy = format!("{remedy}, and the autoscaler's minimum with it");
                    node_fix(node, "autoscaling", remedy, &min_replica_fields(new, max))
                }
                None => node_field_fix(node, "scaling-cost", remedy, "replicas", json!(new)),
            });
        }
    }
    fixes
}

/// Proposes a short queue, which lowers latency at the cost of availability.
pub(super) fn load_shedding_fix(system: &System<'_>, index: u16) -> Option<CandidateFix> {
    let node = system.node(index);
    let queue_limit = node.concurrency?;
    let remedy =
        format!("Shed load at {}: queue at most {queue_limit} requests per instance", node.name);
    Some(node_field_fix(node, "backpressure", remedy, "queue", json!(queue_limit)))
}

/// Candidate fixes that let each topic deliver more events in parallel.
pub(super) fn topic_partition_fixes(system: &System<'_>) -> Vec<CandidateFix> {
    let mut fixes = Vec::new();
    for (index, node, kind) in system.nodes() {
        for topic in kind.topics() {
            let old_partitions = system.parameters(index)["topics"][topic]["parallel"].as_u64();
            fixes.extend(old_partitions.map(|old| {
                let remedy = format!("Deliver up to {} events of {topic} in parallel", 4 * old);
                node_field_fix(
                    node,
                    "sync-or-events",
                    remedy,
                    &format!("topics.{topic}.parallel"),
                    json!(4 * old),
                )
            }));
        }
    }
    fixes
}

/// Candidate fixes that let each consumer group notice a lost consumer sooner.
pub(super) fn session_fixes(system: &System<'_>) -> Vec<CandidateFix> {
    let mut fixes = Vec::new();
    for (index, node, kind) in system.nodes() {
        fixes.extend(kind.topics().into_iter().filter_map(|topic| {
            let old = &system.parameters(index)["topics"][topic]["group"]["session"];
            let new =
                parse_parameter::<Span>(Some(old).filter(|old| old.is_string())?)?.scaled(0.25);
            let remedy = format!("Lower the session timeout of the consumers of {topic} to {new}");
            let field = format!("topics.{topic}.group.session");
            Some(node_field_fix(node, "", remedy, &field, json!(new.to_string())))
        }));
    }
    fixes
}

/// True if the replicas of a node form a Raft group, whose leader does all the work.
pub(super) fn has_replicated_log(parameters: &Value) -> bool {
    parameters["kind"] == "locks" || parameters["kind"] == "orchestrator"
}

/// The number of replicas that share a node's load, or `None` if the node cannot scale out: unsharded caches would serve stale entries, and a router
/// with cross-shard transactions has one process.
pub(super) fn scalable_replica_count(parameters: &Value) -> Option<u64> {
    let is_cross_shard = parameters["pairs"].get(0).is_some();
    let can_scale =
        parameters["sharded"] != false && !is_cross_shard && !has_replicated_log(parameters);
    parameters["replicas"].as_u64().filter(|_| can_scale)
}

/// Candidate fixes for a store that lacks a quorum: majority quorums of its replicas, and of two more.
pub(super) fn quorum_fixes(system: &System<'_>, index: u16) -> Vec<CandidateFix> {
    let node = system.node(index);
    let replication = &system.parameters(index)["replication"];
    let with_replicas = |replicas: u64| {
        let quorums = ["read", "write", "commit_quorum", "election_quorum"].into_iter();
        let quorums = quorums.filter(|key| replication[key].is_u64());
        let fields: Vec<_> = std::iter::once(("replicas", replicas))
            .chain(quorums.map(|key| (key, replicas / 2 + 1)))
            .filter(|(key, count)| replication[key] != *count)
            .map(|(key, count)| (format!("replication.{key}"), json!(count)))
            .collect();
        let remedy = format!("{} at {}", describe_fix(&fields), node.name);
        (!fields.is_empty()).then(|| node_fix(node, "two-is-not-enough", remedy, &fields))
    };
    let counts = replication["replicas"].as_u64().into_iter().flat_map(|old| [old, (old + 1) | 1]);
    placement::redundancy_fix(system, &[index])
        .into_iter()
        .chain(counts.filter_map(with_replicas))
        .collect()
}

/// Candidate fixes that give a node the guarantees that it lacks, both separately and combined.
pub(super) fn guarantee_fixes(system: &System<'_>) -> Vec<CandidateFix> {
    let mut fixes = Vec::new();
    for (index, node, _) in system.nodes() {
        let node_cures: Vec<_> = node_weaknesses(&system.scenario, &node.name)
            .into_iter()
            .map(|weakness| weakness.fix)
            .collect();
        let combined_fix = (node_cures.len() > 1).then(|| node_cures.concat());
        fixes.extend(node_cures.into_iter().chain(combined_fix).map(|fix| {
            let remedy = format!("{} at {}", describe_fix(&fix), node.name);
            node_fix(node, "consistency-spectrum", remedy, &fix)
        }));
        fixes.extend(
            deduplication_fix(system, index)
                .map(|change| CandidateFix { change, lab: "idempotency-keys" }),
        );
    }
    fixes
}

/// Makes the saga steps that an orchestrator sends on this call idempotent.
pub(super) fn idempotent_step_fix(system: &System<'_>, call: &Call<'_>) -> Option<CandidateFix> {
    let callee = &system.node(call.to).name;
    let steps = system.repeatable_steps(call.from, callee);
    let fields: Vec<_> =
        steps.map(|index| (format!("steps.{index}.idempotent"), json!(true))).collect();
    let remedy =
        format!("Make the saga step at {callee} idempotent, so that a retry has no second effect");
    (!fields.is_empty())
        .then(|| node_fix(system.node(call.from), "idempotency-keys", remedy, &fields))
}

/// Longer leases for lock services, to outlast a paused holder.
pub(super) fn longer_lease_fixes(system: &System<'_>) -> Vec<CandidateFix> {
    let extend_lease = |index: u16, node: &NodeShape| {
        let lease =
            system.parameters(index).get("lease").filter(|_| system.traits(index).grants_locks)?;
        let lease = parse_parameter::<Span>(lease)? * 5;
        let remedy = format!("Raise the lease of {} to {}", node.name, format_duration(lease));
        Some(node_field_fix(node, "double-spend", remedy, "lease", json!(lease.to_string())))
    };
    system.nodes().filter_map(|(index, node, _)| extend_lease(index, node)).collect()
}

/// Candidate fixes that turn on one node flag, such as fencing. With `with_choices`, also tries each alternative value of a choice, such as the
/// isolation level. Choices often trade correctness for speed, so try them only for correctness checks.
pub(super) fn toggle_fixes(system: &System<'_>, with_choices: bool) -> Vec<CandidateFix> {
    let mut fixes = Vec::new();
    for (index, node, _) in system.nodes() {
        let limit = fixes.len() + MAX_TOGGLE_FIXES;
        let mut declared_params = Vec::new();
        system.scenario.nodes[&node.name].list("", &mut declared_params);
        for (field, param) in declared_params {
            let field = field.trim_start_matches('.');
            let parts = || field.split('.');
            let current_value = parts().fold(system.parameters(index), |value, part| &value[part]);
            if param.tag
                || current_value.is_null()
                || parts().any(|part| ["handlers", "queueing"].contains(&part))
            {
                continue;
            }
            let values: Vec<Value> = match param.kind {
                Kind::Flag => vec![json!(true)],
                Kind::Choice(words) if with_choices => {
                    words.iter().map(|word| json!(word)).collect()
                }
                _ => continue,
            };
            fixes.extend(values.into_iter().filter(|new| new != current_value).map(|new| {
                let remedy = format!("Set {field} of {} to {}", node.name, input_text(&new));
                node_field_fix(node, "", remedy, field, new)
            }));
        }
        fixes.truncate(limit);
    }
    fixes
}
