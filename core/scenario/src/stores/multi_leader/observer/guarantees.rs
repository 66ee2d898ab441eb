//! Checks convergence and causal order at each replica.

use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, EvaluationContext, IN_TRANSIT};
use netsplit_engine::write_values::writer_of;
use netsplit_machines::replication::multi_leader::MultiLeaderSettings;

use super::writes::{AcceptedWrite, AllWrites, CausalViolation, WriteHistory};
use crate::violations;

/// Checks that every measured write reaches all replicas, and that replicas with the same writes have the same values.
pub(super) fn check_convergence(facts: &EvaluationContext<'_>) -> CheckResult {
    let (_, to) = facts.window();
    let writes = facts.get::<AllWrites>();
    let mut stores = writes.0.iter();
    let divergence = stores
        .find_map(|store| store.diverged_key.map(|(key, at)| divergence_evidence(store, key, at)));
    if let Some(evidence) = divergence {
        return CheckResult::failed(evidence.says.clone(), evidence);
    }
    let mut converged_count = 0;
    let mut pending_count = 0;
    let mut first_overdue = None;
    let healed_at = last_fault_end_time(facts);
    let settings = facts.plan.nodes_with::<MultiLeaderSettings>();
    for (store, (_, settings)) in writes.0.iter().zip(settings) {
        // Allow for the replication lag and two rounds of anti-entropy. An interval that is at least as long as the run disables anti-entropy.
        let has_anti_entropy = settings.exchange < facts.plan.duration;
        let allowed_delay =
            settings.lag + IN_TRANSIT + settings.exchange * (2 * u64::from(has_anti_entropy));
        for (write, accepted) in store.durable_writes().take_while(|(_, accepted)| accepted.at < to)
        {
            match store.replica_missing(write) {
                None => converged_count += 1,
                Some(_) if accepted.at.max(healed_at) + allowed_delay > facts.recording.end => {
                    pending_count += 1;
                }
                Some(replica) => {
                    first_overdue =
                        first_overdue.or(Some((store.first_process + replica, accepted)));
                }
            }
        }
    }
    let violation =
        first_overdue.map(|(process, accepted)| missing_write_evidence(facts, process, accepted));
    let pass_summary = "The replicas converged: every write in the measurement window reached every replica, and replicas with the same writes had the same values.";
    let summary = violation.as_ref().map_or(pass_summary, |evidence| &evidence.says);
    CheckResult::checked(converged_count, "stored writes", summary.to_owned(), violation)
        .unless_unfinished(pending_count, "replication of writes")
        .of_final_state(facts)
}

/// The latest time at which a fault ends within the run.
fn last_fault_end_time(facts: &EvaluationContext<'_>) -> Instant {
    let ends = facts.plan.faults.iter().map(|fault| fault.to);
    let ends = ends.filter(|end| *end <= facts.recording.end);
    ends.max().unwrap_or(Instant::ZERO)
}

fn divergence_evidence(store: &WriteHistory, key: u32, at: Instant) -> Evidence {
    Evidence {
        at: at.as_secs(),
        requests: Vec::new(),
        processes: vec![store.first_process],
        says: format!(
            "At {:.3} s, every replica had received all writes to key {key}, but the replicas held different values.",
            at.as_secs()
        ),
    }
}

/// Evidence that a replica never received a write.
fn missing_write_evidence(
    facts: &EvaluationContext<'_>,
    process: u32,
    write: &AcceptedWrite,
) -> Evidence {
    let name = facts.plan.process_label(process);
    Evidence {
        at: facts.recording.end.as_secs(),
        requests: writer_request(write).into_iter().collect(),
        processes: vec![process],
        says: format!(
            "At the end of the run, {name} still lacks the write of {} to key {}, accepted at {:.3} s.",
            write.value,
            write.key,
            write.at.as_secs()
        ),
    }
}

pub(super) fn writer_request(write: &AcceptedWrite) -> Option<u32> {
    writer_of(write.value)
}

/// Checks that no replica exposes a write before its causal dependencies.
pub(super) fn check_causal_order(facts: &EvaluationContext<'_>) -> CheckResult {
    let writes = facts.get::<AllWrites>();
    let violation_count: usize = writes.0.iter().map(|store| store.causal_violations.len()).sum();
    violations::report(facts, violation_count);
    let first_evidence = writes.0.iter().find_map(|store| {
        let violation = store.causal_violations.first()?;
        Some(causal_violation_evidence(facts, store, violation))
    });
    let summary = match &first_evidence {
        None => {
            "Every replica made each write visible only after the writes that it causally depends on.".to_owned()
        }
        Some(evidence) if violation_count == 1 => evidence.says.clone(),
        Some(evidence) => format!("Found {violation_count} causal order violations. {}", evidence.says),
    };
    let write_count = writes.0.iter().map(|store| store.accepted_writes.len()).sum();
    CheckResult::checked(write_count, "stored writes", summary, first_evidence)
}

fn causal_violation_evidence(
    facts: &EvaluationContext<'_>,
    store: &WriteHistory,
    violation: &CausalViolation,
) -> Evidence {
    let [visible_write, dependency] = [violation.visible_write, violation.missing_dependency]
        .map(|index| &store.accepted_writes[index as usize]);
    let processes =
        [violation.replica, visible_write.dot.replica].map(|replica| store.first_process + replica);
    let [replica_name, origin_name] = processes.map(|process| facts.plan.process_label(process));
    Evidence {
        at: violation.at.as_secs(),
        requests: [dependency, visible_write].into_iter().filter_map(writer_request).collect(),
        processes: processes.to_vec(),
        says: format!(
            "At {:.3} s, {replica_name} made the write of {} to key {} visible before the write of {} to key {}, although {origin_name} had applied them in the opposite order.",
            violation.at.as_secs(),
            visible_write.value,
            visible_write.key,
            dependency.value,
            dependency.key
        ),
    }
}
