//! The text alternative of the queue figure.

use netsplit_base::params::counted;
use netsplit_base::unit::Unit;

use super::{Gate, Queue, Stage};

pub(super) fn format_rate(per_second: f64, noun: &str) -> String {
    let decimals = 2 * usize::from(per_second > 0.0 && per_second < 1.0);
    format!("{per_second:.decimals$} {noun}/s")
}

pub(super) fn describe_gate(gate: &Gate) -> String {
    format!("{}: {}", gate.title, gate.status)
}

pub(super) fn describe(queue: &Queue) -> String {
    let node = &queue.node;
    let mut sentences = Vec::new();
    if let Some(admission) = &queue.gate {
        let separator = if admission.effect.is_empty() { "" } else { "; " };
        sentences.push(format!("{}{separator}{}.", describe_gate(admission), admission.effect));
    }
    let busy = node.total(|replica| replica.busy);
    let queued = node.total(|replica| replica.queued);
    let load = match node.threads {
        Some(threads) => {
            let total_threads = u64::from(threads) * node.replicas.len() as u64;
            let plural = if total_threads == 1 { "" } else { "s" };
            format!("{} of {total_threads} thread{plural} busy", total_threads.min(busy.into()))
        }
        None => format!("{busy} in service"),
    };
    let failures = queue.failures.as_ref();
    let failures = failures.map_or(String::new(), |(text, _)| format!("{text}; "));
    sentences
        .push(format!("{}: {}; {failures}{load}, {queued} queued.", node.label, queue.traffic));
    sentences.extend(describe_cause(queue));
    sentences.join(" ")
}

/// The main reason why requests fail or wait.
fn describe_cause(queue: &Queue) -> Option<String> {
    let node = &queue.node;
    let blocked_threads =
        |index: usize| node.replicas.iter().map(|replica| replica.blocked[index]).sum::<u32>();
    let mut dependencies = queue.dependencies.iter().enumerate();
    let bottleneck = dependencies
        .find(|(index, _)| blocked_threads(*index) * 2 > node.total(|replica| replica.busy));
    let is_queueing = node.total(|replica| replica.queued) > 0;
    let mut clauses = Vec::new();
    let stages = [node].into_iter().chain(&queue.dependencies).chain(&queue.caller);
    for stage in stages {
        let mut faulty_replicas = stage.replicas.iter().filter(|replica| !replica.fault.is_empty());
        if let Some(replica) = faulty_replicas.next() {
            clauses.push(match faulty_replicas.count() {
                0 => format!("{}: {}", replica.label, replica.fault),
                more => format!(
                    "{}: {} ({} replicas are affected)",
                    replica.label,
                    replica.fault,
                    more + 1
                ),
            });
            break;
        }
    }
    if let Some((_, dependency)) = bottleneck.filter(|_| is_queueing) {
        clauses.push(format!("Most busy threads are waiting for {}", dependency.label));
    }
    let oldest_per_replica = node.replicas.iter().filter_map(|replica| replica.ages.first());
    if let Some(age) = oldest_per_replica.map(|&(age, _)| age).reduce(f64::max) {
        let age = Unit::Seconds.print(age);
        clauses.push(format!("The oldest queued request has waited {age}"));
    }
    if node
        .replicas
        .iter()
        .any(|replica| replica.queued > 0 && Some(replica.queued) == queue.capacity)
    {
        clauses.push("A full queue rejects new requests".to_owned());
    }
    clauses.extend(describe_timed_out(node));
    (!clauses.is_empty()).then(|| clauses.join(". ") + ".")
}

/// A sentence about a node's queued and running requests whose callers have timed out.
fn describe_timed_out(node: &Stage) -> Option<String> {
    let requests =
        match (node.total(|replica| replica.expired), node.total(|replica| replica.wasted)) {
            (0, 0) => return None,
            (queued, 0) => counted(queued, "queued request"),
            (0, running) => counted(running, "running request"),
            (queued, running) => {
                format!("{queued} queued and {}", counted(running, "running request"))
            }
        };
    Some(format!(
        "Callers have already timed out on {requests}; processing a timed-out request is wasted work"
    ))
}
