//! Outbox delay: the time from the commit of a row until a broker stores its event.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::Better;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Facts, MetricDefinition, Shown, no_note, quantiles};
use netsplit_engine::vocabulary::{Observed, RequestKind, written_by};
use netsplit_machines::events::EventChange;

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
    let all = outboxes(facts.plan).flat_map(|(node, topic)| delays(facts, node, topic));
    let mut spans: Vec<Span> = all.collect();
    let [delay] = quantiles(&mut spans, [0.99]);
    delay.map(Span::as_secs)
}

/// The delays in one outbox. A commit that was lost before its event was published has none.
fn delays(facts: &Facts<'_>, node: &NodeShape, topic: RequestKind) -> Vec<Span> {
    let recording = facts.recording;
    let mut commits: SortedMap<u32, (Instant, Option<Instant>)> = SortedMap::new();
    for seen in &recording.observations {
        match seen.what {
            Observed::Stored { value, .. } if node.processes().contains(&seen.process) => {
                let request = value - written_by(0);
                commits.entry(request).or_insert((seen.at, None));
            }
            Observed::Event {
                event,
                change: EventChange::Published { request },
            } if event.topic() == topic => {
                if let Some((_, published)) = commits.get_mut(&request) {
                    published.get_or_insert(seen.at);
                }
            }
            _ => {}
        }
    }
    let (from, to) = facts.window();
    let delay = |(request, (committed, published)): (u32, (Instant, Option<Instant>))| {
        let pending = recording.unfinished.has(request).then_some(recording.end);
        let end = published.or(pending)?;
        (from..to).contains(&committed).then(|| end - committed)
    };
    commits.into_iter().filter_map(delay).collect()
}
