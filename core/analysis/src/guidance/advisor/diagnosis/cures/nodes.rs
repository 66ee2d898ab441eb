//! Candidate fixes that change nodes. They are chosen by parameter name, and the search drops any that the planner rejects.

use netsplit_base::params::{Field, Kind};
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use serde_json::{Value, json};

use super::Cure;
use crate::guidance::advisor::UNTRACED_CONSUMERS;
use crate::guidance::advisor::calls::deduplication;
use crate::guidance::advisor::nodes::{below, remedy};
use crate::guidance::advisor::system::{System, path, readable, typed};

/// The maximum number of single-parameter changes to try when no symptom suggests a fix.
const MAX_SWITCHES: usize = 32;

fn set_field(
    node: &NodeShape,
    lab: &'static str,
    remedy: String,
    field: &str,
    value: Value,
) -> Cure {
    Cure::new(lab, remedy, vec![(path("nodes", &node.name, field), value)])
}

/// Candidate fixes that add capacity to a node, such as more replicas or threads, in increasing amounts.
pub(super) fn capacity(system: &System<'_>, index: u16) -> Vec<Cure> {
    let (node, parameters) = (system.node(index), system.parameters(index));
    let name = &node.name;
    let mut cures = cpu(node, parameters);
    if let Some((min, max)) = autoscale_range(parameters) {
        cures.extend(autoscaling(node, min, max));
    } else if let Some(old) = replicas(parameters) {
        for new in [old + old.div_ceil(2), 2 * old, 3 * old, 5 * old, 10 * old] {
            let remedy = format!("Scale {name} to {new} replicas");
            cures.push(set_field(
                node,
                "scaling-cost",
                remedy,
                "replicas",
                json!(new),
            ));
        }
    }
    if let Some(old) = parameters["concurrency"].as_u64() {
        for new in [2 * old, 4 * old, 16 * old] {
            let remedy = format!("Raise the concurrency limit of {name} to {new}");
            cures.push(set_field(
                node,
                "scaling-cost",
                remedy,
                "concurrency",
                json!(new),
            ));
        }
    }
    if let Some(old) = parameters["queue"].as_u64() {
        let new = 10 * old.max(10);
        let remedy = format!("Raise the queue limit of {name} to {new}");
        cures.push(set_field(node, "backpressure", remedy, "queue", json!(new)));
    }
    if parameters["replication"]["mode"] == "single" {
        let remedy = format!("Add two read replicas to {name}; reads may be stale");
        let replication = json!({ "mode": "leader-follower", "replicas": 3, "reads": "any" });
        cures.push(set_field(
            node,
            "read-replicas",
            remedy,
            "replication",
            replication,
        ));
    }
    cures
}

/// Candidate fixes that raise the CPU limit or add cores.
fn cpu(node: &NodeShape, parameters: &Value) -> Vec<Cure> {
    let (name, cpu) = (&node.name, &parameters["cpu"]);
    let limits = cpu["limit"]
        .as_f64()
        .into_iter()
        .flat_map(|old| [2.0 * old, 4.0 * old]);
    let limits = limits.map(|new| {
        let remedy = format!("Raise the CPU limit of {name} to {new}");
        set_field(node, "cpu-throttling", remedy, "cpu.limit", json!(new))
    });
    let cores = cpu["cores"].as_u64().map(|old| {
        let remedy = format!("Give each replica of {name} {} cores", 2 * old);
        set_field(node, "cpu-throttling", remedy, "cpu.cores", json!(2 * old))
    });
    limits.chain(cores).collect()
}

/// The minimum and maximum replica count of an autoscaled service.
fn autoscale_range(parameters: &Value) -> Option<(u64, u64)> {
    let autoscale = &parameters["autoscale"];
    autoscale["min"].as_u64().zip(autoscale["max"].as_u64())
}

/// The fields that make an autoscaled service start with, and keep, at least `min` replicas.
fn autoscale_minimum(min: u64, max: u64) -> Vec<(String, Value)> {
    vec![
        ("replicas".to_owned(), json!(min)),
        ("autoscale.min".to_owned(), json!(min)),
        ("autoscale.max".to_owned(), json!(max.max(min))),
    ]
}

/// Candidate fixes that raise the autoscaler's maximum (for sustained load) or its minimum (for bursts that outpace it).
fn autoscaling(node: &NodeShape, min: u64, max: u64) -> Vec<Cure> {
    let name = &node.name;
    let max_fixes = [2 * max, 5 * max].map(|new| {
        let remedy = format!("Raise the autoscaler's maximum for {name} to {new} replicas");
        set_field(node, "autoscaling", remedy, "autoscale.max", json!(new))
    });
    let min_fixes = [2 * min, 3 * min, 5 * min, 10 * min].map(|new| {
        let raised_bounds = if new > max {
            "minimum and maximum"
        } else {
            "minimum"
        };
        let remedy = format!("Raise the autoscaler's {raised_bounds} for {name} to {new} replicas");
        Cure::new(
            "autoscaling",
            remedy,
            below(node, &autoscale_minimum(new, max)),
        )
    });
    max_fixes.into_iter().chain(min_fixes).collect()
}

/// Candidate fixes that remove replicas, to meet a cost SLO.
pub(super) fn scale_in(system: &System<'_>) -> Vec<Cure> {
    let mut cures = Vec::new();
    for (index, node, _) in system.nodes() {
        let parameters = system.parameters(index);
        let old = parameters["replicas"].as_u64().unwrap_or(1);
        for new in [old.saturating_sub(1), old * 3 / 4, old / 2]
            .into_iter()
            .filter(|new| *new > 0)
        {
            let remedy = format!("Reduce the replica count of {} to {new}", node.name);
            cures.push(match autoscale_range(parameters) {
                Some((_, max)) => {
                    let remedy = format!("{remedy}, and the autoscaler's minimum with it");
                    Cure::new(
                        "autoscaling",
                        remedy,
                        below(node, &autoscale_minimum(new, max)),
                    )
                }
                None => set_field(node, "scaling-cost", remedy, "replicas", json!(new)),
            });
        }
    }
    cures
}

/// Proposes a short queue, which lowers latency at the cost of availability.
pub(super) fn load_shedding(system: &System<'_>, index: u16) -> Option<Cure> {
    let node = system.node(index);
    let queue_limit = node.concurrency?;
    let remedy = format!(
        "Shed load at {}: queue at most {queue_limit} requests per instance",
        node.name
    );
    Some(set_field(
        node,
        "backpressure",
        remedy,
        "queue",
        json!(queue_limit),
    ))
}

/// Candidate fixes that let each topic deliver more events in parallel.
pub(super) fn partitions(system: &System<'_>) -> Vec<Cure> {
    let mut cures = Vec::new();
    for (index, node, kind) in system.nodes() {
        for topic in kind.topics() {
            let old = system.parameters(index)["topics"][topic]["parallel"].as_u64();
            cures.extend(old.map(|old| {
                let remedy = format!("Deliver up to {} events of {topic} in parallel", 4 * old);
                set_field(
                    node,
                    "sync-or-events",
                    remedy,
                    &format!("topics.{topic}.parallel"),
                    json!(4 * old),
                )
            }));
        }
    }
    cures
}

/// True if the replicas of a node form a Raft group, whose leader does all the work.
fn has_replicated_log(parameters: &Value) -> bool {
    parameters["kind"] == "locks" || parameters["kind"] == "orchestrator"
}

/// The number of replicas that share a node's load, or `None` if the node cannot scale out: unsharded caches would serve stale entries, and a router
/// with cross-shard transactions has one process.
fn replicas(parameters: &Value) -> Option<u64> {
    let is_cross_shard = parameters["pairs"].get(0).is_some();
    let can_scale =
        parameters["sharded"] != false && !is_cross_shard && !has_replicated_log(parameters);
    parameters["replicas"].as_u64().filter(|_| can_scale)
}

/// Proposes replicating every single point of failure that a fault targets. They are replicated together, because one remaining outage could hide the
/// gain.
pub(super) fn redundancy(system: &System<'_>) -> Option<Cure> {
    let is_real = |node: &u16| system.node(*node).name != UNTRACED_CONSUMERS;
    let nodes = system.hit_by_faults().filter(is_real);
    let cures: Vec<_> = nodes.filter_map(|node| replicate(system, node)).collect();
    Cure::combined(&cures)
}

fn replicate(system: &System<'_>, index: u16) -> Option<Cure> {
    let (node, parameters) = (system.node(index), system.parameters(index));
    let name = &node.name;
    let faults = system.expanded["faults"].as_array()?;
    let zone = parameters["zones"]
        .as_array()
        .filter(|zones| zones.len() == 1);
    let zone = zone.and_then(|zones| zones[0].as_str()).filter(|zone| {
        faults
            .iter()
            .any(|fault| fault["target"] == format!("zone:{zone}"))
    });
    let mut fields = Vec::new();
    let mut instance = format!("leader:{name}");
    let is_single = system.initial_replicas(index) == 1;
    let mut remedy = if !is_single {
        zone.map(|_| format!("Spread {name}"))?
    } else if has_replicated_log(parameters) {
        fields.push(("replicas".to_owned(), json!(3)));
        format!("Replicate {name} with Raft on 3 replicas")
    } else if replicas(parameters).is_some() {
        let replicas = if zone.is_some() { 3 } else { 2 };
        match autoscale_range(parameters) {
            Some((_, max)) => fields = autoscale_minimum(replicas, max),
            None => fields.push(("replicas".to_owned(), json!(replicas))),
        }
        instance = format!("{name}/1");
        format!("Run {replicas} replicas of {name}")
    } else if parameters["replication"].is_object() {
        fields.push((
            "replication".to_owned(),
            json!({ "mode": "raft", "replicas": 3 }),
        ));
        format!("Replicate {name} with Raft on 3 replicas")
    } else if parameters["topics"].is_object() {
        fields.push(("replicated".to_owned(), json!({})));
        format!("Replicate the log of {name} on 3 brokers")
    } else {
        return None;
    };
    if let Some(zone) = zone {
        let (region, _) = zone.split_once('/')?;
        let all_zones = ["a", "b", "c"].map(|letter| format!("{region}/{letter}"));
        let others = all_zones.into_iter().filter(|other| other != zone).take(2);
        fields.push((
            "zones".to_owned(),
            [zone.to_owned()].into_iter().chain(others).collect(),
        ));
        remedy += " across three zones";
    }
    let mut fix = below(node, &fields);
    // A fault on a node name hits all its processes. Retarget it so that it still hits only one, as in the original scenario.
    let stops_process = |fault: &Value| {
        let is_outage = ["crash", "restart", "pause"]
            .iter()
            .any(|kind| fault["fault"] == *kind);
        is_single && fault["target"] == *name && is_outage
    };
    let process_faults = faults
        .iter()
        .enumerate()
        .filter(|(_, fault)| stops_process(fault));
    fix.extend(process_faults.map(|(i, _)| (format!("faults.{i}.target"), json!(instance))));
    if fix.len() > fields.len() {
        remedy =
            format!("{remedy} (the scenario's fault then targets only the instance {instance})");
    }
    Some(Cure::new("nines", remedy, fix))
}

/// Candidate fixes that give a node the guarantees that it lacks, both separately and combined.
pub(super) fn guarantees(system: &System<'_>) -> Vec<Cure> {
    let mut cures = Vec::new();
    for (index, node, kind) in system.nodes() {
        let node_cures: Vec<_> = kind
            .weaknesses()
            .into_iter()
            .map(|weakness| weakness.fix)
            .collect();
        let combined_fix = (node_cures.len() > 1).then(|| node_cures.concat());
        cures.extend(node_cures.into_iter().chain(combined_fix).map(|fix| {
            let remedy = format!("{} at {}", remedy(&fix), node.name);
            Cure::new("consistency-spectrum", remedy, below(node, &fix))
        }));
        cures.extend(deduplication(system, index).map(|change| Cure {
            change,
            lab: "idempotency-keys",
        }));
    }
    cures
}

/// Longer leases for lock services, to outlast a paused holder.
pub(super) fn leases(system: &System<'_>) -> Vec<Cure> {
    let extend_lease = |index: u16, node: &NodeShape| {
        let lease = system
            .parameters(index)
            .get("lease")
            .filter(|_| system.traits(index).grants_locks)?;
        let lease = typed::<Span>(lease)? * 5;
        let remedy = format!("Raise the lease of {} to {}", node.name, readable(lease));
        Some(set_field(
            node,
            "double-spend",
            remedy,
            "lease",
            json!(lease.to_string()),
        ))
    };
    system
        .nodes()
        .filter_map(|(index, node, _)| extend_lease(index, node))
        .collect()
}

/// Candidate fixes that turn on one node flag, such as fencing. With `with_choices`, also tries each alternative value of a choice, such as the
/// isolation level. Choices often trade correctness for speed, so try them only for correctness checks.
pub(super) fn switches(system: &System<'_>, with_choices: bool) -> Vec<Cure> {
    let mut cures = Vec::new();
    for (index, node, _) in system.nodes() {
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
            cures.extend(
                values
                    .into_iter()
                    .filter(|new| new != current_value)
                    .map(|new| {
                        let value_text =
                            new.as_str().map_or_else(|| new.to_string(), str::to_owned);
                        set_field(
                            node,
                            "",
                            format!("Set {field} of {} to {value_text}", node.name),
                            field,
                            new,
                        )
                    }),
            );
        }
    }
    cures.truncate(MAX_SWITCHES);
    cures
}
