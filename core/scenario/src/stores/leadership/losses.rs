//! Acknowledged writes that were lost in a leader change, or that the next one may lose.

use std::rc::Rc;

use crate::stores::is_acknowledged_write;
use crate::stores::wipes::Wipes;
use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext, Loss};
use netsplit_engine::protocols::LogEntry;
use netsplit_engine::recording::{Observation, StoreCall};
use netsplit_engine::vocabulary::{Observed, ReplicaRole, TransactionChange};

use super::ReplicaLogs;

/// The losses of all stores with a leader.
pub(super) fn find_losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    let stores = facts.plan.led_stores();
    stores.flat_map(|(store, _)| store_losses(facts, store)).collect()
}

/// The log of a store's last leader at the end of the run.
struct FinalLog {
    entries: Rc<[LogEntry]>,
    /// The number of entries that are on a replica that is running and can lead.
    safe_length: usize,
    /// True if the other entries can be lost in a failover, although they were acknowledged.
    is_lossy: bool,
}

/// The final logs, by the first process of their store.
struct FinalLogs(SortedMap<u32, FinalLog>);

impl Derived for FinalLogs {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let final_log_of = |(store, leadership): (&NodeShape, Leadership)| {
            Some((store.first, rebuild_final_log(facts, store, leadership)?))
        };
        Self(facts.plan.led_stores().filter_map(final_log_of).collect())
    }
}

/// The log of a store's last leader, if it ever had a leader.
pub(crate) fn final_log(
    facts: &EvaluationContext<'_>,
    store: &NodeShape,
) -> Option<Rc<[LogEntry]>> {
    let final_logs = facts.get::<FinalLogs>();
    final_logs.0.get(&store.first).map(|log| Rc::clone(&log.entries))
}

fn rebuild_final_log(
    facts: &EvaluationContext<'_>,
    store: &NodeShape,
    leadership: Leadership,
) -> Option<FinalLog> {
    let wipes = facts.get::<Wipes>();
    let node = node_of(facts, store).into();
    let is_wiped = |start: LeadershipStart, until| {
        wipes.between(node, start.at, until).any(|process| process == start.process)
    };
    // Terms can start again once disks are erased.
    let leadership_starts = facts.observations_of(store).filter_map(LeadershipStart::of);
    let mut last_leader = leadership_starts.reduce(|last, next| {
        if next.term >= last.term || is_wiped(last, next.at) { next } else { last }
    })?;
    let mut replica_logs = ReplicaLogs::of(store);
    for observation in facts.observations_of(store) {
        replica_logs.take(observation);
    }
    let entries_of = |process: u32| &replica_logs.all()[(process - store.first) as usize].entries;
    if is_wiped(last_leader, facts.recording.end) {
        // Its successor is not known yet, and can at best have the newest log.
        let last_entry = |process: &u32| {
            let entries = entries_of(*process);
            (entries.last().map(|entry| entry.term), entries.len())
        };
        last_leader.process = store.member_processes().max_by_key(last_entry)?;
    }
    let is_lossy = leadership == Leadership::Appointed;
    // A quorum of followers can commit an entry before the leader's fsync, so a crashed leader may lack its own last entries.
    let mut longest_log = entries_of(last_leader.process);
    for other in replica_logs.all().iter().filter(|_| !is_lossy) {
        let is_newer = other.entries.last().is_some_and(|entry| entry.term == last_leader.term);
        if is_newer
            && other.entries.len() > longest_log.len()
            && other.entries.starts_with(longest_log)
        {
            longest_log = &other.entries;
        }
    }
    let mut entries = longest_log.clone();
    let mut candidates = eligible_leaders(facts, store, is_lossy);
    if is_lossy && candidates.contains(&last_leader.process) {
        candidates = vec![last_leader.process];
    }
    let common_prefix = |process| {
        let pairs = entries_of(process).iter().zip(&entries);
        pairs.take_while(|(entry, other)| entry == other).count()
    };
    let safe_length = candidates.into_iter().map(common_prefix).max().unwrap_or(0);
    erase_superseded(facts, store, &mut entries);
    Some(FinalLog { entries: entries.into(), safe_length, is_lossy })
}

/// The replicas that could lead at the end of the run. They must be running, and a failover monitor prefers replicas that it can reach.
fn eligible_leaders(
    facts: &EvaluationContext<'_>,
    store: &NodeShape,
    has_monitor: bool,
) -> Vec<u32> {
    let plan = facts.plan;
    let recording = facts.recording;
    let monitor = store.first + store.members();
    let is_up = |process: &u32| !recording.unfinished.is_unready(*process);
    let running_replicas: Vec<_> = (store.first..monitor).filter(is_up).collect();
    if !has_monitor {
        return running_replicas;
    }
    let is_active = |fault: usize| {
        let fault = &plan.faults[fault];
        (fault.from..fault.to).contains(&recording.end)
    };
    let conditions = plan.conditions(is_active, &recording.resolved_targets);
    let mut reachable_replicas = running_replicas.clone();
    reachable_replicas.retain(|process| !conditions.processes[*process as usize].stands_still());
    for (link, condition) in plan.shape.topology.links.iter().zip(&conditions.links) {
        let ends = [link.from, link.to];
        if condition.cut && ends.contains(&monitor) {
            reachable_replicas.retain(|process| !ends.contains(process));
        }
    }
    if reachable_replicas.is_empty() { running_replicas } else { reachable_replicas }
}

/// Clears the entries whose commit is not in the primary's WAL. A database's log entry only points to a WAL record, so it represents no write without
/// that record.
fn erase_superseded(facts: &EvaluationContext<'_>, store: &NodeShape, entries: &mut [LogEntry]) {
    let Some(commits) =
        facts.recording.stored_commits.get(&node_of(facts, store)).map(Vec::as_slice)
    else {
        return;
    };
    let mut unmatched_commits: SortedMap<_, i64> = SortedMap::new();
    for (key, value, _) in commits {
        *unmatched_commits.entry((*key, *value)).or_default() += 1;
    }
    for entry in entries {
        match unmatched_commits.get_mut(&(entry.key, entry.value)) {
            Some(count) if *count > 0 => *count -= 1,
            Some(_) | None => (entry.key, entry.value) = (0, 0),
        }
    }
}

fn node_of(facts: &EvaluationContext<'_>, store: &NodeShape) -> u16 {
    facts.plan.shape.processes[store.first as usize].node
}

fn acknowledged_writes<'a>(facts: &EvaluationContext<'a>, store: &NodeShape) -> Vec<&'a StoreCall> {
    let mut calls = facts.calls_of(node_of(facts, store).into());
    calls.retain(|call| is_acknowledged_write(call));
    calls
}

/// The number of acknowledged writes that exist only on replicas that are down or unreachable at the end of the run.
pub(crate) fn stranded_writes(facts: &EvaluationContext<'_>) -> usize {
    let final_logs = facts.get::<FinalLogs>();
    let count_stranded = |(store, _): (&NodeShape, _)| {
        let log = final_logs.0.get(&store.first)?;
        let tail =
            key_value_pairs(log.entries.get(log.safe_length..).filter(|tail| !tail.is_empty())?);
        let calls = acknowledged_writes(facts, store).into_iter();
        let stranded_calls = calls.filter(|call| tail.contains(&(call.key, call.value)));
        Some(stranded_calls.count())
    };
    facts.plan.led_stores().filter_map(count_stranded).sum()
}

/// Makes a passing check of the final data inconclusive if a pending failover may still discard commits.
pub(crate) fn inconclusive_during_failover(
    facts: &EvaluationContext<'_>,
    result: CheckResult,
) -> CheckResult {
    let is_at_risk = |log: &FinalLog| log.is_lossy && log.safe_length < log.entries.len();
    if result.holds != CheckOutcome::Yes || !facts.get::<FinalLogs>().0.values().any(is_at_risk) {
        return result;
    }
    CheckResult::inconclusive(
        "No violation was found, but some commits exist only on a leader that is down or unreachable at the end of the run, and a failover would lose them. Raise `duration`."
            .to_owned(),
    )
}

/// The acknowledged writes that are not in the last leader's log.
fn store_losses(facts: &EvaluationContext<'_>, store: &NodeShape) -> Vec<Loss> {
    let Some(log) = final_log(facts, store) else {
        return Vec::new();
    };
    let logged_values = key_value_pairs(&log);
    let writes = acknowledged_writes(facts, store).into_iter();
    let (surviving_writes, lost_writes): (Vec<_>, Vec<_>) =
        writes.partition(|call| logged_values.contains(&(call.key, call.value)));
    let mut losses = timestamp_losses(facts, store, lost_writes);
    losses.extend(masked_losses(facts, store, &surviving_writes, &log));
    losses
}

/// Finds lost commits that are hidden by another commit of the same request. All transactions of a request log the same value, so the number of
/// occurrences is compared.
fn masked_losses(
    facts: &EvaluationContext<'_>,
    store: &NodeShape,
    writes: &[&StoreCall],
    log: &[LogEntry],
) -> Vec<Loss> {
    let lost_commits =
        facts.observations_of(store).filter_map(|observation| match observation.what {
            Observed::Transaction { request, change: TransactionChange::Lost { .. } } => {
                Some((request, observation))
            }
            _ => None,
        });
    let mut by_request: SortedMap<u32, Vec<&Observation>> = SortedMap::new();
    for (request, observation) in lost_commits {
        by_request.entry(request).or_default().push(observation);
    }
    if by_request.is_empty() {
        return Vec::new();
    }
    let mut entry_counts: SortedMap<_, i64> = SortedMap::new();
    for entry in log {
        *entry_counts.entry((entry.key, entry.value)).or_default() += 1;
    }
    let losses = writes.iter().filter_map(|call| {
        let remaining = entry_counts.get_mut(&(call.key, call.value))?;
        *remaining -= 1;
        let loss_observation =
            by_request.get_mut(&call.request).filter(|_| *remaining < 0)?.pop()?;
        Some(Loss {
            at: loss_observation.at,
            process: loss_observation.process,
            key: call.key,
            value: call.value,
        })
    });
    losses.collect()
}

/// Assigns each loss the time at which the first leader without the write took over.
fn timestamp_losses(
    facts: &EvaluationContext<'_>,
    store: &NodeShape,
    mut lost_writes: Vec<&StoreCall>,
) -> Vec<Loss> {
    let mut replica_logs = ReplicaLogs::of(store);
    let mut losses = Vec::new();
    // Every index at which a lost value was appended, so that an election needs no scan of the log.
    let mut indices_by_value: SortedMap<u32, Vec<u32>> = SortedMap::new();
    for call in &lost_writes {
        indices_by_value.entry(call.value).or_default();
    }
    for observation in facts.observations_of(store) {
        if lost_writes.is_empty() {
            break;
        }
        replica_logs.take(observation);
        if let Observed::Appended { index, value, .. } = observation.what
            && let Some(appended_at) = indices_by_value.get_mut(&value)
        {
            appended_at.push(index);
        }
        let Some(new_leader) = LeadershipStart::of(observation) else {
            continue;
        };
        let log = &replica_logs.all()[(new_leader.process - store.first) as usize];
        let has_write = |call: &StoreCall| {
            let mut entries =
                indices_by_value[&call.value].iter().filter_map(|index| log.get(*index));
            entries.any(|entry| (entry.key, entry.value) == (call.key, call.value))
        };
        let is_lost = |call: &&StoreCall| call.completed <= observation.at && !has_write(call);
        losses.extend(lost_writes.extract_if(.., |call| is_lost(call)).map(|call| Loss {
            at: observation.at,
            process: new_leader.process,
            key: call.key,
            value: call.value,
        }));
    }
    // A deposed leader acknowledged the remaining writes, so they were lost immediately.
    let immediate_loss = |call: &StoreCall| Loss {
        at: call.completed,
        process: store.first,
        key: call.key,
        value: call.value,
    };
    losses.extend(lost_writes.into_iter().map(immediate_loss));
    losses
}

/// The start of a replica's leadership.
#[derive(Clone, Copy)]
struct LeadershipStart {
    at: Instant,
    term: u32,
    process: u32,
}

impl LeadershipStart {
    fn of(observation: &Observation) -> Option<Self> {
        match observation.what {
            Observed::Became { role: ReplicaRole::Leader, term } => {
                Some(Self { at: observation.at, term, process: observation.process })
            }
            _ => None,
        }
    }
}

/// Every value in the log of a replica, with its key: one request may write several keys.
fn key_value_pairs(log: &[LogEntry]) -> SortedSet<(u32, u32)> {
    log.iter().map(|entry| (entry.key, entry.value)).collect()
}
