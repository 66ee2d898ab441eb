//! Acknowledged writes that were lost in a leader change.

use std::rc::Rc;

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, Facts, Loss};
use netsplit_engine::protocols::LogEntry;
use netsplit_engine::recording::{Observation, StoreCall};
use netsplit_engine::vocabulary::{Observed, Outcome, ReplicaRole, TransactionChange};

use super::ReplicaLogs;

/// The losses of all stores with a leader.
pub(super) fn find(facts: &Facts<'_>) -> Vec<Loss> {
    let stores = facts.plan.led_stores();
    stores.flat_map(|(store, _)| of(facts, store)).collect()
}

/// The final logs, by the first process of their store.
struct FinalLogs(SortedMap<u32, Rc<[LogEntry]>>);

impl Derived for FinalLogs {
    fn of(facts: &Facts<'_>) -> Self {
        let stores = facts.plan.led_stores();
        Self(
            stores
                .filter_map(|(store, _)| Some((store.first, replay(facts, store)?)))
                .collect(),
        )
    }
}

/// The log of a store's last leader, if it ever had a leader.
pub(crate) fn final_log(facts: &Facts<'_>, store: &NodeShape) -> Option<Rc<[LogEntry]>> {
    facts.get::<FinalLogs>().0.get(&store.first).cloned()
}

fn replay(facts: &Facts<'_>, store: &NodeShape) -> Option<Rc<[LogEntry]>> {
    let begins = facts.observations_of(store).filter_map(Begin::of);
    let last = begins.max_by_key(|begin| begin.term)?;
    let mut replicas = ReplicaLogs::of(store);
    for seen in facts.observations_of(store) {
        replicas.take(seen);
    }
    Some(
        replicas.all()[(last.process - store.first) as usize]
            .entries
            .as_slice()
            .into(),
    )
}

/// Confirmed writes that are not in the log of the last leader.
fn of(facts: &Facts<'_>, store: &NodeShape) -> Vec<Loss> {
    let Some(log) = final_log(facts, store) else {
        return Vec::new();
    };
    let kept = values(&log);
    let node = facts.plan.shape.processes[store.first as usize].node;
    let calls = facts.calls_of(node as usize).into_iter();
    let confirmed =
        calls.filter(|call| call.kind.mutates() && call.outcome == Some(Outcome::Success));
    let (found, lost): (Vec<_>, Vec<_>) =
        confirmed.partition(|call| kept.contains(&(call.key, call.value)));
    let mut losses = since_when(facts, store, lost);
    losses.extend(masked(facts, store, &found, &log));
    losses
}

/// Lost commits of requests that have another commit in the log. All transactions of a request log the same value, so they are counted.
fn masked(
    facts: &Facts<'_>,
    store: &NodeShape,
    confirmed: &[&StoreCall],
    log: &[LogEntry],
) -> Vec<Loss> {
    let lost = facts
        .observations_of(store)
        .filter_map(|seen| match seen.what {
            Observed::Transaction {
                request,
                change: TransactionChange::Lost { .. },
            } => Some((request, seen)),
            _ => None,
        });
    let mut by_request: SortedMap<u32, Vec<&Observation>> = SortedMap::new();
    for (request, seen) in lost {
        by_request.entry(request).or_default().push(seen);
    }
    if by_request.is_empty() {
        return Vec::new();
    }
    let mut kept: SortedMap<_, i64> = SortedMap::new();
    for entry in log {
        *kept.entry((entry.key, entry.value)).or_default() += 1;
    }
    let losses = confirmed.iter().filter_map(|call| {
        let left = kept.get_mut(&(call.key, call.value))?;
        *left -= 1;
        let lost = by_request
            .get_mut(&call.request)
            .filter(|_| *left < 0)?
            .pop()?;
        Some(Loss {
            at: lost.at,
            process: lost.process,
            key: call.key,
            value: call.value,
        })
    });
    losses.collect()
}

/// Dates each loss by the first leader that lacks the write.
fn since_when(facts: &Facts<'_>, store: &NodeShape, mut lost: Vec<&StoreCall>) -> Vec<Loss> {
    let mut replicas = ReplicaLogs::of(store);
    let mut losses = Vec::new();
    // Every index at which a lost value was appended, so that an election needs no scan of the log.
    let mut indices: SortedMap<u32, Vec<u32>> = SortedMap::new();
    for call in &lost {
        indices.entry(call.value).or_default();
    }
    for seen in facts.observations_of(store) {
        if lost.is_empty() {
            break;
        }
        replicas.take(seen);
        if let Observed::Appended { index, value, .. } = seen.what
            && let Some(own) = indices.get_mut(&value)
        {
            own.push(index);
        }
        let Some(begin) = Begin::of(seen) else {
            continue;
        };
        let log = &replicas.all()[(begin.process - store.first) as usize];
        let has = |call: &StoreCall| {
            let mut entries = indices[&call.value]
                .iter()
                .filter_map(|index| log.get(*index));
            entries.any(|entry| (entry.key, entry.value) == (call.key, call.value))
        };
        let is_gone = |call: &&StoreCall| call.completed <= seen.at && !has(call);
        losses.extend(lost.extract_if(.., |call| is_gone(call)).map(|call| Loss {
            at: seen.at,
            process: begin.process,
            key: call.key,
            value: call.value,
        }));
    }
    // A leader that was replaced already has confirmed these: they are gone from the start.
    let last = |call: &StoreCall| Loss {
        at: call.completed,
        process: store.first,
        key: call.key,
        value: call.value,
    };
    losses.extend(lost.into_iter().map(last));
    losses
}

/// A replica that begins to lead.
#[derive(Clone, Copy)]
struct Begin {
    term: u32,
    process: u32,
}

impl Begin {
    fn of(seen: &Observation) -> Option<Self> {
        match seen.what {
            Observed::Became {
                role: ReplicaRole::Leader,
                term,
            } => Some(Self {
                term,
                process: seen.process,
            }),
            _ => None,
        }
    }
}

/// Every value in the log of a replica, with its key: one request may write several keys.
fn values(log: &[LogEntry]) -> SortedSet<(u32, u32)> {
    log.iter().map(|one| (one.key, one.value)).collect()
}
