//! Broker metrics and verdicts: consumer lag, lost events and duplicates.

mod backlog;
pub(in crate::node_kinds) mod causes;
mod chains;
pub(crate) mod figure;
mod groups;
mod guarantees;
mod histories;
mod repeats;
mod replicas;
mod republished;
pub(crate) mod topics;
mod transforms;

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis,
    levels, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::EventChange;

use super::plan::Settings;
pub(in crate::node_kinds) use chains::expected_events;
pub(crate) use histories::pending_predicate;
use histories::{DeliveryHistories, DeliveryHistory};

use crate::node_kinds::table::outboxes_flushed_at;

/// The observer of event delivery.
pub(in crate::node_kinds) const EVENTS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &guarantees::VERDICTS,
    charts: &[ChartDefinition {
        id: "backlog",
        title: "Consumer lag",
        unit: Unit::Count,
        applies: has_brokers,
        lines: backlog_lines,
    }],
    tells: &[tell],
    ..Observer::NONE
};

/// The observer of consumer groups.
pub(in crate::node_kinds) const GROUPS: Observer = Observer {
    metrics: &groups::METRICS,
    charts: &[groups::CHART],
    timelines: &[groups::TIMELINE],
    tells: &[groups::log_line],
    ..Observer::NONE
};

/// The observer of handlers that consume and publish events.
pub(in crate::node_kinds) const TRANSFORMS: Observer =
    Observer { metrics: &chains::METRICS, verdicts: &[transforms::VERDICT], ..Observer::NONE };

/// The observer of broker replication.
pub(in crate::node_kinds) const REPLICAS: Observer =
    Observer { metrics: &replicas::METRICS, ..Observer::NONE };

const METRICS: [MetricDefinition; 8] = [
    MetricDefinition {
        id: "event_p99",
        name: "p99 event latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("backlog", "all")),
        text: "The 99th percentile of the time from a broker or an outbox storing an event until a subscriber processed it. If an event is still waiting to be processed when the run ends, its latency is the time that it has waited so far. Lost and dead-lettered events are excluded from event latency.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "event_p99", None),
        note: no_note,
    },
    MetricDefinition {
        id: "event_mean",
        name: "Mean event latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("backlog", "all")),
        text: "The mean time from a broker or an outbox storing an event until a subscriber processed it.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "event_mean", None),
        note: no_note,
    },
    MetricDefinition {
        id: "backlog",
        name: "Peak consumer lag",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("backlog", "all")),
        text: "Peak consumer lag: the largest number of published events that were waiting to be processed, summed over all subscribers.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "backlog", None),
        note: no_note,
    },
    MetricDefinition {
        id: "drained",
        name: "Backlog drain time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("backlog", "all")),
        text: "Drain time: the time from the end of the last fault until every published event, and every event that an outbox held at that time, had been delivered at least once to each subscriber. The drain time is not reported if the backlog of events never drained.",
        applies: |plan| has_brokers(plan) && last_fault_end(plan).is_some(),
        measure: drain_time,
        note: no_note,
    },
    MetricDefinition {
        id: "events_lost",
        name: "Lost events",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Lost events: the number of events that a broker acknowledged but discarded before a subscriber processed them, over the whole run. An event that is lost for several subscribers is counted once for each of those subscribers.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "events_lost", None),
        note: no_note,
    },
    MetricDefinition {
        id: "dead_letters",
        name: "Dead letters",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Number of events moved to the dead-letter queue after too many failed deliveries, over the whole run. An event can be both dead-lettered and processed, if the subscriber finishes processing it after the delivery timeout.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "dead_letters", None),
        note: no_note,
    },
    MetricDefinition {
        id: "redelivered",
        name: "Redeliveries",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Redeliveries: the number of times that an event was delivered again to the same subscriber, over the whole run.",
        applies: has_brokers,
        measure: |facts| {
            let redeliveries =
                |history: &DeliveryHistory| u64::from(history.delivery_count.saturating_sub(1));
            let histories = facts.get::<DeliveryHistories>();
            Some(histories.0.iter().map(redeliveries).sum::<u64>() as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "events_twice",
        name: "Events processed twice",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Duplicate processing: the number of events that a subscriber processed more than once because the acknowledgement was lost or late, or an outbox published them again, over the whole run.",
        applies: has_brokers,
        measure: |facts| topics::value(facts, "events_twice", None),
        note: |facts| {
            let is_cut_short = |history: &DeliveryHistory| {
                history.delivery_count > 1 && history.handled_at[1].is_none()
            };
            (count_deliveries(facts, is_cut_short) > 0.0)
                .then(|| "Counts only handlers that ran to their end twice.".to_owned())
        },
    },
];

fn has_brokers(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

fn count_deliveries(
    facts: &EvaluationContext<'_>,
    predicate: impl Fn(&DeliveryHistory) -> bool,
) -> f64 {
    let histories = facts.get::<DeliveryHistories>();
    histories.0.iter().filter(|history| predicate(history)).count() as f64
}

/// Collects instants in ascending order.
fn sorted(times: impl Iterator<Item = Instant>) -> Vec<Instant> {
    let mut times: Vec<Instant> = times.collect();
    sort::ascending(&mut times);
    times
}

/// The peak backlog, and the index of the delivery history that first reaches it.
fn longest_backlog(histories: &[DeliveryHistory]) -> (usize, usize) {
    let finish_times = sorted(histories.iter().filter_map(DeliveryHistory::finished_at));
    let mut finished_count = 0;
    let mut peak = (0, 0);
    for (index, history) in histories.iter().enumerate() {
        while finish_times.get(finished_count).is_some_and(|at| *at <= history.published_at) {
            finished_count += 1;
        }
        if index + 1 > peak.0 + finished_count {
            peak = (index + 1 - finished_count, index);
        }
    }
    peak
}

/// The end of the last fault that has an effect.
fn last_fault_end(plan: &Plan) -> Option<Instant> {
    let faults = injected_faults(plan);
    let faults = faults.filter(|fault| fault.effect.is_some() && fault.does_something());
    let ends = faults.map(|fault| fault.to);
    ends.max()
}

/// Time from the end of the last fault until no event was waiting to be delivered.
fn drain_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    let fault_end = last_fault_end(facts.plan)?;
    // A broker that has just restarted looks empty until the outboxes reach it.
    let flushed_at = outboxes_flushed_at(facts, fault_end)?;
    let histories = facts.get::<DeliveryHistories>();
    let published_by =
        |at: Instant| histories.0.partition_point(|history| history.published_at <= at);
    let dequeued_at =
        |history: &DeliveryHistory| history.first_delivered_at.or(history.finished_at());
    let dequeue_times = sorted(histories.0.iter().filter_map(dequeued_at));
    let dequeued_count = dequeue_times.partition_point(|end| *end <= flushed_at);
    if published_by(flushed_at) == dequeued_count {
        return Some((flushed_at - fault_end).as_secs());
    }
    let later_ends = dequeue_times.iter().enumerate().skip(dequeued_count);
    let drain_points = later_ends.filter(|(index, end)| published_by(**end) == index + 1);
    let duration = drain_points.map(|(_, end)| *end - fault_end).next();
    duration.map(Span::as_secs)
}

/// The number of events in `histories` that are pending at each sample point.
fn backlog_series(facts: &EvaluationContext<'_>, histories: &[DeliveryHistory]) -> Vec<f64> {
    let time_axis = TimeAxis::of(facts.recording);
    let mut changes = vec![0; time_axis.bins()];
    for history in histories {
        changes[time_axis.bin_of(history.published_at)] += 1;
        if let Some(finished_at) = history.finished_at() {
            changes[time_axis.bin_of(finished_at)] -= 1;
        }
    }
    levels(0, &changes)
}

/// The backlog over time: in total, and per subscriber if there are several.
fn backlog_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let course = TimeAxis::of(facts.recording);
    let histories = facts.get::<DeliveryHistories>();
    let brokers = facts.plan.nodes_with::<Settings>();
    let subscriptions = brokers.flat_map(|(_, settings)| &settings.subscriptions);
    // `changes` maps each route to the net change of its backlog in each time bin.
    let zeroed_bins = || vec![0_i64; course.bins()];
    let mut changes: SortedMap<u16, Vec<i64>> =
        subscriptions.map(|subscription| (subscription.route, zeroed_bins())).collect();
    let mut total_deltas = zeroed_bins();
    for history in &histories.0 {
        let Some(change) = changes.get_mut(&history.route) else {
            continue;
        };
        let deltas = [(Some(history.published_at), 1), (history.finished_at(), -1)];
        for (at, delta) in deltas.into_iter().filter_map(|(at, delta)| Some((at?, delta))) {
            change[course.bin_of(at)] += delta;
            total_deltas[course.bin_of(at)] += delta;
        }
    }
    let shape = &facts.plan.shape;
    let label = |route: u16| {
        let node = shape.routes[route as usize].to;
        &shape.topology.nodes[node as usize].label
    };
    let has_single_subscriber = changes.len() == 1;
    let per_subscriber = changes.iter().filter(|_| !has_single_subscriber);
    let per_subscriber =
        per_subscriber.map(|(route, changes)| Line::new(label(*route), levels(0, changes)));
    let total = Line::new("all", levels(0, &total_deltas));
    std::iter::once(total).chain(per_subscriber).collect()
}

/// The log line for a delivery problem.
fn tell(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Event { event, change } = observation.what else {
        return None;
    };
    let shape = &facts.plan.shape;
    let event_name = format!("{} {}", shape.topic_name(event.topic()), event.number());
    let subscriber_label = |route: u16| {
        let node = shape.routes[route as usize].to;
        &shape.topology.nodes[node as usize].label
    };
    let message = match change {
        EventChange::Dead { to } => format!(
            "moves event {event_name} to the dead-letter queue after repeated failures at {}",
            subscriber_label(to)
        ),
        EventChange::Dropped { to } => format!(
            "drops event {event_name} without an acknowledgement from {}",
            subscriber_label(to)
        ),
        EventChange::Expired { to } => {
            format!(
                "deletes event {event_name} at the end of its retention period, unacknowledged by {}",
                subscriber_label(to)
            )
        }
        EventChange::Published { .. }
        | EventChange::Delivered { .. }
        | EventChange::Handled
        | EventChange::Acknowledged { .. }
        | EventChange::Led => return None,
    };
    Some((message, true))
}
