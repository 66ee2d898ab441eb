//! Outbox delay: the time from the commit of a row until a broker stores its event.

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::Polarity;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, DisplayPriority, EvaluationContext, MetricDefinition, TimeAxis, levels, no_note,
    quantiles,
};
use netsplit_engine::vocabulary::{Observed, RequestKind};
use netsplit_engine::write_values::writer_of;
use netsplit_machines::events::EventChange;

use crate::censoring::censoring_time;
use crate::node_kinds::database::outboxes;

pub(super) const P99: MetricDefinition = MetricDefinition {
    id: "outbox_p99",
    name: "p99 outbox delay",
    unit: Unit::Seconds,
    better: Polarity::Lower,
    shown: DisplayPriority::First,
    line: None,
    text: "Outbox delay (p99): the time from a request's first database commit until a broker stored the request's event, for commits in the measurement window. If an event never leaves the outbox, its outbox delay is measured until the run ends. The metric `event_p99` includes this delay.",
    applies: |plan| outboxes(plan).next().is_some(),
    measure: p99,
    note: no_note,
};

fn p99(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let end = censoring_time(facts);
    let periods = facts.get::<OutboxPeriods>();
    let measured_periods =
        periods.0.values().filter(|&&(entered_at, _)| (from..to).contains(&entered_at));
    let mut delays: Vec<Span> =
        measured_periods.map(|&(entered_at, left_at)| left_at.min(end) - entered_at).collect();
    let [delay] = quantiles(&mut delays, [0.99]);
    delay.map(Span::as_secs)
}

/// The time by which all events that were in an outbox at time `at` had been published, or `None` if some event never was.
pub(in crate::node_kinds) fn outboxes_flushed_at(
    facts: &EvaluationContext<'_>,
    at: Instant,
) -> Option<Instant> {
    let periods = facts.get::<OutboxPeriods>();
    let earlier_periods = periods.0.values().filter(|(entered_at, _)| *entered_at <= at);
    let flushed_at = earlier_periods.fold(at, |latest, (_, left_at)| latest.max(*left_at));
    (flushed_at != Instant::NEVER).then_some(flushed_at)
}

/// By topic and request: the times at which an event entered and left an outbox. The second time is [`Instant::NEVER`] if the event is still there. Commits that were lost
/// before their event was published are omitted.
pub(in crate::node_kinds) struct OutboxPeriods(
    pub(in crate::node_kinds) SortedMap<(RequestKind, u32), (Instant, Instant)>,
);

impl Derived for OutboxPeriods {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let periods =
            outboxes(facts.plan).flat_map(|(node, topic)| outbox_periods(facts, node, topic));
        Self(periods.collect())
    }
}

/// The number of events in outboxes at each sample point; empty if there never are any.
pub(crate) fn outbox_backlog(facts: &EvaluationContext<'_>) -> Vec<f64> {
    let course = TimeAxis::of(facts.recording);
    let periods = facts.get::<OutboxPeriods>();
    if periods.0.is_empty() {
        return Vec::new();
    }
    let mut changes = vec![0; course.bins()];
    for (entered_at, left_at) in periods.0.values() {
        changes[course.bin_of(*entered_at)] += 1;
        changes[course.bin_of(*left_at)] -= i64::from(*left_at != Instant::NEVER);
    }
    levels(0, &changes)
}

fn outbox_periods(
    facts: &EvaluationContext<'_>,
    node: &NodeShape,
    topic: RequestKind,
) -> Vec<((RequestKind, u32), (Instant, Instant))> {
    let recording = facts.recording;
    let mut commits: SortedMap<u32, (Instant, Option<Instant>)> = SortedMap::new();
    for observation in &recording.observations {
        match observation.what {
            Observed::Stored { value, .. } if node.processes().contains(&observation.process) => {
                let Some(request) = writer_of(value) else {
                    continue;
                };
                commits.entry(request).or_insert((observation.at, None));
            }
            Observed::Event { event, change: EventChange::Published { request } }
                if event.topic() == topic =>
            {
                if let Some((_, published_at)) = commits.get_mut(&request) {
                    published_at.get_or_insert(observation.at);
                }
            }
            _ => {}
        }
    }
    let period = |(request, (committed_at, published_at)): (u32, (Instant, Option<Instant>))| {
        let pending = recording.unfinished.has(request).then_some(Instant::NEVER);
        Some(((topic, request), (committed_at, published_at.or(pending)?)))
    };
    commits.into_iter().filter_map(period).collect()
}
