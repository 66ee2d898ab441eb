//! Indexes the readers of an event store for the log figure: its projections, its own state and its snapshot.

use netsplit_base::panel::Tone;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::Facts;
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
    facts: &Facts<'a>,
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

fn before(at: Instant, span: Span) -> Instant {
    Instant(at.0.saturating_sub(span.0))
}

/// Adds the readers of `node`, if it is an event store.
pub fn index_log(facts: &Facts<'_>, node: usize, log: &mut LogHistory) {
    let Some(settings) = facts.plan.settings[0].nodes[node].machine_as::<Settings>() else {
        return;
    };
    let store = &facts.plan.shape.topology.nodes[node];
    let (mut published, mut applied, mut snapshots) = (Vec::new(), Vec::new(), Vec::new());
    let mut replaying = Series::default();
    for (at, change) in changes(facts, store.first) {
        let end = published.len() as u32;
        match change {
            SourceChange::Appended { .. } => {
                published.push(at);
                applied.push((at, end + 1));
            }
            SourceChange::Snapshot { events } => snapshots.push((at, events)),
            SourceChange::Replayed { events, took } => {
                let start = before(at, took.into());
                replaying.set(start, 1);
                replaying.set(at, 0);
                applied.push((start, end.saturating_sub(events)));
                // Every event takes the same time, so the progress follows from the end of the replay.
                applied.extend((0..REPLAY_STEPS).rev().map(|step| {
                    let left =
                        (u64::from(events) * u64::from(step) / u64::from(REPLAY_STEPS)) as u32;
                    let at = before(at, settings.replay * u64::from(left)).max(start);
                    (at, end.saturating_sub(left))
                }));
            }
            _ => {}
        }
    }
    let reader = |subscriber: &str, offsets: &[(Instant, u32)]| SubscriptionHistory {
        topic: store.label.clone(),
        subscriber: subscriber.to_owned(),
        partitions: vec![PartitionHistory::read(&published, offsets)],
        ..SubscriptionHistory::default()
    };
    let is_followed = index_projections(facts, node, log, &reader);
    let wrong = wrong_balances(facts, node);
    if !is_followed || !wrong.is_empty() || applied.len() > published.len() {
        log.add(SubscriptionHistory {
            processes: store.first..store.first + 1,
            replaying,
            counters: vec![Counter::new(("wrong balance", Tone::Bad, wrong))],
            ..reader("Current state", &applied)
        });
    }
    if settings.snapshots.is_some() {
        log.add(SubscriptionHistory {
            assignment: Assignment::Snapshot,
            ..reader("Snapshot", &snapshots)
        });
    }
}

/// Creates the history of a reader from its name and offsets.
type Reader<'a> = dyn Fn(&str, &[(Instant, u32)]) -> SubscriptionHistory + 'a;

/// Adds the projections of the event store `node`. Returns true if it has any.
fn index_projections(
    facts: &Facts<'_>,
    node: usize,
    log: &mut LogHistory,
    reader: &Reader<'_>,
) -> bool {
    let mut is_followed = false;
    for (projection, settings) in facts.plan.nodes_with::<ProjectionSettings>() {
        if facts.plan.shape.routes[settings.route as usize].to as usize != node {
            continue;
        }
        is_followed = true;
        log.omitted += projection.replicas.saturating_sub(MAX_REPLICAS);
        for process in projection.processes().take(MAX_REPLICAS as usize) {
            let (mut offsets, mut replaying) = (Vec::new(), Series::default());
            for (at, change) in changes(facts, process) {
                match change {
                    SourceChange::Shown { events } => offsets.push((at, events)),
                    SourceChange::Rebuilt { took } => {
                        replaying.set(before(at, took.into()), 1);
                        replaying.set(at, 0);
                    }
                    _ => {}
                }
            }
            log.add(SubscriptionHistory {
                processes: process..process + 1,
                route: Some(settings.route),
                poll: Some(settings.poll),
                replaying,
                ..reader(facts.plan.process_label(process), &offsets)
            });
        }
    }
    is_followed
}
