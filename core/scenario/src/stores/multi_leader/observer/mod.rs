//! Multi-leader metrics and verdicts: conflicts, lost writes and convergence.

pub(in crate::stores) mod causes;
mod guarantees;
mod log_lines;
mod table;
mod updates;
mod writes;

use crate::stores::is_acknowledged_write;
use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, Loss, LossDefinition, MetricDefinition,
    Observer, TimeAxis, VerdictDefinition, checked_ratio, no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_machines::replication::multi_leader::{Data, MultiLeaderSettings};

use updates::UndoneUpdates;
use writes::{AcceptedWrite, AllWrites, WriteHistory};

use crate::censoring::censoring_time;

/// The observer of multi-leader stores.
pub(in crate::stores) const MULTI_LEADER: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[
        VerdictDefinition {
            id: "converges",
            name: "Replica convergence",
            applies: has_multi_leader_store,
            check: guarantees::check_convergence,
        },
        VerdictDefinition {
            id: "causal",
            name: "Causal order",
            applies: |plan| {
                has_multi_leader_store(plan) && (is_causal(plan) || plan.wants("causal"))
            },
            check: guarantees::check_causal_order,
        },
        VerdictDefinition {
            id: "updates-kept",
            name: "Update preservation",
            applies: has_counters_or_sets,
            check: updates::check_updates_preserved,
        },
    ],
    charts: &[ChartDefinition {
        id: "differing",
        title: "Divergent keys",
        unit: Unit::Count,
        applies: has_multi_leader_store,
        lines: divergence_chart_lines,
    }],
    losses: &[LossDefinition { applies: |plan| has_data_type(plan, Data::Register), find: losses }],
    tables: &[table::build_table],
    tells: &[log_lines::log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 5] = [
    MetricDefinition {
        id: "items_back",
        name: "Resurrected items",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of times that a merge of replica states brought a deleted item back into a set (a resurrected item), over the whole run.",
        applies: has_counters_or_sets,
        measure: |facts| Some(facts.get::<UndoneUpdates>().resurrected.len() as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "conflicts",
        name: "Conflicting writes",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Conflict rate: the percentage of multi-leader writes in the measurement window that were concurrent with another write to the same key.",
        applies: has_multi_leader_store,
        measure: |facts| {
            let (conflicting, total, _) = conflict_counts(facts);
            checked_ratio(conflicting, total)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "conflicts_found",
        name: "Conflicts detected",
        unit: Unit::Share,
        better: Polarity::Higher,
        shown: DisplayPriority::Later,
        line: None,
        text: "Percentage of conflicting writes that a replica kept as siblings for the application to resolve. Last-write-wins (LWW) never reports a conflict: it silently discards one of the concurrent writes.",
        applies: has_multi_leader_store,
        measure: |facts| {
            let (conflicting, _, detected) = conflict_counts(facts);
            checked_ratio(detected, conflicting)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "everywhere",
        name: "Replication time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The 99th percentile of the time that a multi-leader write took to reach every replica, in the measurement window. If a write never reaches every replica, its replication time is measured until the run ends.",
        applies: has_multi_leader_store,
        measure: full_replication_p99,
        note: no_note,
    },
    MetricDefinition {
        id: "convergence",
        name: "Convergence time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("differing", "keys")),
        text: "Convergence time: the time from the last fault until every replica of a multi-leader store had received all earlier writes. Convergence time is not reported if the replicas never caught up.",
        applies: |plan| has_multi_leader_store(plan) && last_fault_end(plan).is_some(),
        measure: |facts| convergence_time(facts).map(Span::as_secs),
        note: no_note,
    },
];

fn multi_leader_stores(plan: &Plan) -> impl Iterator<Item = (&NodeShape, &MultiLeaderSettings)> {
    plan.nodes_with::<MultiLeaderSettings>()
}

fn has_multi_leader_store(plan: &Plan) -> bool {
    multi_leader_stores(plan).next().is_some()
}

fn has_data_type(plan: &Plan, data: Data) -> bool {
    multi_leader_stores(plan).any(|(_, settings)| settings.data == data)
}

/// The number of counter increments and set additions that merges have dropped.
pub(crate) fn merged_away_count(facts: &EvaluationContext<'_>) -> usize {
    facts.get::<UndoneUpdates>().lost.len()
}

pub(crate) fn has_counters_or_sets(plan: &Plan) -> bool {
    has_data_type(plan, Data::Counter) || has_data_type(plan, Data::Set)
}

/// True if a store guarantees causal order.
fn is_causal(plan: &Plan) -> bool {
    multi_leader_stores(plan).any(|(_, settings)| settings.causal)
}

/// The numbers of conflicting writes, all writes and detected conflicts in the measured window.
fn conflict_counts(facts: &EvaluationContext<'_>) -> (u64, u64, u64) {
    let (from, to) = facts.window();
    let mut conflicting = 0;
    let mut total = 0;
    let mut detected = 0;
    for store in &facts.get::<AllWrites>().0 {
        let measured_writes =
            store.durable_writes().filter(|(_, write)| (from..to).contains(&write.at));
        for (write, accepted) in measured_writes {
            let has_conflict = store.concurrent_write(write).is_some();
            total += 1;
            conflicting += u64::from(has_conflict);
            detected += u64::from(has_conflict && accepted.had_sibling);
        }
    }
    (conflicting, total, detected)
}

fn full_replication_p99(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let mut replication_delays = Vec::new();
    for store in &facts.get::<AllWrites>().0 {
        let measured_writes =
            store.durable_writes().filter(|(_, write)| (from..to).contains(&write.at));
        replication_delays.extend(measured_writes.map(|(write, accepted)| {
            let replicated_at = store.fully_replicated_at(write).min(end);
            replicated_at - accepted.at
        }));
    }
    let [p99] = quantiles(&mut replication_delays, [0.99]);
    p99.map(Span::as_secs)
}

/// The end time of the last fault that ends before the run does.
fn last_fault_end(plan: &Plan) -> Option<Instant> {
    let faults = injected_faults(plan);
    let effective_faults = faults.filter(|fault| fault.effect.is_some() && fault.does_something());
    let ends = effective_faults.map(|fault| fault.to);
    ends.filter(|end| *end < Instant::ZERO + plan.duration).max()
}

/// The time from the end of the last fault until every replica had all earlier writes.
fn convergence_time(facts: &EvaluationContext<'_>) -> Option<Span> {
    let healed_at = last_fault_end(facts.plan)?;
    let writes = facts.get::<AllWrites>();
    let catch_up_time = |store: &WriteHistory| {
        let earlier_writes = store.durable_writes().filter(|(_, write)| write.at < healed_at);
        earlier_writes.map(|(write, _)| store.fully_replicated_at(write)).max()
    };
    let converged_at = writes.0.iter().filter_map(catch_up_time).max().unwrap_or(healed_at);
    (converged_at != Instant::NEVER).then(|| converged_at.max(healed_at) - healed_at)
}

/// The number of keys that differ between replicas over time, summed over all stores.
fn divergence_chart_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_bins = TimeAxis::of(facts.recording);
    let mut divergent_key_counts = vec![0.0; time_bins.bins() + 1];
    for store in &facts.get::<AllWrites>().0 {
        let mut changes = store.divergent_key_counts.iter().peekable();
        let mut divergent_keys = 0;
        for moment in time_bins.moments().skip(1) {
            while let Some((_, count)) = changes.next_if(|(at, _)| time_bins.bin_of(*at) < moment) {
                divergent_keys = *count;
            }
            divergent_key_counts[moment] += f64::from(divergent_keys);
        }
    }
    vec![Line::new("keys", divergent_key_counts)]
}

/// Acknowledged register writes that lost to a concurrent write.
fn losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    let writes = facts.get::<AllWrites>();
    writes
        .0
        .iter()
        .filter(|store| store.applied_updates.is_empty())
        .flat_map(|store| store_losses(facts, store))
        .collect()
}

fn store_losses(facts: &EvaluationContext<'_>, store: &WriteHistory) -> Vec<Loss> {
    let acknowledged_values = acknowledged_write_values(facts, store);
    // All attempts of a request write the same value, which survives if any attempt does.
    let mut by_value: Vec<&AcceptedWrite> =
        store.durable_writes().map(|(_, write)| write).collect();
    by_value.extend(store.accepted_writes.iter().filter(|write| write.erased_at.is_some()));
    sort::by_key(&mut by_value, |write| write.value);
    let attempts = by_value.chunk_by(|left, right| left.value == right.value);
    let lost_writes = attempts.filter_map(|attempts| {
        let loss_times = attempts.iter().map(|attempt| attempt.lost_at());
        let at = loss_times.collect::<Option<Vec<_>>>()?.into_iter().max()?;
        let first_attempt = attempts[0];
        acknowledged_values.binary_search(&first_attempt.value).ok()?;
        Some(Loss {
            at,
            process: store.first_process + first_attempt.dot.replica,
            key: first_attempt.key,
            value: first_attempt.value,
        })
    });
    lost_writes.collect()
}

/// The values of a store's acknowledged writes, sorted.
fn acknowledged_write_values(facts: &EvaluationContext<'_>, store: &WriteHistory) -> Vec<u32> {
    let node = facts.plan.shape.processes[store.first_process as usize].node;
    let calls = facts.calls_of(node as usize);
    let acknowledged_calls = calls.iter().filter(|call| is_acknowledged_write(call));
    let mut values: Vec<_> = acknowledged_calls.map(|call| call.value).collect();
    sort::ascending(&mut values);
    values
}

/// The number of acknowledged writes that exist only on replicas that are down at the end of the run.
pub(crate) fn stranded_writes(facts: &EvaluationContext<'_>) -> usize {
    let is_down = |process| facts.recording.unfinished.is_unready(process);
    let count_stranded = |store: &WriteHistory| {
        let is_stranded = |(write, _): &(u32, &AcceptedWrite)| store.holders(*write).all(is_down);
        let (at_risk_writes, safe_writes): (Vec<_>, Vec<_>) =
            store.durable_writes().partition(is_stranded);
        if at_risk_writes.is_empty() {
            return 0;
        }
        // A retry at another replica writes the same value.
        let mut values: SortedSet<_> =
            at_risk_writes.iter().map(|(_, write)| write.value).collect();
        for (_, write) in safe_writes {
            values.remove(&write.value);
        }
        let acknowledged_values = acknowledged_write_values(facts, store).into_iter();
        acknowledged_values.filter(|value| values.contains(value)).count()
    };
    facts.get::<AllWrites>().0.iter().map(count_stranded).sum()
}
