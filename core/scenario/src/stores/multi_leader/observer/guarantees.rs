//! Checks convergence and causal order at each replica.

use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::internal::writer_of;
use netsplit_engine::observer::{Facts, IN_TRANSIT, Judgement};
use netsplit_machines::replication::multi_leader::MultiLeaderSettings;

use super::writes::{AcceptedWrite, AllWrites, CausalViolation, Writes};

/// Checks that every measured write reaches all replicas, and that replicas with the same writes have the same values.
pub(super) fn check_convergence(facts: &Facts<'_>) -> Judgement {
    let (_, to) = facts.window();
    let writes = facts.get::<AllWrites>();
    let mut stores = writes.0.iter();
    let diverged = stores.find_map(|store| store.unequal.map(|(key, at)| unequal(store, key, at)));
    if let Some(evidence) = diverged {
        return Judgement::failed(evidence.says.clone(), evidence);
    }
    let (mut count, mut replicating, mut overdue) = (0, 0, None);
    let healed = last_repair(facts);
    let settings = facts.plan.nodes_with::<MultiLeaderSettings>();
    for (store, (_, settings)) in writes.0.iter().zip(settings) {
        // The replication lag, and two rounds of anti-entropy. A period beyond the run means that there is none.
        let has_rounds = settings.exchange < facts.plan.duration;
        let allowed = settings.lag + IN_TRANSIT + settings.exchange * (2 * u64::from(has_rounds));
        for (write, accepted) in store.durable().take_while(|(_, accepted)| accepted.at < to) {
            match store.lacking(write) {
                None => count += 1,
                Some(_) if accepted.at.max(healed) + allowed > facts.recording.end => {
                    replicating += 1
                }
                Some(replica) => overdue = overdue.or(Some((store.first + replica, accepted))),
            }
        }
    }
    let violation = overdue.map(|(process, accepted)| missing(facts, process, accepted));
    let says = "The replicas converged: every write in the measurement window reached every replica, and replicas with the same writes had the same values.";
    let says = violation.as_ref().map_or(says, |evidence| &evidence.says);
    Judgement::checked(count, "stored writes", says.to_owned(), violation)
        .unless_unfinished(replicating, "replication of writes")
        .of_final_state(facts)
}

/// The latest time at which a fault ends within the run.
fn last_repair(facts: &Facts<'_>) -> Instant {
    let ends = facts.plan.faults.iter().map(|fault| fault.to);
    let ends = ends.filter(|end| *end <= facts.recording.end);
    ends.max().unwrap_or(Instant::ZERO)
}

fn unequal(store: &Writes, key: u32, at: Instant) -> Evidence {
    Evidence {
        at: at.as_secs(),
        requests: Vec::new(),
        processes: vec![store.first],
        says: format!(
            "At {:.3} s, every replica had received all writes to key {key}, but the replicas held different values.",
            at.as_secs()
        ),
    }
}

/// Evidence that a replica never received a write.
fn missing(facts: &Facts<'_>, process: u32, write: &AcceptedWrite) -> Evidence {
    let name = facts.plan.process_label(process);
    Evidence {
        at: facts.recording.end.as_secs(),
        requests: request(write).into_iter().collect(),
        processes: vec![process],
        says: format!(
            "At the end of the run, {name} still lacks the write of {} to key {}, accepted at {:.3} s.",
            write.value,
            write.key,
            write.at.as_secs()
        ),
    }
}

pub(super) fn request(write: &AcceptedWrite) -> Option<u32> {
    writer_of(write.value)
}

/// Checks that no replica exposes a write before its causal dependencies.
pub(super) fn check_order(facts: &Facts<'_>) -> Judgement {
    let writes = facts.get::<AllWrites>();
    let count: usize = writes.0.iter().map(|store| store.disorders.len()).sum();
    let first = writes.0.iter().find_map(|store| {
        let first = store.disorders.first()?;
        Some(causal_violation(facts, store, first))
    });
    let says = match &first {
        None => {
            "Every replica made each write visible only after the writes that it causally depends on.".to_owned()
        }
        Some(first) if count == 1 => first.says.clone(),
        Some(first) => format!("Found {count} causal order violations. {}", first.says),
    };
    let write_count = writes.0.iter().map(|store| store.accepted.len()).sum();
    Judgement::checked(write_count, "stored writes", says, first)
}

fn causal_violation(facts: &Facts<'_>, store: &Writes, violation: &CausalViolation) -> Evidence {
    let [shown, missing] =
        [violation.shown, violation.missing].map(|index| &store.accepted[index as usize]);
    let processes = [violation.replica, shown.dot.replica].map(|replica| store.first + replica);
    let [replica_name, origin_name] = processes.map(|process| facts.plan.process_label(process));
    Evidence {
        at: violation.at.as_secs(),
        requests: [missing, shown].into_iter().filter_map(request).collect(),
        processes: processes.to_vec(),
        says: format!(
            "At {:.3} s, {replica_name} made the write of {} to key {} visible before the write of {} to key {}, although {origin_name} had applied them in the opposite order.",
            violation.at.as_secs(),
            shown.value,
            shown.key,
            missing.value,
            missing.key
        ),
    }
}
