//! Rules for nodes: missing guarantees, unbounded queues and shared databases.

use netsplit_base::topology::NodeShape;
use netsplit_engine::plan::{Comparison, Load, Slo};
use netsplit_scenario::node_kinds;
use netsplit_scenario::node_kinds::contract::{Guarantee, Weakness};
use netsplit_scenario::scenario::typed::input_text;
use serde_json::{Value, json};

use super::system::{System, cell, parameter_path};
use super::{Change, Finding, words};
use crate::weak_points::FailureMode::{self, Crash, Hang, Slow};

fn weaknesses_of(system: &System<'_>, node: &NodeShape) -> Vec<Weakness> {
    node_kinds::of(&system.scenario.nodes[&node.name]).weaknesses()
}

/// Reports each guarantee that a node lacks, if `why_needed` returns a reason why the design needs it.
fn find_missing_guarantees(
    system: &System<'_>,
    failure: FailureMode,
    why_needed: impl Fn(&NodeShape, &Weakness) -> Option<String>,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (_, node, _) in system.nodes() {
        for weakness in merge_by_field(weaknesses_of(system, node)) {
            let Some(reason) = why_needed(node, &weakness) else {
                continue;
            };
            findings.push(Finding {
                path: parameter_path("nodes", &node.name, ""),
                problem: format!("{}{reason}", weakness.why),
                remedy: describe_fix(&weakness.fix),
                fix: with_full_paths(node, &weakness.fix),
                milder_alternatives: Vec::new(),
                exposing_cell: cell(failure, &node.name),
            });
        }
    }
    findings
}

/// The topic that a parameter belongs to, and the parameter's path within it.
fn split_topic_path(path: &str) -> Option<(&str, &str)> {
    path.strip_prefix("topics.")?.split_once('.')
}

/// Merges a weakness that several topics share into one entry.
fn merge_by_field(weaknesses: Vec<Weakness>) -> Vec<Weakness> {
    let topic_field = |weakness: &Weakness| {
        let (topic, field) = split_topic_path(&weakness.fix.first()?.0)?;
        Some((topic.to_owned(), field.to_owned()))
    };
    let mut groups: Vec<(Weakness, Vec<String>)> = Vec::new();
    for weakness in weaknesses {
        let matching_group = topic_field(&weakness).and_then(|(name, field)| {
            let has_same_field = |other: &Weakness| {
                topic_field(other).is_some_and(|(_, known_field)| known_field == field)
            };
            Some((groups.iter().position(|(known, _)| has_same_field(known))?, name))
        });
        match matching_group {
            Some((index, name)) => {
                groups[index].0.fix.extend(weakness.fix);
                groups[index].1.push(name);
            }
            None => groups.push((weakness, Vec::new())),
        }
    }
    let describe = |(mut weakness, other_topics): (Weakness, Vec<String>)| {
        if !other_topics.is_empty() {
            weakness.why = format!("{} (likewise {})", weakness.why, other_topics.join(", "));
        }
        weakness
    };
    groups.into_iter().map(describe).collect()
}

/// Turns the node-relative paths of a fix into full paths.
fn with_full_paths(node: &NodeShape, fix: &[(String, Value)]) -> Vec<(String, Value)> {
    let with_full_path = |(field, value): &(String, Value)| {
        (parameter_path("nodes", &node.name, field), value.clone())
    };
    fix.iter().map(with_full_path).collect()
}

/// Describes a fix as a sentence that lists the parameters and their new values.
fn describe_fix(fix: &[(String, Value)]) -> String {
    let describe_edit = |(path, value): &(String, Value)| {
        let name = path.rsplit('.').next().unwrap_or(path).replace('_', " ");
        format!("{name} to {}", input_text(value.get("mode").unwrap_or(value)))
    };
    let mut settings: Vec<(String, Vec<&str>)> = Vec::new();
    for edit in fix {
        let setting = describe_edit(edit);
        let topic = split_topic_path(&edit.0).map(|(topic, _)| topic);
        match settings.iter_mut().find(|(known, _)| *known == setting) {
            Some((_, topics)) => topics.extend(topic),
            None => settings.push((setting, topic.into_iter().collect())),
        }
    }
    let changes = settings.iter().map(|(setting, topics)| match topics.as_slice() {
        [] => setting.clone(),
        [topic] => format!("{setting} for topic {topic}"),
        topics => format!("{setting} for topics {}", topics.join(", ")),
    });
    let changes: Vec<_> = changes.collect();
    format!("Set {}", changes.join(", "))
}

/// Describes an SLO that strictly requires this guarantee, if there is one.
fn slo_requiring(system: &System<'_>, promise: Guarantee) -> Option<String> {
    let names: &[&str] = match promise {
        Guarantee::Fresh => {
            &["linearizable", "read-your-writes", "monotonic-reads", "stale_reads", "stale_cost"]
        }
        Guarantee::InOrder => &["linearizable"],
        Guarantee::Kept => &["nothing-lost", "no-event-lost", "writes_lost", "events_lost"],
        Guarantee::Spare => &[],
    };
    let mut goals = system.plan.goals.iter();
    let requires_guarantee = |goal: &Slo| match goal {
        Slo::Verdict(id) => names.contains(&id.as_str()),
        Slo::Metric { id, comparison, bound } => {
            let is_strict = *comparison == Comparison::AtMost && *bound <= 0.0;
            is_strict && names.contains(&id.as_str())
        }
    };
    let (slo, _) = goals.find(|(_, goal)| requires_guarantee(goal))?;
    Some(format!("; this puts the SLO \"{slo}\" at risk"))
}

pub(super) fn find_stale_reads(system: &System<'_>) -> Vec<Finding> {
    find_missing_guarantees(system, Slow, |node, weakness| {
        let is_about_reads = matches!(weakness.promise, Guarantee::Fresh | Guarantee::InOrder);
        let is_critical = critical_data_evidence(system, node).is_some();
        slo_requiring(system, weakness.promise).filter(|_| is_about_reads && !is_critical)
    })
}

pub(super) fn find_lost_writes(system: &System<'_>) -> Vec<Finding> {
    find_missing_guarantees(system, Crash, |node, weakness| {
        let is_critical = critical_data_evidence(system, node).is_some();
        slo_requiring(system, weakness.promise)
            .filter(|_| weakness.promise == Guarantee::Kept && !is_critical)
    })
}

pub(super) fn find_even_replica_counts(system: &System<'_>) -> Vec<Finding> {
    find_missing_guarantees(system, Crash, |_, weakness| {
        (weakness.promise == Guarantee::Spare).then(String::new)
    })
}

/// Returns evidence that a store holds money or stock, based on its name or on the cost of a stale response.
fn critical_data_evidence(system: &System<'_>, node: &NodeShape) -> Option<String> {
    let keyword =
        words::critical_data_word(&node.name).or_else(|| words::critical_data_word(&node.label));
    if let Some(word) = keyword {
        return Some(format!("this store appears to hold critical data ({word})"));
    }
    let nodes = system.plan.shape.topology.nodes.iter();
    let index = nodes.take_while(|other| other.name != node.name).count() as u16;
    let stale_costs = system.inbound_flows(index).map(|((_, kind, ..), _)| {
        let cost =
            (kind.0 as usize).checked_sub(1).and_then(|kind| system.plan.stale_costs.get(kind));
        cost.copied().unwrap_or(0.0)
    });
    let cost = stale_costs.fold(0.0, f64::max);
    (cost > 0.0).then(|| format!("a stale response costs ${cost:.2}"))
}

pub(super) fn find_unsafe_critical_stores(system: &System<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (index, node, _) in system.nodes() {
        let weaknesses = weaknesses_of(system, node);
        let weakness = weaknesses.iter().find(|weakness| weakness.promise != Guarantee::Spare);
        let is_store = system.traits(index).is_store;
        let Some((weakness, reason)) =
            weakness.filter(|_| is_store).zip(critical_data_evidence(system, node))
        else {
            continue;
        };
        // Use an odd replica count, because an even count tolerates no additional failure.
        let replicas = (node.members() | 1).max(3);
        let raft = json!({ "mode": "raft", "replicas": replicas });
        findings.push(Finding {
            path: parameter_path("nodes", &node.name, ""),
            problem: format!(
                "{reason}, but {}; money and stock need strong consistency",
                weakness.why
            ),
            remedy: format!("Replicate with Raft on {replicas} replicas"),
            fix: vec![(parameter_path("nodes", &node.name, "replication"), raft)],
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Crash, &node.name),
        });
    }
    findings
}

/// Finds unbounded queues that can grow without limit, because the concurrency of their callers is unlimited too.
pub(super) fn find_unbounded_queues(system: &System<'_>) -> Vec<Finding> {
    let unbounded_input = has_unbounded_arrivals(system);
    let nodes = system.nodes().filter_map(|(index, node, _)| {
        let pool = &system.plan.settings[0].nodes[index as usize].pool;
        let threads = pool.slots?;
        let is_unbounded = pool.queue.is_none() && pool.codel.is_none() && unbounded_input[index as usize];
        is_unbounded.then(|| {
            let limit_queue = |per_thread: u32| {
                let queue_limit = threads.saturating_mul(per_thread).min(10_000_000);
                let remedy = format!("Limit the queue to {queue_limit} requests per instance and shed the excess load");
                Change::new(remedy, vec![(parameter_path("nodes", &node.name, "queue"), json!(queue_limit))])
            };
            let Change { description: remedy, settings: fix } = limit_queue(5);
            Finding {
                path: parameter_path("nodes", &node.name, ""),
                problem: format!(
                    "the queue of {} is unbounded: under overload, requests wait so long that their callers have already given up",
                    node.name
                ),
                remedy,
                fix,
                milder_alternatives: [50, 500].map(limit_queue).into(),
                exposing_cell: cell(Slow, &node.name),
            }
        })
    });
    nodes.collect()
}

/// For each node, whether open-loop traffic reaches it without passing a concurrency limit.
fn has_unbounded_arrivals(system: &System<'_>) -> Vec<bool> {
    let settings = &system.plan.settings[0].nodes;
    let is_open_loop = |node: u16| {
        let workload = settings[node as usize].workload.as_ref();
        workload.is_some_and(|workload| matches!(workload.load, Load::Open { .. }))
    };
    let mut is_unbounded = vec![false; settings.len()];
    for _ in 0..super::system::MAX_CALL_DEPTH {
        for call in system.calls() {
            let has_thread_limit = system.total_threads(call.from).is_some();
            let propagates =
                is_open_loop(call.from) || is_unbounded[call.from as usize] && !has_thread_limit;
            is_unbounded[call.to as usize] |= propagates;
        }
    }
    is_unbounded
}

/// Finds a database that several independent services share.
pub(super) fn find_shared_databases(system: &System<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (index, node, kind) in system.nodes() {
        let is_database = system.traits(index).is_store
            || !kind.transactions().is_empty()
            || words::is_database(&node.name)
            || words::is_database(&node.label);
        let has_callees =
            system.plan.shape.routes.iter().any(|route| route.from == index && route.to != index);
        if !is_database || has_callees {
            continue;
        }
        let callers: Vec<_> = system.calls_to(index).collect();
        let is_service = |from: u16| system.traits(from).takes_events;
        let are_connected = |left: u16, right: u16| {
            let mut calls = system.plan.shape.routes.iter();
            calls.any(|route| {
                (route.from, route.to) == (left, right) || (route.to, route.from) == (left, right)
            })
        };
        let are_independent = callers.iter().enumerate().all(|(position, call)| {
            is_service(call.from)
                && callers[..position].iter().all(|earlier| !are_connected(call.from, earlier.from))
        });
        let Some(last_call) = callers.last().filter(|_| callers.len() > 1 && are_independent)
        else {
            continue;
        };
        let names: Vec<_> =
            callers.iter().map(|call| system.node(call.from).name.as_str()).collect();
        let caller = &system.node(last_call.from).name;
        findings.push(Finding {
            path: parameter_path("nodes", &node.name, ""),
            problem: format!(
                "{} share a database: one slow query or schema change in {} stalls all of these services",
                names.join(" and "),
                node.name
            ),
            remedy: format!("Give {caller} its own database"),
            fix: dedicated_node_fix(system, caller, &node.name),
            milder_alternatives: Vec::new(),
            exposing_cell: cell(Hang, &node.name),
        });
    }
    findings
}

/// The changes that give a caller its own copy of a node, including the `set` faults on that node.
fn dedicated_node_fix(system: &System<'_>, caller: &str, node: &str) -> Vec<(String, Value)> {
    let document = system.document;
    let value = |path: &str| document.get(path).cloned().unwrap_or_default();
    let old_call = format!("{caller}->{node}");
    let copy_name = format!("{caller}-{node}");
    let mut copy = value(&parameter_path("nodes", node, ""));
    if let Some(copy) = copy.as_object_mut() {
        copy.remove("place");
        copy.insert(
            "label".to_owned(),
            json!(format!(
                "{} of {caller}",
                system.scenario.nodes[node].common.label.as_deref().unwrap_or(node)
            )),
        );
    }
    let handlers_path = parameter_path("nodes", caller, "handlers");
    let mut fix = vec![
        (parameter_path("nodes", &copy_name, ""), copy),
        (handlers_path.clone(), replace_name(&value(&handlers_path), node, &copy_name)),
        (
            parameter_path("calls", &format!("{caller}->{copy_name}"), ""),
            value(&parameter_path("calls", &old_call, "")),
        ),
        (parameter_path("calls", &old_call, ""), Value::Null),
    ];
    fix.extend(
        with_copied_set_faults(&value("faults"), node, &copy_name)
            .map(|faults| ("faults".to_owned(), faults)),
    );
    fix
}

/// The fault list, with each `set` fault on `node` copied for `copy_name`; `None` if there is no such fault.
fn with_copied_set_faults(faults: &Value, node: &str, copy_name: &str) -> Option<Value> {
    let prefix = format!("nodes.{node}.");
    let copy_fault = |fault: &Value| {
        let field = fault.get("path")?.as_str()?.strip_prefix(&prefix)?;
        let mut copy = fault.clone();
        copy["path"] = json!(format!("nodes.{copy_name}.{field}"));
        copy.as_object_mut()?.remove("name");
        Some(copy)
    };
    let faults = faults.as_array()?;
    let copies: Vec<_> = faults.iter().filter_map(copy_fault).collect();
    (!copies.is_empty()).then(|| faults.iter().cloned().chain(copies).collect())
}

/// A copy of `value` with every string that equals `node` replaced by `other`.
fn replace_name(value: &Value, node: &str, other: &str) -> Value {
    match value {
        Value::String(text) if text == node => json!(other),
        Value::Array(items) => items.iter().map(|item| replace_name(item, node, other)).collect(),
        Value::Object(fields) => {
            let fields = fields.iter();
            let fields =
                fields.map(|(name, value)| (name.clone(), replace_name(value, node, other)));
            Value::Object(fields.collect())
        }
        other => other.clone(),
    }
}
