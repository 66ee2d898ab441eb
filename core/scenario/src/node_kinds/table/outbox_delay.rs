//! Outbox delay: the time from the commit of a row until a broker stores its event.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::Better;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::internal::writer_of;
use netsplit_engine::observer::{
    Course, Derived, Facts, MetricDefinition, Shown, levels, no_note, quantiles,
};
use netsplit_engine::vocabulary::{Observed, RequestKind};
use netsplit_machines::events::EventChange;

use crate::censoring::cut_off;
use crate::node_kinds::database::outboxes;

pub(super) const P99: MetricDefinition = MetricDefinition {
    id: "outbox_p99",
    name: "p99 outbox delay",
    unit: Unit::Seconds,
    better: Better::Lower,
    shown: Shown::First,
    line: None,
    text: "Outbox delay (p99): the time from a request's first database commit until a broker stored the request's event, for commits in the measurement window. If an event never leaves the outbox, its outbox delay is measured until the run ends. The delivery latency from the broker to the subscriber is reported separately, as the metric `event_p99`.",
    applies: |plan| outboxes(plan).next().is_some(),
    measure: p99,
    note: no_note,
};

fn p99(facts: &Facts<'_>) -> Option<f64> {
    let ((from, to), end) = (facts.window(), cut_off(facts));
    let stays = facts.get::<OutboxStays>();
    let measured = stays
        .0
        .iter()
        .filter(|&&(entered, _)| (from..to).contains(&entered));
    let mut spans: Vec<Span> = measured
        .map(|&(entered, left)| left.min(end) - entered)
        .collect();
    let [delay] = quantiles(&mut spans, [0.99]);
    delay.map(Span::as_secs)
}

/// The note of a latency that starts when a broker stores an event.
pub(in crate::node_kinds) fn excluded_delay(facts: &Facts<'_>) -> Option<String> {
    outboxes(facts.plan).next()?;
    let delay = Unit::Seconds.print(p99(facts)?);
    Some(format!(
        "This excludes the time in the outbox, which is {delay} at p99 (`outbox_p99`)."
    ))
}

/// The time by which all events that were in an outbox at `at` had left it; `None` if one never did.
pub(in crate::node_kinds) fn outboxes_flushed(facts: &Facts<'_>, at: Instant) -> Option<Instant> {
    let stays = facts.get::<OutboxStays>();
    let earlier = stays.0.iter().filter(|(entered, _)| *entered <= at);
    let flushed = earlier.fold(at, |latest, (_, left)| latest.max(*left));
    (flushed != Instant::NEVER).then_some(flushed)
}

/// When each event entered an outbox, and when it left; [`Instant::NEVER`] if it is still there. A commit that was lost before its event
/// was published is left out.
struct OutboxStays(Vec<(Instant, Instant)>);

impl Derived for OutboxStays {
    fn of(facts: &Facts<'_>) -> Self {
        let periods = outboxes(facts.plan).flat_map(|(node, topic)| stays(facts, node, topic));
        Self(periods.collect())
    }
}

/// The number of events in outboxes at each sample point; empty if there never are any.
pub(crate) fn outbox_backlog(facts: &Facts<'_>) -> Vec<f64> {
    let (course, stays) = (Course::of(facts.recording), facts.get::<OutboxStays>());
    if stays.0.is_empty() {
        return Vec::new();
    }
    let mut changes = vec![0; course.bins()];
    for (entered, left) in &stays.0 {
        changes[course.bin_of(*entered)] += 1;
        changes[course.bin_of(*left)] -= i64::from(*left != Instant::NEVER);
    }
    levels(0, &changes)
}

fn stays(facts: &Facts<'_>, node: &NodeShape, topic: RequestKind) -> Vec<(Instant, Instant)> {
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
            Observed::Event {
                event,
                change: EventChange::Published { request },
            } if event.topic() == topic => {
                if let Some((_, published)) = commits.get_mut(&request) {
                    published.get_or_insert(observation.at);
                }
            }
            _ => {}
        }
    }
    let stay = |(request, (committed, published)): (u32, (Instant, Option<Instant>))| {
        let pending = recording.unfinished.has(request).then_some(Instant::NEVER);
        Some((committed, published.or(pending)?))
    };
    commits.into_iter().filter_map(stay).collect()
}
