//! Indexes the readers of an event store for the log figure: its projections, its own state and its snapshot.

use netsplit_base::panel::Tone;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::SourceChange;

use super::entities::wrong_balances;
use crate::node_kinds::event_store::plan::{ProjectionSettings, Settings};
use crate::node_kinds::log_history::{
    Assignment, Counter, LogHistory, PartitionHistory, Series, SubscriptionHistory,
};

/// The maximum number of indexed processes of one projection.
const MAX_REPLICAS: u32 = 8;

/// The number of steps in which a replay advances.
const REPLAY_STEPS: u32 = 64;

/// The changes that one process observed.
fn changes<'a>(
    facts: &EvaluationContext<'a>,
    process: u32,
) -> impl Iterator<Item = (Instant, SourceChange)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(move |observation| match observation.what {
        Observed::Source(change) if observation.process == process => {
            Some((observation.at, change))
        }
        _ => None,
    })
}

fn time_before(at: Instant, span: Span) -> Instant {
    Instant(at.0.saturating_sub(span.0))
}

/// Adds the readers of `node`, if it is an event store.
pub fn index_log(facts: &EvaluationContext<'_>, node: usize, log: &mut LogHistory) {
    let Some(settings) = facts.plan.settings[0].nodes[node].machine_as::<Settings>() else {
        return;
    };
    let store = &facts.plan.shape.topology.nodes[node];
    let mut append_times = Vec::new();
    let mut state_offsets = Vec::new();
    let mut snapshots = Vec::new();
    let mut replaying = Series::default();
    for (at, change) in changes(facts, store.first) {
        let log_length = append_times.len() as u32;
        match change {
            SourceChange::Appended { .. } => {
                append_times.push(at);
                state_offsets.push((at, log_length + 1));
            }
            SourceChange::Snapshot { events } => snapshots.push((at, events)),
            SourceChange::Replayed { events, took } => {
                let start = time_before(at, took.into());
                replaying.set(start, 1);
                replaying.set(at, 0);
                state_offsets.push((start, log_length.saturating_sub(events)));
                // Every event takes the same time to replay, so the progress is computed backwards from the end of the replay.
                state_offsets.extend((0..REPLAY_STEPS).rev().map(|step| {
                    let remaining_events =
                        (u64::from(events) * u64::from(step) / u64::from(REPLAY_STEPS)) as u32;
                    let at =
                        time_before(at, settings.replay_event_time * u64::from(remaining_events))
                            .max(start);
                    (at, log_length.saturating_sub(remaining_events))
                }));
            }
            _ => {}
        }
    }
    let reader = |subscriber: &str, offsets: &[(Instant, u32)]| SubscriptionHistory {
        topic: store.label.clone(),
        subscriber: subscriber.to_owned(),
        partitions: vec![PartitionHistory::read(&append_times, offsets)],
        ..SubscriptionHistory::default()
    };
    let has_projections = index_projections(facts, node, log, &reader);
    let wrong_balance_deltas = wrong_balances(facts, node);
    if !has_projections
        || !wrong_balance_deltas.is_empty()
        || state_offsets.len() > append_times.len()
    {
        log.add(SubscriptionHistory {
            processes: store.first..store.first + 1,
            replaying,
            counters: vec![Counter::new(("wrong balance", Tone::Bad, wrong_balance_deltas))],
            ..reader("Current state", &state_offsets)
        });
    }
    if settings.events_per_snapshot.is_some() {
        log.add(SubscriptionHistory {
            assignment: Assignment::Snapshot,
            ..reader("Snapshot", &snapshots)
        });
    }
}

/// Creates the history of a reader from its name and offsets.
type ReaderFactory<'a> = dyn Fn(&str, &[(Instant, u32)]) -> SubscriptionHistory + 'a;

/// Adds the projections of the event store `node`. Returns true if it has any.
fn index_projections(
    facts: &EvaluationContext<'_>,
    node: usize,
    log: &mut LogHistory,
    reader: &ReaderFactory<'_>,
) -> bool {
    let mut has_projections = false;
    for (projection, settings) in facts.plan.nodes_with::<ProjectionSettings>() {
        if facts.plan.shape.routes[settings.route as usize].to as usize != node {
            continue;
        }
        has_projections = true;
        log.omitted += projection.replicas.saturating_sub(MAX_REPLICAS);
        for process in projection.processes().take(MAX_REPLICAS as usize) {
            let mut offsets = Vec::new();
            let mut replaying = Series::default();
            for (at, change) in changes(facts, process) {
                match change {
                    SourceChange::Shown { events } => offsets.push((at, events)),
                    SourceChange::Rebuilt { took } => {
                        replaying.set(time_before(at, took.into()), 1);
                        replaying.set(at, 0);
                    }
                    _ => {}
                }
            }
            log.add(SubscriptionHistory {
                processes: process..process + 1,
                route: Some(settings.route),
                poll: Some(settings.poll_interval),
                replaying,
                ..reader(facts.plan.process_label(process), &offsets)
            });
        }
    }
    has_projections
}
