//! Event chain metrics: the time to process all events that a request causes, and the number of duplicate publishes.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::summary::Polarity;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, mean, no_note, quantiles,
};
use netsplit_engine::plan::{Op, Plan, Program};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use super::transforms::{event_counts_by_request, transforms};
use crate::censoring::censoring_time;
use crate::node_kinds::broker::plan::Settings;

pub(super) const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "chain_p99",
        name: "p99 event chain latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "End-to-end latency (p99): the time from a request's first event until subscribers had processed every event that the request caused. If some of a request's events are never processed, the request's end-to-end latency is measured up to the end of the run. Requests with a lost or dead-lettered event are excluded from end-to-end latency, and so is an event that is still in an outbox.",
        applies: has_several_deliveries,
        measure: |facts| {
            let [p99] = quantiles(&mut chain_durations(facts), [0.99]);
            p99.map(Span::as_secs)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "chain_mean",
        name: "Mean event chain latency",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The mean time from a request's first event until subscribers had processed every event that the request caused.",
        applies: has_several_deliveries,
        measure: |facts| mean(&chain_durations(facts)),
        note: no_note,
    },
    MetricDefinition {
        id: "published_twice",
        name: "Duplicate publishes",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Duplicate publishes: the number of requests in the measurement window whose event a broker stored more than once because the publisher retried. Events from an outbox or an endpoint handler are not counted, so with those, zero is not reported; see `events_repeated`.",
        applies: |plan| plan.nodes_with::<Settings>().next().is_some(),
        measure: count_duplicate_publishes,
        note: no_note,
    },
];

/// True if a request may lead to several deliveries.
fn has_several_deliveries(plan: &Plan) -> bool {
    let brokers = plan.nodes_with::<Settings>();
    let subscriptions = brokers.map(|(_, settings)| settings.subscriptions.len());
    subscriptions.sum::<usize>() > 1
}

/// For each request in the measurement window, the time from its first event until all of its events were handled.
fn chain_durations(facts: &EvaluationContext<'_>) -> Vec<Span> {
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let finished_at = |history: &DeliveryHistory| match history.outcome() {
        DeliveryOutcome::Handled => history.handled_at[0],
        DeliveryOutcome::Pending => Some(end),
        DeliveryOutcome::DeadLettered | DeliveryOutcome::Lost(_) => None,
    };
    // Maps a request to the times when its first event was published and its last event finished. The end time is `None` if an event failed.
    let mut chains: SortedMap<u32, (Instant, Option<Instant>)> = SortedMap::new();
    for history in &facts.get::<DeliveryHistories>().0 {
        let (_, chain_end) = chains
            .entry(history.request)
            .or_insert((history.created_at, Some(history.published_at)));
        *chain_end = chain_end
            .zip(finished_at(history))
            .map(|(chain_end, finished_at)| chain_end.max(finished_at));
    }
    let time_ranges = chains.values();
    let measured_ranges = time_ranges.filter(|(start, _)| (from..to).contains(start));
    let durations = measured_ranges.filter_map(|(start, end)| Some((*end)? - *start));
    durations.collect()
}

/// Counts the requests that have more events in a topic than their handlers should publish. Topics that event handlers publish to are left to the
/// exactly-once check.
fn count_duplicate_publishes(facts: &EvaluationContext<'_>) -> Option<f64> {
    let plan = facts.plan;
    let histories = facts.get::<DeliveryHistories>();
    let (from, to) = facts.window();
    let operations = &facts.recording.operations;
    let all_transforms = transforms(plan);
    let excluded_topics = uncounted_topics(plan);
    let brokers = plan.nodes_with::<Settings>();
    let subscriptions = brokers.flat_map(|(_, settings)| &settings.subscriptions);
    let mut topics: Vec<_> = subscriptions.map(|subscription| subscription.topic).collect();
    topics.dedup();
    topics.retain(|topic| {
        !excluded_topics.contains(topic)
            && all_transforms.iter().all(|transform| transform.output_topic != *topic)
    });
    let mut duplicated_requests: Vec<u32> = Vec::new();
    for topic in topics {
        for (request, events) in event_counts_by_request(&histories, topic) {
            if events > 1
                && (from..to).contains(&operations[request as usize].arrived)
                && events > expected_events(facts, request, topic)
            {
                duplicated_requests.push(request);
            }
        }
    }
    sort::ascending(&mut duplicated_requests);
    duplicated_requests.dedup();
    // A result of zero would wrongly claim that the uncounted topics have no duplicates.
    (!duplicated_requests.is_empty() || excluded_topics.is_empty())
        .then_some(duplicated_requests.len() as f64)
}

/// The topics of outboxes and endpoints, in which a request may rightly have any number of events.
fn uncounted_topics(plan: &Plan) -> Vec<RequestKind> {
    let nodes = &plan.settings[0].nodes;
    let background = nodes.iter().flat_map(|node| &node.handlers.background);
    let endpoints = nodes.iter().flat_map(|node| node.handlers.endpoints(Verb::Write));
    background.chain(endpoints).flat_map(topics_of).collect()
}

/// The topic of each publish instruction in a program.
fn topics_of(program: &Program) -> impl Iterator<Item = RequestKind> {
    let topics = program.used_ops().filter_map(|(op, usage)| match op {
        Op::Publish { topic, .. } => Some(std::iter::repeat_n(*topic, usage.max as usize)),
        _ => None,
    });
    topics.flatten()
}

/// Every node's handler for a client request.
fn request_handlers<'a>(
    facts: &EvaluationContext<'a>,
    request: u32,
) -> impl Iterator<Item = &'a Program> + use<'a> {
    let recording = facts.recording;
    let index = request as usize;
    let verb = recording.operations.get(index).map_or(Verb::Write, |operation| operation.kind);
    let kind = recording.kinds.get(index).copied().unwrap_or_default();
    let nodes = facts.plan.settings[0].nodes.iter();
    nodes.map(move |node| node.handlers.of(verb, kind))
}

/// The number of events that all handlers together should publish to a topic for a request.
pub(in crate::node_kinds) fn expected_events(
    facts: &EvaluationContext<'_>,
    request: u32,
    topic: RequestKind,
) -> usize {
    let topics = request_handlers(facts, request).flat_map(topics_of);
    topics.filter(|candidate| *candidate == topic).count()
}
